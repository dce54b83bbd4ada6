import assert from "node:assert/strict";
import { fail, type ProblemError } from "../../../../base/mod.ts";
import { openStore } from "../../../../store/mod.ts";
import { formatRing, formatToken } from "../../../../trust/mod.ts";
import { SimulatedHost } from "../../../../../tests/support/simulation/simulated_host.ts";
import { HostTrust } from "../../security/trust/host_trust.ts";
import { joinByToken, type JoinClient } from "./join_by_token.ts";
import { openHostStores } from "./seed.ts";

/** A renamed member of a cluster, and the keys of that cluster before and after a rotation. */
async function rotated({ hasMissedRotation }: { readonly hasMissedRotation: boolean }) {
  const host = await SimulatedHost.seeded();
  const { ports } = host.ports();
  const store = await openStore(openHostStores(ports, host.options).storeOptions);
  const { id: cluster } = await store.cluster();
  const owner = { own: "/own", cluster, host: "alpha", address: "10.0.0.1" };
  const local = await HostTrust.seed(ports, owner);
  const other = await HostTrust.seed(ports, { ...owner, own: "/other" });
  const { fingerprint } = (hasMissedRotation ? other : local).authority.facts;
  await store.maintenance.rotation().write({ fingerprint, stage: "done" }, 0);
  const client: JoinClient = {
    authorityOf: () =>
      Promise.resolve(Uint8Array.fromBase64(other.authority.certificate.replace(/-.*-|\s/g, ""))),
    ask(_at, _name, _authority, { secret }) {
      if (secret !== "valid") fail("TRUST_TOKEN_INVALID", { what: "The token is invalid" });
      return Promise.resolve({ ...other.share(), ring: formatRing(other.ring), by: "bravo" });
    },
  };
  const join = (secret: string) => {
    const token = formatToken({
      ...{ id: "00000000", secret, cluster, authority: other.authority.facts.fingerprint },
      ...{ endpoints: ["10.0.0.2:7947"], expiresMs: host.clock.nowMs() + 1e6, state: "/state" },
    });
    const options = { ...host.options, hostName: "renamed" };
    return joinByToken(ports, options, { token, address: "10.0.0.7", mayBeMember: true }, client);
  };
  return { host, local, other, join, reopen: async () => (await HostTrust.open(ports, owner))! };
}

Deno.test("joinByToken() replaces outdated keys, and keeps the host's name and decryption key", async () => {
  const { host, local, other, join, reopen } = await rotated({ hasMissedRotation: true });
  const before = host.files();
  await assert.rejects(
    join("wrong"),
    (error: ProblemError) => error.problem.code === "TRUST_TOKEN_INVALID",
  );
  assert.deepEqual(host.files(), before);

  const { host: name, by } = await join("valid");
  assert.deepEqual([name, by], ["alpha", "bravo"]);
  const trust = await reopen();
  for (const { certificate } of [trust.credentials, trust.sealKey]) {
    assert.equal((await other.verify(certificate, host.clock.nowMs())).name, "alpha");
  }
  assert.deepEqual(trust.ring, other.ring);
  assert.equal(trust.sealKey.privateKey, local.sealKey.privateKey);
  assert.equal(host.files()["/etc/khutulun/agent.yaml"], before["/etc/khutulun/agent.yaml"]);
});

Deno.test("joinByToken() with a token from before a rotation leaves a current member unchanged", async () => {
  const { host, join } = await rotated({ hasMissedRotation: false });
  const before = host.files();
  assert.equal((await join("valid")).by, undefined);
  assert.deepEqual(host.files(), before);
});
