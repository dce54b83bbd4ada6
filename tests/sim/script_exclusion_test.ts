/** An instance runs one script at a time, also if a workflow and a change of the service meet. */
import { deepEqual, equal, match } from "node:assert/strict";
import { ScriptedCluster, scriptsFor, templateOf } from "../support/simulation/scripted_cluster.ts";
import { refOf } from "../support/simulation/web_cluster.ts";

const shop = refOf("shop");

/** Returns a template whose workflow runs two slow scripts on one node. */
function template(node: string, host = "alpha"): string {
  const scripts = scriptsFor("standard", "create", "start", "stop", "delete");
  const call = "{ call_operation: standard.create }";
  return `${templateOf([`${node}: { type: Software, ${scripts} }`], { [node]: host })}
  workflows: { maintain: { steps: { both: { target: ${node}, activities: [${call}, ${call}] } } } }
`;
}

async function beginWorkflow({ scripts, web }: ScriptedCluster): Promise<string> {
  scripts.length = 0;
  const { id } = await web.run(web.handlers.services.run(shop, { name: "maintain" }));
  await web.cluster.clock.advance(1_000);
  return id;
}

function scriptsOfTool({ scripts }: ScriptedCluster): string[] {
  return scripts.filter((each) => each.endsWith(" tool-0")).map((each) => each.slice(0, -7));
}

Deno.test("a rename waits for a workflow's script, and the run is then incomplete", () =>
  ScriptedCluster.with(1, async (cluster) => {
    const { web } = cluster;
    await cluster.deploy(template("tool"));
    const id = await beginWorkflow(cluster);
    const { generation } = await cluster.request(template("renamed"));
    await web.cluster.clock.advance(20_000);
    deepEqual(scriptsOfTool(cluster), ["begin run"]);
    const why = await web.run(web.handlers.why("shop", "default"));
    match(JSON.stringify(why), new RegExp(`waits for .{1,20}standard.create.{1,20}run ${id}`));
    equal((await web.follow("shop", generation)).at(-1)?.kind, "settled");
    const pairs = ["run", "stop", "delete"].flatMap((each) => [`begin ${each}`, `end ${each}`]);
    deepEqual(scriptsOfTool(cluster), pairs);
    const { problem } = await web.run(web.handlers.services.runOf(shop, id));
    deepEqual([problem?.code, problem?.severity], ["AGENT_RUN_INCOMPLETE", "warning"]);
  }));

Deno.test("a workflow waits for a lifecycle script", () =>
  ScriptedCluster.with(1, async (cluster) => {
    const { web } = cluster;
    await cluster.deploy(template("tool"));
    await web.run(web.handlers.services.stop(shop, {}));
    await web.cluster.clock.advance(1_000);
    const id = await beginWorkflow(cluster);
    const { tasks } = await web.run(web.handlers.services.runOf(shop, id));
    deepEqual([tasks[0].state, tasks[0].why], ["waiting", 'it waits for "stop" of tool-0']);
    await web.cluster.clock.advance(15_000);
    deepEqual(scriptsOfTool(cluster), ["end stop", "begin run"]);
  }));

Deno.test("after a failover, a returning host stops the instance without a wait for a workflow's script", () =>
  ScriptedCluster.with(3, async (cluster) => {
    const { web } = cluster;
    await cluster.deploy(template("tool", "bravo"));
    await cluster.deploy(template("tool", "bravo, charlie"));
    await beginWorkflow(cluster);
    const bravo = web.cluster.of("bravo");
    web.cluster.cut(bravo.address);
    bravo.isStoreAway = true;
    await web.cluster.clock.advance(100_000);
    deepEqual(scriptsOfTool(cluster).at(-1), "end start");
    web.cluster.mend(bravo.address);
    bravo.isStoreAway = false;
    await web.cluster.clock.advance(60_000);
    deepEqual(scriptsOfTool(cluster).slice(-3), ["end start", "begin stop", "end stop"]);
  }));
