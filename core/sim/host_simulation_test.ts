import assert from "node:assert/strict";
import type { PluginModel } from "./model_plugins.ts";
import { models } from "../../tests/support/plugins/model_plugins.ts";
import { runHostSimulation } from "../../tests/support/simulation/host_simulation.ts";
import { testSize } from "../../tests/support/test_size.ts";

/** Regression seeds, each with the situation that exposed a bug. */
const named: Readonly<Record<string, string>> = {
  "395311": "a claim in a directory whose creator crashed before syncing it",
  "320181": "a claim that outlasted its expiry because the wall clock jumped back",
  "600968": "a deploy that crashed before writing its first document",
};

for (const [seed, what] of Object.entries(named)) {
  Deno.test(`an agent recovers from ${what} (seed ${seed})`, async () => {
    await runHostSimulation({ seed, lives: 6 });
  });
}

Deno.test("an agent converges to the desired state after faults of every kind", async () => {
  for (const seed of testSize({ sample: ["1"], full: ["1", "2", "3", "4"] })) {
    await runHostSimulation({ seed, lives: 5 });
  }
});

Deno.test("a single-host simulation is deterministic for a given seed", async () => {
  const [one, other] = [
    await runHostSimulation({ seed: "5", lives: 3 }),
    await runHostSimulation({
      seed: "5",
      lives: 3,
    }),
  ];
  assert.deepEqual(one, other);
});

/** Deliberately broken plugins, each of which the simulation must detect. */
const broken: Readonly<Record<string, Readonly<Record<string, PluginModel>>>> = {
  "never stops a process": {
    process: async (request, host) =>
      request.verb === "remove"
        ? { items: request.items.map(({ id }) => ({ id, phase: "absent", owned: [] })) }
        : await models.process(request, host),
  },
  "does not remove its directory": {
    directory: async (request, host) =>
      request.verb === "remove"
        ? { items: request.items.map(({ id }) => ({ id, phase: "absent", owned: [] })) }
        : await models.directory(request, host),
  },
  "gives a client the wrong port": {
    tcp: async (request, host) => {
      const { items } = await models.tcp(request, host);
      return {
        items: items.map((each, index) =>
          request.items[index].kind === "edge" && each.attributes
            ? { ...each, attributes: { ...each.attributes, port: 1 } }
            : each
        ),
      };
    },
  },
};

for (const [what, plugins] of Object.entries(broken)) {
  Deno.test(`the simulation detects a plugin that ${what}`, async () => {
    await assert.rejects(
      runHostSimulation({ seed: "1", lives: 2, plugins }),
      /replay: deno task sim/,
    );
  });
}
