/** Tests relationship scripts with a new secret, after a restore, and if they keep failing. */
import assert from "node:assert/strict";
import { backupFolder } from "../laws/cases/values.ts";
import { link, node } from "../laws/directed/notation.ts";
import { markFolders, scriptOf, teardownSeconds } from "../laws/project/scripts.ts";
import { writeText } from "../laws/sim/disk.ts";
import { FolderCluster } from "../support/simulation/folder_cluster.ts";

/** Deploys a server on h2 and three clients on h3. `inputs` are further inputs of the scripts. */
async function deploy(
  cluster: FolderCluster,
  inputs: string,
  { replicas = 3, hosts = "[h3]" } = {},
): Promise<void> {
  const script = (action: string): string =>
    `{ implementation: { primary: { type: Script, file: grant.sh } }, inputs: { ACTION: ${action} } }`;
  const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    db: { type: Process, properties: { command: [/usr/local/bin/witness, db, "0"] } }
    app:
      type: Process
      properties: { command: [/usr/local/bin/witness, app, "0"] }
      requirements:
        - dependency:
            node: db
            relationship:
              type: Dependency
              interfaces:
                configure:
                  inputs: { MARK: ${markFolders.local}/granted, ${inputs} }
                  operations: { add_source: ${script("set")}, remove_source: ${script("clear")} }
  policies:
    - three: { type: Redundancy, targets: [app], properties: { max: ${replicas} } }
    - server: { type: Placement, targets: [db], properties: { hosts: [h2] } }
    - clients: { type: Placement, targets: [app], properties: { hosts: ${hosts} } }
`;
  const files = { "service.yaml": template, "grant.sh": scriptOf(node("Process")) };
  await cluster.world.writeFolder("shop", files);
  await cluster.run("service deploy shop shop/service.yaml");
}

Deno.test("a script on the target's host reads the attributes of its relationship and its source", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    sql: { type: Port, properties: { port: 31001 } }
    http: { type: Port, properties: { port: 31002 } }
    db: { type: Process, properties: { command: [sleep, infinity] }, requirements: [{ port: sql }] }
    app:
      type: Process
      properties: { command: [sleep, infinity] }
      requirements:
        - port: http
        - connection:
            node: db
            relationship:
              type: Connection
              interfaces:
                configure:
                  inputs:
                    ACTION: set
                    MARK: ${markFolders.local}/granted
                    VERSION:
                      $concat:
                        - $text: [{ $get_attribute: [SELF, port] }]
                        - " "
                        - $text: [{ $get_attribute: [SELF, SOURCE, RELATIONSHIP, port, 0, TARGET, port] }]
                  operations: { add_source: { primary: { type: Script, file: grant.sh } } }
  policies:
    - server: { type: Placement, targets: [db], properties: { hosts: [h2] } }
    - clients: { type: Placement, targets: [app], properties: { hosts: [h3] } }
`.replaceAll("[sleep, infinity]", '[/usr/local/bin/witness, any, "0"]');
    const files = { "service.yaml": template, "grant.sh": scriptOf(node("Process")) };
    await cluster.world.writeFolder("shop", files);
    await cluster.run("service deploy shop shop/service.yaml --timeout 30s");
    const marks = cluster.world.cluster.of("h2").host.machine.disk.texts(markFolders.local);
    assert.deepEqual(Object.values(marks), ["31001 31002.0\n"]);
    assert.equal(cluster.world.scriptRuns().length, 1);
  });
});

Deno.test("a new secret reaches the scripts of each replica just before its restart", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    await world.writeFolder("values", { old: "first-password", new: "second-password" });
    await cluster.run("secret set password --file values/old");
    await deploy(cluster, "PASSWORD: { $secret: password }");
    const pids = async (): Promise<number[]> =>
      (await world.witnesses()).filter(({ role }) => role === "app").map(({ pid }) => pid);
    const [old, sinceMs] = [await pids(), world.nowMs()];
    /** The numbers of new grants and of restarted replicas, in the order of their changes. */
    const progress = new Set<string>();
    const sample = async (): Promise<void> => {
      const grants = world.scriptRuns()
        .filter(({ atMs, operation }) => atMs > sinceMs && operation === "add_source");
      const granted = new Set(grants.map(({ source }) => source)).size;
      const restarted = (await pids()).filter((pid) => !old.includes(pid)).length;
      progress.add(`${granted}/${restarted}`);
      if (restarted < 3) world.cluster.clock.schedule(50, sample);
    };
    await sample();
    await cluster.run("secret set password --file values/new --restart");
    await cluster.until("all replicas have restarted", () => Promise.resolve(progress.has("3/3")));
    assert.deepEqual([...progress], ["0/0", "1/0", "1/1", "2/1", "2/2", "3/2", "3/3"]);
  });
});

Deno.test("a teardown that keeps failing is reported with its way out, and retried with backoff", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    await deploy(cluster, "SERVER: missing");
    const { code, stderr, stdout } = await world.khutulun(["service", "scale", "shop", "app=2"]);
    assert.equal(code, 1, stdout + stderr);
    assert.match(stderr, /remove_source/);
    await world.sleep(300_000);
    const count = world.scriptRuns().filter(({ hasFailed }) => hasFailed).length;
    assert(count >= 5 && count <= 12, `${count} runs`);
    const why = (await world.khutulun(["why", "shop"])).stdout.replaceAll(/\s+/g, " ");
    assert.match(why, /^shop is degraded.*A relationship script has failed on host "h2"/);
    assert.match(why, /touch '\S+\\x2e\S+\/remove_source\.done'/);
    assert.match((await cluster.run("event list")).stdout, /failed .*remove_source/);
    // A stopped source has the same teardown.
    const stop = await world.khutulun(["service", "stop", "shop", "app-0"]);
    assert.equal(stop.code, 1);
    await world.sleep(10_000);
    assert.match((await world.khutulun(["why", "shop/app-0"])).stdout, /"remove_source" of app-0/);
  });
});

Deno.test("a teardown is followed at once by the setup of the target's other sources", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    await deploy(cluster, "LOGIN: shared");
    const count = world.scriptRuns().length;
    const { stdout } = await cluster.run("service scale shop app=2 --dry-run");
    assert.match(
      stdout.replaceAll(/\s+/g, " "),
      /"remove_source" of app-2.*Repeat "add_source" of app-0/,
    );
    await cluster.run("service scale shop app=2");
    await world.sleep(60_000);
    const runs = world.scriptRuns().slice(count);
    assert.deepEqual(runs.map(({ operation, source }) => `${operation} ${source}`), [
      "remove_source app-2",
      "add_source app-0",
      "add_source app-1",
    ]);
    assert(runs[2].atMs - runs[0].atMs < teardownSeconds * 1_000 + 500);
  });
});

Deno.test("a repeated setup that fails is reported, and retried until it succeeds", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    await deploy(cluster, "LOGIN: shared");
    const { disk } = world.cluster.of("h2").host.machine;
    disk.makeDirectory("/refuse-repetitions", 0o755, false);
    await cluster.run("service scale shop app=2 --no-wait");
    await world.sleep(60_000);
    const { stdout } = await cluster.run("why shop");
    assert.doesNotMatch(stdout, /^shop is ready/);
    assert.match(stdout, /add_source/);
    disk.removeAll("/refuse-repetitions");
    await world.sleep(120_000);
    assert.match((await cluster.run("why shop")).stdout, /^shop is ready/);
    const granted = world.scriptRuns().slice(-2).filter(({ hasFailed }) => !hasFailed);
    assert.deepEqual(granted.map(({ source }) => source).sort(), ["app-0", "app-1"]);
  });
});

Deno.test("a plan has the teardown of a relationship whose source is removed from the template", async () => {
  await FolderCluster.with({}, async (cluster) => {
    await deploy(cluster, "");
    const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    db: { type: Process, properties: { command: [/usr/local/bin/witness, db, "0"] } }
`;
    await cluster.world.writeFolder("less", { "service.yaml": template });
    const { stdout } = await cluster.run("service plan shop less/service.yaml");
    assert.match(stdout, /Run "remove_source" of app-0/);
  });
});

Deno.test("a restore reruns the setup scripts on the target, without their teardown", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    await cluster.deploy({
      n0: node("Process", { links: { n1: "Uses" } }),
      n1: node("Directory", { policies: { Backup: { to: backupFolder } } }),
      n2: node("Process", { links: { n0: link("Dependency", { scripts: "grant" }) } }),
    });
    await cluster.run("data backup shop");
    for (let restores = 0; restores < 2; restores++) {
      const count = world.scriptRuns().length;
      await cluster.run("data restore shop --backup latest --confirm");
      await cluster.expectReady();
      const runs = world.scriptRuns().slice(count);
      assert.deepEqual(runs.map(({ operation }) => operation), ["add_source"]);
    }
  });
});

/** Deploys a server on h2 and a client on h3, and returns a function that lists the later scripts. */
async function deployMovable(cluster: FolderCluster): Promise<() => string[]> {
  const { world } = cluster;
  await deploy(cluster, "", { replicas: 1, hosts: "[h1, h3]" });
  if ((await world.witnesses()).some(({ role, host }) => role === "app" && host === "h1")) {
    await cluster.run("service move shop app-0 --to h3");
    await world.sleep(30_000);
  }
  const runs = world.scriptRuns();
  const old = runs.at(-1)!.sourceAddress;
  return () =>
    world.scriptRuns().slice(runs.length)
      .map(({ operation, sourceAddress }) =>
        `${operation} ${sourceAddress === old ? "old" : "new"}`
      );
}

Deno.test("a moved source keeps its grant until its old replica has stopped", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const runs = await deployMovable(cluster);
    await cluster.run("service move shop app-0 --to h1");
    await cluster.world.sleep(10_000);
    assert.deepEqual(runs(), ["add_source new", "remove_source old", "add_source new"]);
    assert.match((await cluster.run("why shop")).stdout, /^shop is ready/);
  });
});

Deno.test("a source whose replacement fails keeps its grant, and a move back revokes only the new grant", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    const runs = await deployMovable(cluster);
    const { machine } = world.cluster.of("h1").host;
    machine.onStart((process) => {
      if (!process.argv.includes("app")) return;
      Object.assign(process, { behaviour: { exitsAfterMs: 20, exitCode: 1 } });
    });
    const { code } = await world.khutulun(["service", "move", "shop", "app-0", "--to", "h1"]);
    assert.equal(code, 1);
    await world.sleep(120_000);
    assert.deepEqual(runs(), ["add_source new"]);
    await cluster.run("service move shop app-0 --to h3");
    await world.sleep(30_000);
    assert.deepEqual(runs().filter((run) => run.startsWith("remove")), ["remove_source new"]);
    assert.equal(runs().at(-1), "add_source old");
    assert.match((await cluster.run("why shop")).stdout, /^shop is ready/);
  });
});

Deno.test("a deletion during a move revokes the grants of both replicas", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    const runs = await deployMovable(cluster);
    await cluster.run("service move shop app-0 --to h1 --no-wait");
    await cluster.until("the new grant is requested", () => Promise.resolve(runs().length > 0));
    await cluster.run("service delete shop --confirm");
    await world.sleep(10_000);
    assert.deepEqual(
      runs().filter((run) => run.startsWith("remove")),
      ["remove_source old", "remove_source new"],
    );
  });
});

Deno.test("a deletion retries the failed teardown of a relationship that orders no stop", async () => {
  await FolderCluster.with({}, async (cluster) => {
    const { world } = cluster;
    const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
relationship_types:
  Watches: { interfaces: { configure: { type: Relationship.Configure } } }
node_types:
  Watcher:
    derived_from: Process
    requirements: [{ watched: { capability: Feature, relationship: Watches } }]
service_template:
  node_templates:
    db:
      type: Process
      properties: { command: [/usr/local/bin/witness, db, "0"] }
      requirements: [{ dependency: app }]
    app:
      type: Watcher
      properties: { command: [/usr/local/bin/witness, app, "0"] }
      requirements:
        - watched:
            node: db
            relationship:
              type: Watches
              interfaces:
                configure:
                  inputs: { MARK: ${markFolders.local}/granted, ACTION: clear, SERVER: missing }
                  operations: { remove_source: { primary: { type: Script, file: grant.sh } } }
  policies:
    - server: { type: Placement, targets: [db], properties: { hosts: [h2] } }
    - client: { type: Placement, targets: [app], properties: { hosts: [h3] } }
`;
    const files = { "service.yaml": template, "grant.sh": scriptOf(node("Process")) };
    await world.writeFolder("shop", files);
    await cluster.run("service deploy shop shop/service.yaml");
    assert.equal((await world.khutulun(["service", "delete", "shop", "--confirm"])).code, 1);
    await world.sleep(10_000);
    assert(world.scriptRuns().length > 2);
    const why = (await world.khutulun(["why", "shop"])).stdout.replaceAll(/\s+/g, " ");
    assert.match(why, /^shop is deleting.*A relationship script has failed on host "h2"/);
    const [, record] = /touch '(\S+)'/.exec(why)!;
    writeText(world.cluster.of("h2").host.machine.disk, record, "");
    await world.sleep(60_000);
    assert.match((await cluster.run("event list")).stdout, /Deleted service "shop"/);
  });
});
