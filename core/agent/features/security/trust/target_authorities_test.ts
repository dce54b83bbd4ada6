import assert from "node:assert/strict";
import { LocalFiles, LocalLocks, systemClock, systemRandom } from "../../../../platform/mod.ts";
import { RecordingLogger } from "../../../../sim/mod.ts";
import { createCluster } from "../../../../store/mod.ts";
import { HostTrust } from "./host_trust.ts";
import { TargetAuthorities } from "./target_authorities.ts";

Deno.test("hosts that start concurrently agree on one CA, and all their client certificates are recorded", async () => {
  const own = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  try {
    const files = new LocalFiles();
    const ports = { clock: systemClock, random: systemRandom, files };
    const writer = { host: "alpha", boot: "1" };
    const options = { ...ports, locks: new LocalLocks(), root: `${own}/state`, writer };
    const store = await createCluster(options, { name: "home", mode: "system", id: "c1" });
    const owner = { own, cluster: "c1", host: "alpha", address: "10.0.0.1" };
    const trust = await HostTrust.seed(ports, owner);
    await store.host("alpha").write({ id: "alpha" } as never);
    await store.sealOf("alpha").write({ certificate: trust.sealKey.certificate });
    const context = { ...ports, store, logger: new RecordingLogger(), host: "alpha" };
    const target = { namespace: "default", service: "shop", node: "db" };
    const until = new Date(systemClock.nowMs() + 60_000).toISOString();
    const hosts = Array.from({ length: 24 }, (_, index) => `host-${index}`);
    const certificates = await Promise.all(hosts.map(async (host) => {
      const authorities = new TargetAuthorities(context as never, trust);
      const { authority } = await authorities.of(target);
      const issued = { service: "shop", connection: "web-0.connection.0", host, until };
      await authorities.recordIssued(target, { [host]: issued });
      return authority.certificate;
    }));
    assert.equal(new Set(certificates).size, 1);
    const known = (await store.trusted(target).newest())!.spec.nodes.db;
    assert.deepEqual(Object.keys(known.issued).sort(), hosts.sort());
  } finally {
    await Deno.remove(own, { recursive: true });
  }
});
