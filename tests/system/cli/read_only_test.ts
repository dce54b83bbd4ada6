/** Tests a state directory that becomes read-only and later writable again. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  node_templates:
    web: {type: Process, properties: {command: [sleep, "1000"]}}
`;

testWith(
  ["root"],
  "on a read-only state, commands report STATE_READ_ONLY and change nothing, and they work again once it is writable",
  () =>
    RealAgent.with(async (agent) => {
      const state = `${agent.directory}/state`;
      await Deno.mkdir(state);
      try {
        assert.ok(await mount("-t", "tmpfs", "-o", "mode=0700", "tmpfs", state));
        await agent.start();
        const path = await agent.write("in/a.yaml", template);
        assert.equal((await agent.run(["service", "deploy", "a", path])).code, 0);
        // The remount fails while the agent has a file open for writing.
        await eventually(() => mount("-o", "remount,ro", state));

        const before = agent.state();
        for (const words of [["deploy", "b", path], ["delete", "a"]]) {
          const { code, stderr } = await agent.run(["service", ...words]);
          assert.equal(code, 1, stderr);
          assert.match(stderr, /STATE_READ_ONLY$/m);
          assert.equal(stderr.match(/^ {2}what: /gm)?.length, 1, stderr);
          assert.match(stderr, /^ {2}fix: {2}\S/m);
        }
        assert.deepEqual(agent.state(), before);
        assert.deepEqual((await agent.ask("service", "list")).length, 1);
        assert.match((await agent.run(["doctor"])).stdout, /read-only/);

        await agent.stop();
        const { code, stderr } = await agent.run(["seed"]);
        assert.equal(code, 1, stderr);
        assert.match(stderr, /STATE_READ_ONLY$/m);

        assert.ok(await mount("-o", "remount,rw", state));
        await agent.start();
        assert.equal((await agent.run(["service", "delete", "a"])).code, 0);
      } finally {
        await new Deno.Command("umount", { args: ["--lazy", state] }).output();
      }
    }),
);

async function mount(...args: string[]): Promise<boolean> {
  return (await new Deno.Command("mount", { args, stderr: "null" }).output()).success;
}
