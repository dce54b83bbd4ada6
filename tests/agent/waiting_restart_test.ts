/** Tests of a restart that waits for a dependency, with systemd and the built-in plugins. */
import assert from "node:assert/strict";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

/** Returns a request for a process "web" that depends on "db". Each process gets a `WORD` environment variable. */
function requestOf(words: { readonly db: string; readonly web: string }) {
  const process = (id: "db" | "web") => ({
    id,
    name: id,
    index: 0,
    count: 1,
    types: [typed("Process")],
    properties: { command: ["client", id], environment: { WORD: words[id] } },
  });
  const needed = { name: "db", index: 0, target: "db", capability: "feature" };
  const graph = {
    format: 1,
    policies: [{
      name: "update",
      types: [typed("Update")],
      targets: ["db", "web"],
      properties: { parallel: 1, pause: "0 s", min_uptime: "3 s", rollback: false },
    }],
    outputs: {},
    vertexes: [
      process("db"),
      { ...process("web"), edges: [{ ...needed, types: [typed("Dependency")] }] },
    ],
  };
  return {
    ref: helloRef,
    template: { upload: uploadOf({ "service.yaml": JSON.stringify(graph) }) },
  };
}

Deno.test("a restart that was blocked by a failed dependency happens once the dependency is ready", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded((_argv, { WORD }) =>
      WORD === "broken" ? { exitsAfterMs: 10, exitCode: 1 } : {}
    );
    const life = await host.start();
    const { handlers } = life.agent;
    const deploy = async (words: Parameters<typeof requestOf>[0]) => {
      const { generation } = await handlers.services.deploy(requestOf(words));
      return (await follow(handlers, generation))?.kind;
    };
    const words = () => host.machine.running().map(({ env }) => env.WORD).sort();
    assert.equal(await host.clock.run(deploy({ db: "old", web: "old" })), "settled");
    assert.equal(await host.clock.run(deploy({ db: "broken", web: "new" })), "failed");
    assert.deepEqual(words(), ["old"]);
    assert.equal(await host.clock.run(deploy({ db: "new", web: "new" })), "settled");
    assert.deepEqual(words(), ["new", "new"]);
    await life.stop();
  });
});
