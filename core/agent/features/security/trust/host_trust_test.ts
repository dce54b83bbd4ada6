import assert from "node:assert/strict";
import type { ProblemError } from "../../../../base/mod.ts";
import { LocalFiles } from "../../../../platform/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import {
  addKey,
  certificateValidityMs,
  formatRing,
  isLostRing,
  revokeIn,
  ringKeys,
} from "../../../../trust/mod.ts";
import { examineAuthority, examineCertificate } from "../../status/inspect/examine_trust.ts";
import { HostTrust, openTrust, type TrustPorts } from "./host_trust.ts";
import { followRing } from "./trust_handler.ts";

const dayMs = 86_400_000;
const cluster = "0123456789abcdef0123456789abcdef";

/** A temporary directory and a manual clock. */
interface Fixture {
  readonly ports: TrustPorts;
  readonly owner: { own: string; cluster: string; host: string; address: string };
  nowMs: number;
}

Deno.test("seed() creates private credential files only once, and open() loads them", async () => {
  await withFixture(async ({ ports, owner }) => {
    const made = await HostTrust.seed(ports, owner);
    assert.equal(Deno.statSync(`${owner.own}/trust`).mode! & 0o777, 0o700);
    for (const { name } of Deno.readDirSync(`${owner.own}/trust`)) {
      assert.equal(Deno.statSync(`${owner.own}/trust/${name}`).mode! & 0o777, 0o600, name);
    }
    const again = await HostTrust.seed(ports, owner);
    assert.equal(again.authority.facts.fingerprint, made.authority.facts.fingerprint);
    const opened = (await HostTrust.open(ports, owner))!;
    assert.deepEqual(opened.credentials, made.credentials);
    assert.deepEqual(opened.ring, made.ring);
    assert(opened.facts.names.includes("10.0.0.1"));
  });
});

Deno.test("accept() adds a host to the same cluster, and replaces the files of an interrupted attempt", async () => {
  await withFixture(async ({ ports, owner }) => {
    const first = await HostTrust.seed(ports, owner);
    const beta = { ...owner, own: `${owner.own}/beta`, host: "beta" };
    await Deno.mkdir(`${beta.own}/trust.new`, { recursive: true });
    await Deno.writeTextFile(`${beta.own}/trust.new/ca.key`, "half of a k");
    const second = await HostTrust.accept(ports, beta, first.share());
    assert.equal(second.authority.facts.fingerprint, first.authority.facts.fingerprint);
    const facts = await first.authority.verify(second.credentials.certificate, ports.clock.nowMs());
    assert.deepEqual([facts.role, facts.name], ["host", "beta"]);
    assert.notEqual(second.sealKey.privateKey, first.sealKey.privateKey);
    assert.deepEqual([...Deno.readDirSync(beta.own)].map(({ name }) => name), ["trust"]);
  });
});

Deno.test("the host certificate is renewed after two thirds of its lifetime, after expiry, and for a new address", async () => {
  await withFixture(async (snapshot) => {
    const { ports, owner } = snapshot;
    const trust = await HostTrust.seed(ports, owner);
    let changes = 0;
    trust.onChange(() => changes++);
    snapshot.nowMs += certificateValidityMs / 2;
    assert.equal(await trust.renewIfDue(), false);
    snapshot.nowMs += certificateValidityMs / 4;
    const before = trust.facts.fingerprint;
    assert.equal(await trust.renewIfDue(), true);
    assert.notEqual(trust.facts.fingerprint, before);
    assert.equal(trust.facts.notAfterMs, snapshot.nowMs + certificateValidityMs);
    assert.equal(changes, 1);
    const opened = (await HostTrust.open(ports, owner))!;
    assert.equal(opened.facts.fingerprint, trust.facts.fingerprint);
    snapshot.nowMs += certificateValidityMs * 2;
    assert.equal(opened.renewal().state, "expired");
    assert.equal(await opened.renewIfDue(), true);
    const moved = (await HostTrust.open(ports, { ...owner, address: "10.9.9.9" }))!;
    assert.equal(await moved.renewIfDue(), true);
    assert(moved.facts.names.includes("10.9.9.9"));
  });
});

Deno.test("a host certificate that was issued by a clock years ahead is renewed once", async () => {
  await withFixture(async (snapshot) => {
    const { ports, owner } = snapshot;
    const rightMs = snapshot.nowMs;
    snapshot.nowMs += 3_000 * dayMs;
    const trust = await HostTrust.seed(ports, owner);
    snapshot.nowMs = rightMs;
    const verify = () => trust.authority.verify(trust.credentials.certificate, rightMs);
    await assert.rejects(verify());
    assert.deepEqual([await trust.renewIfDue(), await trust.renewIfDue()], [true, false]);
    await verify();
    assert(trust.authority.facts.notBeforeMs < rightMs, "others take what it has issued");
    // A revocation that is dated in the future must not cause a renewal loop.
    const revocation = { role: "host", name: "alpha", beforeMs: rightMs + 9 * dayMs } as const;
    await trust.compareAndSetRing(trust.ring, revokeIn(trust.ring, revocation));
    snapshot.nowMs += certificateValidityMs;
    await trust.renewIfDue();
    snapshot.nowMs = rightMs;
    assert.equal(await trust.renewIfDue(), true);
    assert.equal(await trust.renewIfDue(), false);
  });
});

Deno.test("a host adopts only newer key rings, and passes each one to gossip", async () => {
  await withFixture(async ({ ports, owner }) => {
    const trust = await HostTrust.seed(ports, owner);
    const followed: Uint8Array[][] = [];
    followRing(trust, { setKeys: (keys) => void followed.push([...keys]) });
    const added = addKey(trust.ring, ports.random);
    const used = { ...added, generation: 3, primary: 1 };
    const removed = { generation: 4, keys: [added.keys[1]], primary: 0 };
    for (const ring of [added, used, removed, added]) await trust.adoptRing(ring);
    assert.deepEqual(trust.ring, removed);
    assert.deepEqual(followed, [added, used, removed].map(ringKeys));
    const opened = (await HostTrust.open(ports, owner))!;
    assert.equal(formatRing(opened.ring), formatRing(removed));
  });
});

Deno.test("openTrust() regenerates a lost or damaged credential file, and keeps the other files", async () => {
  await withFixture(async ({ ports, owner }) => {
    const made = await HostTrust.seed(ports, owner);
    const newer = addKey(made.ring, ports.random);
    for (const name of ["host.pem", "seal.json", "gossip.keys"]) {
      const path = `${owner.own}/trust/${name}`;
      const text = await Deno.readTextFile(path);
      for (const damaged of [undefined, "", text.slice(0, -30), text.slice(0, 50)]) {
        await Deno.remove(path);
        if (damaged !== undefined) await Deno.writeTextFile(path, damaged);
        const trust = await openTrust(ports, owner);
        assert.equal(trust.facts.name, "alpha");
        assert.equal(trust.authority.facts.fingerprint, made.authority.facts.fingerprint);
        const isRing = name === "gossip.keys";
        assert.equal(isLostRing(trust.ring), isRing);
        assert.deepEqual((await trust.repair()).length, 1);
        if (isRing) assert.deepEqual(await trust.adoptRing(newer), newer);
        const again = (await HostTrust.open(ports, owner))!;
        assert.deepEqual(await again.repair(), []);
        assert.deepEqual(again.credentials, trust.credentials);
        assert.deepEqual(again.sealKey, trust.sealKey);
        assert.deepEqual(again.ring, trust.ring);
        if (!isRing) await Deno.writeTextFile(path, text);
        else await trust.adoptRing(newer);
      }
    }
    // After a restore from another host's backup, the host-specific files are regenerated.
    const beta = await openTrust(ports, { ...owner, host: "beta" });
    assert.equal(beta.facts.name, "beta");
    assert.notEqual(beta.sealKey.privateKey, made.sealKey.privateKey);
  });
});

Deno.test("open() fails if the CA files are damaged or unreadable", async () => {
  await withFixture(async ({ ports, owner }) => {
    const { authority, ring } = await HostTrust.seed(ports, owner);
    const refusal = async (files = ports.files) => {
      const error = await HostTrust.open({ ...ports, files }, owner).catch((error) => error);
      const { code, fix } = (error as ProblemError).problem;
      return `${code}: ${fix}`;
    };
    for (const name of ["ca.crt", "ca.key"]) {
      const path = `${owner.own}/trust/${name}`;
      const text = await Deno.readTextFile(path);
      for (const damaged of ["", text.slice(0, 100)]) {
        await Deno.writeTextFile(path, damaged);
        assert.match(await refusal(), /^TRUST_CERTIFICATE_INVALID: .* khutulun join TOKEN here$/);
      }
      await Deno.writeTextFile(path, text);
    }
    const denied = (path: string) => Promise.reject(new FileError("EACCES", "readText", path));
    const files = Object.assign(new LocalFiles(), { readText: denied });
    assert.match(await refusal(files), /^TRUST_MATERIAL_MISSING: Run the agent only as the user/);
    // A join keeps the replaced credentials, because they may be the last copy of a CA.
    const { certificate: authorityCertificate, privateKey: authorityKey } = authority;
    await Deno.remove(`${owner.own}/trust/ca.crt`);
    await HostTrust.accept(ports, owner, { authorityCertificate, authorityKey, ring });
    assert.equal(await Deno.readTextFile(`${owner.own}/trust.before/ca.key`), authorityKey);
    await HostTrust.remove(ports.files, owner);
    assert.deepEqual([...Deno.readDirSync(owner.own)], []);
  });
});

Deno.test("remove() deletes all credentials, and openTrust() then reports them as missing", async () => {
  await withFixture(async ({ ports, owner }) => {
    await HostTrust.seed(ports, owner);
    await HostTrust.remove(ports.files, owner);
    assert.deepEqual([...Deno.readDirSync(owner.own)], []);
    await assert.rejects(
      openTrust(ports, owner),
      (error) => (error as ProblemError).problem.code === "TRUST_MATERIAL_MISSING",
    );
  });
});

Deno.test("doctor warns long before the host certificate or the CA expires", async () => {
  await withFixture(async ({ ports, owner }) => {
    const { facts, authority } = await HostTrust.seed(ports, owner);
    const statusAt = (days: number) =>
      examineCertificate(facts, ports.clock.nowMs() + days * dayMs).status;
    assert.deepEqual([0, 61, 76, 91].map(statusAt), ["ok", "ok", "warning", "failed"]);
    const ofAuthority = (days: number) =>
      examineAuthority(authority.facts, ports.clock.nowMs() + days * dayMs).status;
    assert.deepEqual([0, 3_000, 3_300, 3_700].map(ofAuthority), ["ok", "ok", "warning", "failed"]);
  });
});

async function withFixture(test: (snapshot: Fixture) => Promise<void>): Promise<void> {
  const own = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  const snapshot: Fixture = {
    nowMs: Date.UTC(2030, 0, 1),
    owner: { own, cluster, host: "alpha", address: "10.0.0.1" },
    ports: {
      clock: {
        nowMs: () => snapshot.nowMs,
        monotonicMs: () => snapshot.nowMs,
        sleep: () => Promise.resolve(),
      },
      random: {
        next: () => 0.5,
        bytes: (count) => crypto.getRandomValues(new Uint8Array(count)),
      },
      files: new LocalFiles(),
    },
  };
  try {
    await test(snapshot);
  } finally {
    await Deno.remove(own, { recursive: true });
  }
}
