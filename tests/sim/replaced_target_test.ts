/** Tests the teardown of a relationship whose target is replaced by a replica on another host. */
import assert from "node:assert/strict";
import { markFolders, scriptOf } from "../laws/project/scripts.ts";
import { node } from "../laws/directed/notation.ts";
import { FolderCluster } from "../support/simulation/folder_cluster.ts";

interface Shop {
  readonly host?: string;
  readonly name?: string;
  /** Further inputs of the scripts. */
  readonly inputs?: string;
}

/** Deploys a server, and a client on h3. */
async function deploy(
  cluster: FolderCluster,
  { host = "h1, h2", name = "db", inputs = "" }: Shop = {},
): Promise<void> {
  const script = (action: string): string =>
    `{ implementation: { primary: { type: Script, file: grant.sh } }, inputs: { ACTION: ${action} } }`;
  const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    sql: { type: Port }
    ${name}:
      type: Process
      properties: { command: [/usr/local/bin/witness, db, "0"] }
      requirements: [{ port: sql }]
    app:
      type: Process
      properties: { command: [/usr/local/bin/witness, app, "0"] }
      requirements:
        - dependency:
            node: ${name}
            relationship:
              type: Dependency
              interfaces:
                configure:
                  inputs: { MARK: ${markFolders.local}/granted, ${inputs} }
                  operations: { add_source: ${script("set")}, remove_source: ${script("clear")} }
  policies:
    - server: { type: Placement, targets: [${name}], properties: { hosts: [${host}] } }
    - client: { type: Placement, targets: [app], properties: { hosts: [h3] } }
`;
  const files = { "service.yaml": template, "grant.sh": scriptOf(node("Process")) };
  await cluster.world.writeFolder("shop", files);
  await cluster.run("service deploy shop shop/service.yaml");
}

/** Returns the server's host, the other host, and a function that lists the later scripts and the server's starts and stops. */
async function watch(
  { world }: FolderCluster,
): Promise<{ from: string; to: string; history: () => Promise<string[]> }> {
  const from = (await world.witnesses()).find(({ role }) => role === "db")!.host;
  const [sinceMs, old] = [world.nowMs(), world.scriptRuns().at(-1)!.targetAddress];
  const history = async (): Promise<string[]> =>
    [
      ...world.scriptRuns().map(({ atMs, operation, targetAddress }) => (
        { atMs, text: `${operation} ${targetAddress === old ? "old" : "new"}` }
      )),
      ...(await world.buildEvents()).filter(({ role }) => role === "db").map((
        { atMs, host, kind },
      ) => ({ atMs, text: `${kind} ${host === from ? "old" : "new"}` })),
    ].filter(({ atMs }) => atMs > sinceMs).sort((a, b) => a.atMs - b.atMs).map(({ text }) => text);
  return { from, to: from === "h1" ? "h2" : "h1", history };
}

const replacements: Record<string, (cluster: FolderCluster, to: string) => Promise<unknown>> = {
  moved: (cluster, to) => cluster.run(`service move shop db-0 --to ${to}`),
  renamed: (cluster, host) => deploy(cluster, { host, name: "store" }),
};

for (const [how, replace] of Object.entries(replacements)) {
  Deno.test(`a ${how} target revokes its grants just before it stops, and its replacement repeats the setup`, async () => {
    await FolderCluster.with({}, async (cluster) => {
      await deploy(cluster);
      const { history, to } = await watch(cluster);
      await replace(cluster, to);
      await cluster.world.sleep(10_000);
      assert.deepEqual(
        await history(),
        ["start new", "add_source new", "remove_source old", "stop old", "add_source new"],
      );
      assert.match((await cluster.run("why shop")).stdout, /^shop is ready/);
    });
  });
}

for (const end of ["move back", "deletion"]) {
  Deno.test(`a target whose replacement fails keeps its grants across an agent restart, until a ${end}`, async () => {
    await FolderCluster.with({}, async (cluster) => {
      const { world } = cluster;
      await deploy(cluster);
      const { from, history, to } = await watch(cluster);
      const ofOld = async (): Promise<string[]> =>
        (await history()).filter((each) => each.endsWith("old"));
      world.cluster.of(to).host.machine.onStart((process) => {
        if (!process.argv.includes("db")) return;
        Object.assign(process, { behaviour: { exitsAfterMs: 20, exitCode: 1 } });
      });
      const { code } = await world.khutulun(["service", "move", "shop", "db-0", "--to", to]);
      assert.equal(code, 1);
      await world.cluster.killAgent(from);
      await world.cluster.startAgent(from);
      await world.sleep(30_000);
      assert.deepEqual(await ofOld(), []);
      if (end === "deletion") {
        await cluster.run("service delete shop --confirm");
        assert.deepEqual(await ofOld(), ["remove_source old", "stop old"]);
      } else {
        await cluster.run(`service move shop db-0 --to ${from}`);
        await world.sleep(10_000);
        assert.deepEqual(await ofOld(), ["add_source old"]);
        assert.match((await cluster.run("why shop")).stdout, /^shop is ready/);
      }
    });
  });
}

Deno.test("a failing teardown does not block the move of its target", async () => {
  await FolderCluster.with({}, async (cluster) => {
    await deploy(cluster, { inputs: "SERVER: missing" });
    const { history, to } = await watch(cluster);
    await cluster.run(`service move shop db-0 --to ${to}`);
    await cluster.world.sleep(10_000);
    assert.deepEqual((await history()).slice(2, 4), ["remove_source old", "stop old"]);
    assert.match((await cluster.run("event list")).stdout, /The script is not retried/);
  });
});
