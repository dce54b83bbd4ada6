import assert from "node:assert/strict";
import { modelPackages } from "../../../../../tests/support/plugins/model_plugins.ts";
import { MemoryState } from "../../../../../tests/support/simulation/memory_store.ts";
import { SimulatedHost } from "../../../../../tests/support/simulation/simulated_host.ts";
import type { ProblemError } from "../../../../base/mod.ts";
import { LocalFiles, systemClock, systemRandom } from "../../../../platform/mod.ts";
import { openStore } from "../../../../store/mod.ts";
import { hashSecret } from "../../../../trust/mod.ts";
import { PluginCatalog } from "../../../services/packages/plugin_catalog.ts";
import type { ServicesContext } from "../../../services/services_context.ts";
import { HostTrust } from "./host_trust.ts";
import { proofPath, proofText } from "./proof.ts";
import { TrustHandler } from "./trust_handler.ts";

Deno.test("an agent without a certificate advises a restart, and does not advise leaving the cluster", async () => {
  const host = await SimulatedHost.seeded();
  const { agent, stop } = await host.start();
  const options = { ttlMs: 1_000, isSingleUse: true };
  const ask = () => void agent.handlers.trust.createToken(options, { by: "admin:root" });
  assert.throws(ask, (error) => {
    const { code, fix } = (error as ProblemError).problem;
    assert.equal(code, "TRUST_MATERIAL_MISSING");
    assert.match(fix!, /^Start the agent again/);
    return !/leave/i.test(fix!); // leaving would make the credentials unrecoverable
  });
  await stop();
});

Deno.test("join() refuses a host that lacks a registered plugin's contract, without using up the token", async () => {
  const { options } = (await MemoryState.seeded()).life();
  const store = await openStore(options);
  const own = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  try {
    const trust = await HostTrust.seed(
      { clock: systemClock, random: systemRandom, files: new LocalFiles() },
      { own, cluster: "c1", host: "alpha", address: "10.0.0.1" },
    );
    const context = {
      ...{ store, host: "alpha", clock: systemClock, stateFiles: options.files },
      random: systemRandom,
      catalog: new PluginCatalog(store),
      cluster: await store.cluster(),
      options: { state: options.root },
    } as unknown as ServicesContext;
    const handler = new TrustHandler(context, trust);
    const register = (contract: number) => {
      const files = [...modelPackages.get("tcp")!].map(([path, bytes]) => {
        const text = new TextDecoder().decode(bytes).replace(
          "contract: 1",
          `contract: ${contract}`,
        );
        return [path, { bytes: new TextEncoder().encode(text), executable: false }] as const;
      });
      const where = { namespace: "shop", kind: "plugin", name: "tcp" } as const;
      return store.packages.put(where, new Map(files), {});
    };
    const token = async (id: string) => {
      const times = { createdMs: Date.now(), expiresMs: Date.now() + 60_000 };
      const rest = { isSingleUse: true, by: "admin:root", isRevoked: false, uses: [] };
      await store.token(id).write({ id, secretHash: await hashSecret("s"), ...times, ...rest }, 0);
    };
    const join = async (token: string, written: string) => {
      const proof = systemRandom.bytes(16).toHex();
      await options.files.writeNew(proofPath(options.root, proof)!, written);
      const request = { token, secret: "s", host: "bravo", cluster: "c1", proof };
      return await handler.join({ ...request, nowMs: Date.now() })
        .then(({ by }) => by, (error: ProblemError) => error.problem.code);
    };
    await register(1);
    await token("00000001");
    assert.equal(await join("00000001", ""), "alpha", "the host supports every registered plugin");
    await register(2);
    await token("00000002");
    assert.equal(await join("00000002", ""), "AGENT_HOST_OLDER");
    assert.equal(await join("00000002", "contracts: 1\n"), "AGENT_HOST_OLDER");
    assert.equal(await join("00000002", proofText), "alpha");
  } finally {
    await Deno.remove(own, { recursive: true });
  }
});

Deno.test("leave() names the namespace of a service that still has an instance on the host", async () => {
  const instances = [{ id: "web-0", host: "alpha", want: "running" }];
  const context = {
    host: "alpha",
    membership: { liveness: () => "alive" },
    store: {
      hosts: () => Promise.resolve(["alpha", "bravo"]),
      host: () => ({ read: () => Promise.resolve({ api: "10.0.0.2:7947" }) }),
      services: () => Promise.resolve([{ namespace: "staging", service: "shop" }]),
      graph: () => ({ newest: () => Promise.resolve({ spec: { instances } }) }),
    },
  } as unknown as ServicesContext;
  await assert.rejects(new TrustHandler(context, undefined).leave(), (error: ProblemError) => {
    assert.equal(
      error.problem.what,
      'Cannot leave: instance "web-0" of service "staging/shop" is on this host',
    );
    return true;
  });
});
