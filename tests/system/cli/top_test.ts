import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { runInTerminal } from "../../support/system/scripted_terminal.ts";
import { RealAgent } from "../../support/system/real_agent.ts";
import { requiredStep } from "../../support/system/required_step.ts";

const template = `
tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    web: { type: Process, properties: { command: [sleep, "100000"] } }
`;

const [otherScreen, firstScreen] = ["\x1b[?1049h", "\x1b[?1049l"];

testWith(
  ["python3"],
  "top shows live changes and their details, and restores the terminal on exit",
  async (context) => {
    await RealAgent.withRunning(async (agent) => {
      const play = (script: readonly string[], env: Record<string, string> = {}) =>
        runInTerminal({
          argv: agent.argvOf(["top"]),
          env: { ...agent.environment, NO_COLOR: "1", TERM: "xterm", ...env },
          script,
        });
      const path = await agent.write("shop/shop.yaml", template);

      await requiredStep(context, "top shows a new deploy, and q exits", async () => {
        const there = `${agent.directory}/there`;
        const watching = play([
          "wait No services",
          `touch ${there}`,
          "wait 1/1",
          "type \\r",
          "wait shop is ready",
          "type q",
          "type q",
        ]);
        await eventually(() => existsSync(there));
        assert.equal((await agent.run(["service", "deploy", "shop", path])).code, 0);
        const { said, code, restored } = await watching;
        assert.deepEqual([code, restored], [0, true], said);
        assert.ok(said.includes(otherScreen) && said.endsWith(firstScreen), said);
      });

      await requiredStep(context, "top exits on Ctrl-C and on signals", async () => {
        const ends = [["type \\x03", 0], ["signal SIGINT", 0], ["signal SIGTERM", 143]] as const;
        for (const [end, wanted] of ends) {
          const { said, code, restored } = await play(["wait q quit", end]);
          assert.deepEqual([code, restored], [wanted, true], said);
          assert.ok(said.endsWith(firstScreen), said);
        }
      });

      await requiredStep(context, "top prints once to a dumb terminal or a pipe", async () => {
        const { said, code } = await play([], { TERM: "dumb" });
        assert.deepEqual([code, said.includes("\x1b")], [0, false], said);
        const { stdout } = await agent.run(["top"]);
        assert.match(stdout, /\n {2}shop +ready +1\/1 +\S+\n$/);
      });
    });
  },
);
