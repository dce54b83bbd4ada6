import assert from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { eventually } from "../../../../tests/support/eventually.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";

Deno.test("a deploy shows progress while the agent plans, and reports the time since the command's start", async () => {
  let shown = "";
  const agent = fakeAgent({
    services: {
      async deploy(request) {
        await eventually(() => shown.includes("plan the change"));
        return await fakeAgent().services.deploy(request);
      },
    },
  });
  const world = {
    connection: serveInMemory(agent),
    isTerminal: true,
    elapsedMs: 30_000,
    onStderr: (text: string) => shown = text,
  };
  const { stdout, stderr } = await runInMemory(["service", "deploy", "hello", "tiny"], world);
  assert.match(stderr, /plan the change of "hello" on its hosts \(1s\)/);
  assert.match(stdout, /is ready.* 30s/);
});
