/** Runs `--hold` and `--continue` against a fake agent. */
import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";

const message = "The update is held: new version on web-1; old version on web-0";

async function run(line: string, phase?: "held") {
  const agent = fakeAgent({
    services: {
      async *follow() {
        yield { at: "", kind: "settled", message, done: phase ? 1 : 2, total: 2, phase };
      },
    },
  });
  return { agent, ...await runInMemory(line.split(" "), { connection: serveInMemory(agent) }) };
}

Deno.test("--hold requests a hold, and prints the commands that end the hold", async () => {
  for (const command of ["deploy", "update"]) {
    const { agent, code, stdout, stderr } = await run(
      `service ${command} hello tiny --hold`,
      "held",
    );
    assert.match(JSON.stringify(agent.calls), /"hold":true/);
    assert.deepEqual([code, stderr], [0, `${message}\n`]);
    assert.match(
      stdout,
      /is held.*\n.*service deploy hello --continue\n.*service rollback hello\n$/,
    );
  }
  const { stdout } = await run("service deploy hello tiny --hold -o json", "held");
  assert.equal(JSON.parse(stdout).held, true);
  assert.doesNotMatch(JSON.stringify((await run("service deploy hello tiny")).agent.calls), /hold/);
});

Deno.test("--continue continues the held update, and accepts no other change", async () => {
  const { agent, code, stdout } = await run("service deploy hello --continue");
  assert.deepEqual([code, agent.calls[0][0]], [0, "services.continueUpdate"]);
  assert.match(stdout, /^"hello" is ready/);
  for (const more of ["tiny", "-i a=b", "--hold", "--parallel 2"]) {
    const { agent, stderr } = await run(`service deploy hello --continue ${more}`);
    assert.match(stderr, /CLI_USAGE/);
    assert.deepEqual(agent.calls, []);
  }
});
