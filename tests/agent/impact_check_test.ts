/** No API operation writes a generation without the impact check. */
import { deepEqual, ok } from "node:assert/strict";
import { Assessment } from "../../core/agent/engine/impact/assessment.ts";
import { declarations } from "../../core/agent/mod.ts";
import { Client, operations } from "../../core/api/mod.ts";
import { walkFiles } from "../../scripts/lib/walk_files.ts";
import { serveInMemory } from "../support/fake_agent.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import { deployHello, follow, helloRef } from "../support/simulation/simulated_service.ts";

const core = new URL("../../core/", import.meta.url).pathname;

/** The files that may get a service's graph document for more than reading it, each with the reason. */
const graphWriters = {
  "agent/engine/impact/assessment.ts": "the impact check",
  "agent/services/data/relocation_guard.ts": "repeats the current graph unchanged",
};

Deno.test("only the impact check can write a service's graph", () => {
  const unread =
    /(?<!\bthis)\.graph\((?:[^()]|\([^()]*\))*\)(?!\s*(\.(newest|listed|at|history)\(|\[reading\]))/;
  const writers = [...walkFiles(core, ["agent", "api"], ".ts")]
    .filter((path) =>
      !path.endsWith("_test.ts") && unread.test(Deno.readTextFileSync(core + path))
    );
  deepEqual(writers.sort(), Object.keys(graphWriters).sort());
});

/** The requests whose example would change nothing. */
const changingBodies = {
  deploy: { scale: { web: 2 } },
  changeHost: { drained: true },
};

Deno.test("every generation that an API operation writes has passed the impact check", async () => {
  const { write } = Assessment.prototype;
  const checked = new Set<number>();
  Assessment.prototype.write = async function (...args) {
    const generation = await write.apply(this, args);
    checked.add(generation);
    return generation;
  };
  const writing: string[] = [];
  try {
    for (const [name, { kind, method }] of Object.entries(operations)) {
      const { access, body, example } = declarations[name];
      if (kind !== "answer" || method === "GET" || access.role === "host") continue;
      const host = await SimulatedHost.seeded();
      const life = await host.start();
      const { handlers } = life.agent;
      await deployHello(host, life);
      const scaled = { ref: helloRef, scale: { client: 2 } };
      await host.clock.run(
        handlers.services.deploy(scaled).then((it) => follow(handlers, it.generation)),
      );
      if (name === "start") await host.clock.run(handlers.services.stop(helloRef, {}));
      const generations = () =>
        Object.keys(host.files()).flatMap((it) => /\/hello\/clout\.(\d+)$/.exec(it)?.[1] ?? []).map(
          Number,
        );
      const before = generations();
      checked.clear();
      const path = { namespace: "default", name: "hello", host: "alpha" };
      const request = {
        path,
        query: {},
        ...(body && { body: changingBodies[name] ?? {} }),
        ...example,
      };
      const client = new Client(serveInMemory(handlers));
      await host.clock.run(client.call(name, request).catch(() => {}));
      const written = generations().filter((each) => !before.includes(each));
      deepEqual(written.filter((each) => !checked.has(each)), [], name);
      if (checked.size > 0) writing.push(name);
      await life.stop();
    }
  } finally {
    Assessment.prototype.write = write;
  }
  for (const name of ["deploy", "delete", "rollback", "restart", "stop", "start"]) {
    ok(writing.includes(name), `${name} is among ${writing}`);
  }
});
