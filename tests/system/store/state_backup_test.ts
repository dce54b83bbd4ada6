/** Tests `cluster backup` and `cluster restore` with real agents and the real tar. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

const template = `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  node_templates:
    web:
      type: Process
      properties:
        command: [sleep, "1000"]
        secrets: {PASSWORD_FILE: password}
  policies:
  - where: {type: Placement, targets: [web], properties: {hosts: [beta]}}
`;

async function failure(agent: RealAgent, ...args: string[]): Promise<string> {
  const { code, stderr } = await agent.run(args);
  assert.notEqual(code, 0, args.join(" "));
  return stderr;
}

Deno.test("a restored state regains the host, the service and the secret that were added after the backup", async () => {
  await RealCluster.with(["alpha"], async (cluster) => {
    const alpha = cluster.of("alpha");
    const token = await cluster.token();
    const { path } = await alpha.ask("cluster", "backup", "create", alpha.directory);
    await cluster.join("beta", token);
    const beta = cluster.of("beta");
    await cluster.untilAllAlive();
    await alpha.must("secret", "set", "password", "--file", await alpha.write("value", "hidden"));
    await alpha.must("service", "deploy", "shop", await alpha.write("shop/service.yaml", template));
    const pids = beta.workloads().map(({ pid }) => pid);
    assert.equal(pids.length, 1);
    assert.match(await failure(alpha, "cluster", "restore", path), /STATE_EXISTS/);

    await Deno.rename(cluster.state, `${cluster.state}.lost`);
    const garbage = await alpha.write("garbage.tar", "not an archive");
    assert.match(await failure(alpha, "cluster", "restore", garbage), /tar ended with exit code 2/);
    // tar itself accepts an archive that ends after its first entry.
    const cut = `${alpha.directory}/cut.tar`;
    await new Deno.Command("sh", { args: ["-c", 'zcat "$0" | head -c 512 > "$1"', path, cut] })
      .output();
    assert.match(await failure(alpha, "cluster", "restore", cut), /The file is truncated/);
    // An interrupted restore has left its staging directory and a part of the state.
    for (const name of [".restore", "hosts/stale"]) {
      await Deno.mkdir(`${cluster.state}/${name}`, { recursive: true });
    }
    assert.match(await alpha.must("cluster", "restore", path), /^Restored the state of cluster/);

    assert.equal((await Deno.stat(cluster.state)).mode & 0o777, 0o700);

    await eventually(async () => {
      const { stdout } = await alpha.run(["event", "list"]);
      return stdout.includes('Host "beta" uses the restored state, and added its changes to shop');
    });
    await eventually(async () => /shop +ready/.test((await alpha.run(["service", "list"])).stdout));
    await cluster.untilAllAlive();
    assert.equal(await beta.must("secret", "show", "password", "--reveal"), "hidden");
    assert.match(await alpha.must("service", "plan", "shop"), /^No changes/);
    assert.deepEqual(beta.workloads().map(({ pid }) => pid), pids);
    assert.deepEqual(await alpha.ask("cluster", "token", "list"), []);

    await RealAgent.withRunning(async (other) => {
      const refused = await failure(
        other,
        "cluster",
        "restore",
        path,
        "--state",
        `${other.directory}/new`,
      );
      assert.match(refused, /STATE_OTHER_CLUSTER/);
      assert.deepEqual([...Deno.readDirSync(`${other.directory}/new`)], []);
    });
  });
});

Deno.test("scheduled state backups keep only the newest files, and cluster status reports a failed backup", async () => {
  await RealAgent.withRunning(async (agent) => {
    const to = `${agent.directory}/my backups`;
    const schedule = (...args: string[]) => ["cluster", "backup", "schedule", ...args];
    assert.match(await failure(agent, ...schedule(to)), /has no such directory/);
    assert.match(await failure(agent, ...schedule(`${agent.directory}/state`)), /lost together/);
    await Deno.mkdir(to);
    assert.match(await failure(agent, ...schedule(to, "--at", "often")), /not a calendar/);
    assert.deepEqual(await agent.ask("cluster", "backup", "list"), []);

    await agent.write("my backups/notes.tar", "not a backup");
    const output = await agent.must(...schedule(to, "--at", "*:*:0/2", "--keep", "2"));
    const first = /"(.*\.tar\.gz)"/.exec(output)![1];
    const files = () => [...Deno.readDirSync(to)].map(({ name }) => `${to}/${name}`);
    await eventually(() => !files().includes(first) && files().length === 3);
    assert.ok(files().includes(`${to}/notes.tar`));

    await Deno.rename(to, `${to}.away`);
    const causes = async () => (await agent.run(["cluster", "status"])).stdout;
    await eventually(async () => /backup of the cluster's state has failed/.test(await causes()));
    const [{ host, why }] = await agent.ask("cluster", "backup", "list");
    assert.ok(why);
    assert.match((await agent.run(["doctor"])).stdout, /state backups +warning/);
    assert.match(
      await failure(agent, "cluster", "backup", "unschedule", "typo"),
      /has no schedule/,
    );
    await agent.must("cluster", "backup", "unschedule", host);
    assert.doesNotMatch(await causes(), /has failed/);
  });
});

Deno.test("a schedule's backup fails while its disk is unmounted, even if fstab does not list the disk", async () => {
  await RealAgent.withRunning(async (agent) => {
    const to = `${agent.directory}/backups`;
    const run = (command, ...args) =>
      assert.ok(new Deno.Command(command, { args }).outputSync().success, command);
    await Deno.mkdir(to);
    await agent.must("cluster", "backup", "schedule", to, "--at", "yearly");
    run("mount", "-t", "tmpfs", "backups", to);
    try {
      await agent.must("cluster", "backup", "create", to);
    } finally {
      run("umount", to);
    }
    assert.match(await failure(agent, "cluster", "backup", "create", to), /no longer mounted/);
    assert.equal([...Deno.readDirSync(to)].length, 1);
    await agent.must("cluster", "backup", "schedule", to, "--at", "yearly");
  });
});
