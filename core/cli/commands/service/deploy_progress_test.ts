import assert from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";

Deno.test("a deploy shows progress while the agent plans, and reports the time since the command's start", async () => {
  const agent = fakeAgent({
    services: {
      async deploy(request) {
        await new Promise((resolve) => setTimeout(resolve, 1_200));
        return await fakeAgent().services.deploy(request);
      },
    },
  });
  const world = { connection: serveInMemory(agent), isTerminal: true, elapsedMs: 30_000 };
  const { stdout, stderr } = await runInMemory(["service", "deploy", "hello", "tiny"], world);
  assert.match(stderr, /plan the change of "hello" on its hosts \(1s\)/);
  assert.match(stdout, /is ready.* 30s/);
});
