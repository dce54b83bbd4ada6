import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { runInTerminal } from "../../support/system/scripted_terminal.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `
tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    web: { type: Process, properties: { command: [sleep, "100000"] } }
`;

testWith(
  ["python3"],
  "service list --watch survives an agent restart, and exits on Ctrl-C",
  async () => {
    await RealAgent.withRunning(async (agent) => {
      const path = await agent.write("shop/shop.yaml", template);
      const watching = runInTerminal({
        argv: agent.argvOf(["service", "list", "--watch"]),
        env: { ...agent.environment, NO_COLOR: "1", TERM: "vt220" },
        script: [
          "size 24 80",
          "wait shop",
          `touch ${agent.directory}/listed`,
          "wait Showing the last known state",
          `touch ${agent.directory}/missed`,
          "wait other",
          "type \\x03",
        ],
      });
      const deploy = async (name: string) =>
        assert.equal((await agent.run(["service", "deploy", name, path])).code, 0);
      await deploy("shop");
      await eventually(() => existsSync(`${agent.directory}/listed`));
      await agent.stop();
      await eventually(() => existsSync(`${agent.directory}/missed`));
      await agent.start();
      await deploy("other");
      const { said, code, restored } = await watching;
      assert.deepEqual([code, restored], [0, true], said);
      // A long path is not wrapped, so it may exceed the width.
      const isNarrow = (line: string) => line.length <= 80 || !line.includes(" ");
      assert.ok(said.split(/[\r\n]+/).every(isNarrow), said);
    });
  },
);
