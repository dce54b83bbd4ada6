/** Tests the commands and messages after the reinstallation of a host with the data of a compose project. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { missingDataWarnings } from "../../core/agent/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import type { ContainerCluster } from "../support/simulation/container_cluster.ts";
import { reinstall } from "../support/simulation/host_disks.ts";

const onCharlie = "deploy: { placement: { constraints: [node.hostname == charlie] } }";
const container = `image: "example.org/db:1", network_mode: none, ${onCharlie}`;

const project = `services:
  db: { ${container}, restart: always, volumes: ["data:/store"] }
  files: { ${container}, restart: always, volumes: ["./uploads:/store"] }
  migrate: { ${container}, volumes: ["reports:/store"], x-khutulun: { schedule: minutely } }
volumes: { data: {}, reports: {} }
`;

/** Deploys the project, and writes a file to each of its directories. Returns their names. */
async function deployWithData(cli: ComposeHost, { cluster }: ContainerCluster): Promise<string[]> {
  cli.files["shop/compose.yaml"] = project;
  await cli.succeed("service deploy shop shop");
  const all = await cli.call((client) => client.call("data", { query: {} }));
  const { disk } = cluster.of("charlie").host.machine;
  for (const { path } of all) disk.writeNew(`${path}/row`, new Uint8Array(1), 0o600);
  disk.syncAll();
  equal(all.length, 3);
  return all.map(({ directory }) => directory);
}

/** Reinstalls `charlie`, and starts its agent. Returns the warnings of `join`. */
async function rejoin(hosts: ContainerCluster): Promise<string[]> {
  const { cluster } = hosts;
  const { host } = cluster.of("charlie");
  await reinstall(cluster, "charlie");
  const warnings = await cluster.clock.run(missingDataWarnings(host.ports().ports, host.options));
  await cluster.boot("charlie");
  await hosts.pass(30_000);
  return warnings.map(({ code, what, fix }) => `${code} ${what} ${fix}`);
}

Deno.test("no container or job of a reinstalled host starts until the commands of join have run", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    const directories = await deployWithData(cli, hosts);
    const { machine } = hosts.cluster.of("charlie").host;
    await hosts.cluster.powerOff("charlie");
    const started = machine.started.length;
    const warnings = await rejoin(hosts);
    await hosts.pass(90_000);
    deepEqual(machine.started.slice(started).map(({ unit }) => unit), []);
    match((await cli.run("why shop")).stdout, /is missing[^]*data restore shop \S+ --from BACKUP/);
    equal((await cli.succeed("data list")).stdout.match(/missing; was used/g)?.length, 3);

    equal(warnings.length, directories.length);
    for (const each of warnings) {
      match(each, /^AGENT_DATA_MISSING The data of \S+ of "shop" is missing/);
      await cli.succeed(`${/khutulun (.* --empty --confirm)/.exec(each)![1]} --no-wait`);
    }
    await hosts.pass(90_000);
    match((await cli.succeed("why shop")).stdout, /all instances are ready/);
    equal(new Set(machine.started.slice(started).map(({ unit }) => unit)).size, 3);
  });
});

Deno.test("a deploy waits for kept data that a reinstalled host has lost, unless the data is purged", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    await deployWithData(cli, hosts);
    await cli.succeed("service delete shop");
    const warnings = await rejoin(hosts);
    equal(warnings.length, 3);
    await hosts.cluster.powerOff("charlie");
    await hosts.cluster.boot("charlie");
    await hosts.pass(15_000);
    equal((await cli.succeed("data list")).stdout.match(/missing; was kept/g)?.length, 3);

    for (const each of warnings.filter((each) => !each.includes("data of data-0"))) {
      await cli.succeed(/khutulun (.*)/.exec(each)![1]);
    }
    const { stderr } = await cli.run("service deploy shop shop");
    match(stderr, /The data of data-0 is missing/);
    await hosts.pass(15_000);
    equal((await cli.succeed("data list")).stdout.match(/missing/g)?.length, 1);
    await cli.succeed("data restore shop data-0 --empty --confirm");
    doesNotMatch((await cli.succeed("data list")).stdout, /missing/);
  });
});
