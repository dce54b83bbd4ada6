/** Tests that each service has its own data, and returns to that data after a deletion. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import type { DataView } from "../../core/agent/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import type { SimulatedHost } from "../support/simulation/simulated_host.ts";

function project(volume: string, host?: string): string {
  const placement = host
    ? `, deploy: { placement: { constraints: [node.hostname == ${host}] } }`
    : "";
  return `services:
  db: { image: "example.org/db:1", restart: always, network_mode: none, volumes: ["${volume}:/store"]${placement} }
${volume === "data" ? "volumes: { data: {} }" : ""}
`;
}

async function dataOf(cli: ComposeHost, service = "shop"): Promise<DataView[]> {
  return JSON.parse((await cli.succeed(`data list ${service} -o json`)).stdout);
}

const placesOf = async (cli: ComposeHost) =>
  (await dataOf(cli)).map(({ state, host }) => `${state} on ${host}`);

function writeRow({ machine: { disk } }: SimulatedHost, path: string): void {
  disk.makeDirectory(path, 0o755, true);
  disk.writeNew(`${path}/row`, new TextEncoder().encode("an order"), 0o600);
  disk.syncAll();
}

Deno.test("a redeploy returns to a kept volume, or needs confirmation to start without it", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    const { cluster } = hosts;
    const deploy = (host?: string, options = "") => {
      cli.files["shop/compose.yaml"] = project("data", host);
      return cli.run(`service deploy shop shop${options}`);
    };
    await deploy("charlie");
    const path = (await dataOf(cli))[0].path!;
    writeRow(cluster.of("charlie").host, path);
    match((await cli.succeed("service delete shop --purge")).stdout, /is kept: data-0 on charlie/);
    await cli.succeed("data purge shop --confirm");
    deepEqual(await placesOf(cli), ["kept on charlie"]);

    match((await deploy("bravo")).stderr, /PLAN_DATA_KEPT[^]*"charlie"/);
    await cluster.powerOff("charlie");
    await hosts.pass(30_000);
    match((await deploy()).stderr, /waits for host "charlie", which has its data/);
    await cluster.boot("charlie");
    await hosts.pass(15_000);
    equal((await deploy()).code, 0);
    deepEqual(await placesOf(cli), ["used on charlie"]);

    await cli.succeed("service delete shop");
    equal((await deploy("bravo", " --confirm")).code, 0);
    writeRow(cluster.of("bravo").host, path);
    await cli.succeed("service delete shop");
    equal((await deploy()).code, 0);
    deepEqual(await placesOf(cli), ["used on bravo", "kept on charlie"], "the newer data counts");

    await cli.succeed("data purge shop --volumes --confirm");
    ok(cluster.of("bravo").host.machine.disk.find(`${path}/row`), "data in use stays");
    await cli.succeed("service delete shop --volumes");
    await hosts.pass(2_000);
    deepEqual([
      await placesOf(cli),
      cluster.hosts.filter(({ host }) => host.machine.disk.find(path)),
    ], [[], []]);
  });
});

Deno.test("a deletion with --volumes also deletes the data on hosts that the service has left", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    const { cluster } = hosts;
    const fill = async (host: string, volume: string) => {
      cli.files["shop/compose.yaml"] = project(volume, host);
      await cli.succeed("service deploy shop shop --confirm");
      const { path } = (await dataOf(cli)).find(({ state }) => state === "used")!;
      writeRow(cluster.of(host).host, path!);
    };
    await fill("bravo", "data");
    await cli.succeed("service delete shop");
    await fill("charlie", "data");
    await cli.succeed("data restore shop data-0 --empty --confirm");
    writeRow(cluster.of("charlie").host, (await dataOf(cli))[0].path!);
    const before = ["aside on charlie", "kept on bravo", "used on charlie"];
    deepEqual((await placesOf(cli)).sort(), before);

    const { stderr } = await cli.succeed("service delete shop --volumes --dry-run");
    match(stderr, /AGENT_DATA_PURGED[^]*"charlie"[^]*"bravo"/);
    deepEqual((await placesOf(cli)).sort(), before);

    await cluster.powerOff("bravo");
    await hosts.pass(30_000);
    const deleted = await cli.succeed("service delete shop --volumes");
    match(deleted.stderr, /host "bravo"[^]*data purge shop --volumes --confirm/);
    match(deleted.stderr, /AGENT_DATA_PURGED[^]*aside-\w+"\s+on\s+host\s+"charlie"/);
    doesNotMatch(deleted.stdout, /set aside/);
    await cluster.boot("bravo");
    await hosts.pass(15_000);
    deepEqual(await placesOf(cli), ["kept on bravo"]);

    await fill("charlie", "data");
    await cli.succeed("service delete shop --volumes");
    await hosts.pass(2_000);
    const rows = cluster.hosts.flatMap(({ host }) => Object.keys(host.files()));
    deepEqual([await placesOf(cli), rows.filter((path) => path.endsWith("/row"))], [[], []]);
  });
});

Deno.test("a volume that was empty when its service was deleted can still be purged", async () => {
  await ComposeHost.with(async (cli) => {
    const deploy = async () => {
      cli.files["shop/compose.yaml"] = project("data");
      await cli.succeed("service deploy shop shop");
      return (await dataOf(cli))[0].path!;
    };
    const path = await deploy();
    await cli.succeed("service delete shop");
    deepEqual(await placesOf(cli), [], "an empty directory is not listed as data");
    await cli.succeed("data purge shop --volumes --confirm");
    ok(!cli.host.machine.disk.find(path));

    await deploy();
    await cli.succeed("service delete shop");
    writeRow(cli.host, await deploy());
    await cli.succeed("service delete shop --volumes");
    deepEqual(cli.filesWith("an order"), []);
  });
});

Deno.test("a deploy returns to a volume that version 0.1.0 has left without a record", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    const { host } = hosts.cluster.of("charlie");
    await hosts.cluster.stopAgent("charlie", { isRestart: true });
    writeRow(host, `${host.options.paths.data}/khutulun.shop.data-0`);
    await hosts.cluster.startAgent("charlie");
    await hosts.pass(5_000);
    cli.files["shop/compose.yaml"] = project("data");
    await cli.succeed("service deploy shop shop");
    deepEqual(await placesOf(cli), ["used on charlie"]);
  });
});

Deno.test("generated paths include the namespace, existing paths stay, and a plan warns of a shared path", async () => {
  await ComposeHost.with(async (cli) => {
    const deploy = async (service: string, volume = "./data") => {
      cli.files["notes/compose.yaml"] = project(volume);
      doesNotMatch(
        (await cli.succeed(`service deploy ${service} notes`)).stderr,
        /PLAN_PATH_SHARED/,
      );
      return (await dataOf(cli, service)).map(({ path }) => path);
    };
    deepEqual(await deploy("staging/notes"), ["/srv/staging.notes/data"]);
    await cli.succeed("service delete staging/notes --volumes");
    deepEqual(await deploy("staging/notes"), ["/srv/staging.notes/data"]);

    // The template that version 0.1.0 has generated.
    await deploy("prod/notes", "/srv/notes/data");
    writeRow(cli.host, "/srv/notes/data");
    deepEqual(await deploy("prod/notes"), ["/srv/notes/data"]);
    const planNotes = async () => {
      const { stdout, stderr } = await cli.succeed("service plan notes notes");
      return stdout + stderr;
    };
    match(await planNotes(), /PLAN_PATH_SHARED[^]*a service of another namespace/);
    await cli.succeed("service delete prod/notes");
    match(await planNotes(), /PLAN_PATH_SHARED/);
    deepEqual(await deploy("prod/notes"), ["/srv/notes/data"]);
  });
});

Deno.test("a purge keeps the passwords until their data is gone, and never deletes an administrator's directory", async () => {
  await ComposeHost.with(async (cli) => {
    const secrets = async () =>
      (await cli.call((api) => api.call("secrets", { query: {} }))).length;
    const deploy = async (volume: string) => {
      cli.files["shop/compose.yaml"] = project(volume).replace(
        "restart:",
        'environment: { PASSWORD: "${PASSWORD}" }, $&',
      );
      await cli.succeed("service deploy shop shop -i PASSWORD=first-value");
      if (volume === "data") writeRow(cli.host, (await dataOf(cli))[0].path!);
    };
    await deploy("data");
    match((await cli.succeed("service delete shop --purge")).stderr, /PLAN_SECRET_KEPT/);
    equal(await secrets(), 1);
    await cli.succeed("data purge shop --volumes --confirm");
    await cli.host.clock.advance(2_000);
    deepEqual([await secrets(), cli.filesWith("an order")], [0, []]);

    await deploy("data");
    await cli.succeed("service delete shop --volumes");
    deepEqual([await secrets(), cli.filesWith("an order")], [0, []]);

    writeRow(cli.host, "/home/ann/db");
    await deploy("/home/ann/db");
    await cli.succeed("service delete shop --volumes");
    match((await cli.run("data purge shop --volumes --confirm")).stderr, /AGENT_DATA_KEPT/);
    deepEqual([await secrets(), cli.filesWith("an order")], [1, ["/home/ann/db/row"]]);
  });
});

Deno.test("a redeploy with a renamed volume needs confirmation, and giving up one volume keeps the others", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    const deploy = (volume: string, dbHost: string, webHost: string, options = "") => {
      const service = (name: string, host: string) =>
        `{ image: "example.org/a:1", network_mode: none, volumes: ["${name}:/a"], deploy: { placement: { constraints: [${
          host && `node.hostname == ${host}`
        }] } } }`;
      cli.files["shop/compose.yaml"] = `services:\n  db: ${service(volume, dbHost)}\n  web: ${
        service("files", webHost)
      }\nvolumes: { ${volume}: {}, files: {} }\n`;
      return cli.run(`service deploy shop shop${options}`);
    };
    await deploy("data", "charlie", "charlie");
    for (const { path } of await dataOf(cli)) writeRow(hosts.cluster.of("charlie").host, path!);
    await cli.succeed("service delete shop");
    match((await deploy("dta", "charlie", "")).stderr, /PLAN_DATA_KEPT[^]*shop\.data-0/);
    await deploy("data", "bravo", "", " --confirm");
    deepEqual(await placesOf(cli), ["used on bravo", "kept on charlie", "used on charlie"]);
  });
});

Deno.test("a redeploy needs confirmation if kept data stays unused beside a new, empty volume", async () => {
  await ComposeHost.with(async (cli) => {
    const deploy = (program: string, volume: string, options = "") => {
      cli.files["shop/compose.yaml"] = JSON.stringify({
        services: { [program]: { image: "example.org/a:1", volumes: [`${volume}:/a`] } },
        volumes: { [volume]: {} },
      });
      return cli.run(`service deploy shop shop${options}`);
    };
    await deploy("web", "files");
    writeRow(cli.host, (await dataOf(cli))[0].path!);
    await cli.succeed("service delete shop");
    match((await deploy("app", "store")).stderr, /PLAN_DATA_KEPT\n[^]*shop\.files-0/);
    equal((await deploy("app", "store", " --confirm")).code, 0);

    await cli.succeed("service delete shop");
    equal((await deploy("app", "store")).code, 0, "the empty volume is no longer new");
    writeRow(cli.host, (await dataOf(cli)).find(({ state }) => state === "used")!.path!);
    await cli.succeed("service delete shop");
    equal((await deploy("app", "store")).code, 0);
  });
});
