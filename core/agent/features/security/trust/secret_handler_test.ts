import assert from "node:assert/strict";
import { helloGraph } from "../../../../../tests/support/fixtures/hello_graph.ts";
import { MemoryState } from "../../../../../tests/support/simulation/memory_store.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import { LocalFiles, systemClock, systemRandom } from "../../../../platform/mod.ts";
import { RecordingLogger } from "../../../../sim/mod.ts";
import { openStore, type Store } from "../../../../store/mod.ts";
import { createSealKey } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { HostTrust } from "./host_trust.ts";
import { SecretHandler } from "./secret_handler.ts";

async function withHandler(
  test: (
    parts: { handler: SecretHandler; store: Store; trust: HostTrust; logger: RecordingLogger },
  ) => Promise<void>,
): Promise<void> {
  const state = await MemoryState.seeded();
  const store = await state.clock.run(openStore(state.life().options, { cluster: "c1" }));
  const own = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  try {
    const ports = { clock: systemClock, random: systemRandom, files: new LocalFiles() };
    const owner = { own, cluster: "c1", host: "alpha", address: "10.0.0.1" };
    const trust = await HostTrust.seed(ports, owner);
    const logger = new RecordingLogger();
    const context = { ...ports, store, logger, host: "alpha" } as unknown as AgentContext;
    await publishKey(store, trust, "alpha");
    await test({ handler: new SecretHandler(context, trust), store, trust, logger });
  } finally {
    await Deno.remove(own, { recursive: true });
  }
}

/** Registers a host and publishes its encryption key. */
async function publishKey(store: Store, { authority, sealKey }: HostTrust, host: string) {
  await store.host(host).write({ id: host } as Parameters<ReturnType<Store["host"]>["write"]>[0]);
  const { certificate } = host === "alpha"
    ? sealKey
    : await createSealKey(authority, host, Date.now());
  await store.sealOf(host).write({ certificate });
}

Deno.test("resealing gives a new host all readable secrets, and logs a warning for a damaged secret", async () => {
  await withHandler(async ({ handler, store, trust, logger }) => {
    const names = ["aged", "broken", "cared"];
    for (const name of names) {
      await handler.set({ namespace: "shop", name }, { base64: btoa(name) }, "admin:root");
    }
    const broken = store.secret({ namespace: "shop", name: "broken" });
    const { spec, generation } = (await broken.listed())!;
    await broken.write(
      { ...spec, sealed: { ...spec.sealed, value: btoa("nonsense") } },
      generation,
    );
    await publishKey(store, trust, "bravo");
    await handler.resealForNewHosts();
    const hosts = (await handler.list("shop")).map(({ name, hosts }) => `${name}: ${hosts}`);
    assert.deepEqual(hosts, ["aged: alpha,bravo", "broken: alpha", "cared: alpha,bravo"]);
    assert(
      logger.lines.some(({ level, message }) => level === "warning" && message.includes("broken")),
    );
    assert(!JSON.stringify(logger.lines).includes(btoa("aged")));
  });
});

Deno.test("remove() refuses a secret that a service in the same namespace reads", async () => {
  await withHandler(async ({ handler, store }) => {
    const ref = { namespace: "shop", name: "pw" };
    const clout = jsonToClout(
      JSON.parse(helloGraph({ properties: { secrets: { PW: "pw" } } })),
    );
    for (const namespace of ["shop", "other"]) {
      await handler.set({ namespace, name: "pw" }, { base64: btoa("x") }, "admin:root");
    }
    await store.graph({ namespace: "shop", service: "web" }).write(
      { serviceGeneration: 1, clout, instances: [] },
      0,
    );
    await assert.rejects(handler.remove(ref), /TRUST_SECRET_IN_USE/);
    await handler.remove({ namespace: "other", name: "pw" });
    assert.deepEqual((await handler.list()).map(({ namespace }) => namespace), ["shop"]);
  });
});

Deno.test("remove() keeps a secret that an alert receiver needs", async () => {
  await withHandler(async ({ handler, store }) => {
    const receivers = [{ name: "chat", webhookSecret: "url", tokenSecret: "token" }];
    await store.maintenance.receivers().write({ receivers }, 0);
    for (const name of ["url", "token"]) {
      const ref = { namespace: "default", name };
      await handler.set(ref, { base64: btoa("x") }, "admin:root");
      await assert.rejects(handler.remove(ref), /TRUST_SECRET_IN_USE/);
    }
  });
});
