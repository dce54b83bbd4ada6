/** A change states which data a program would no longer find at its path. */
import { deepEqual, doesNotMatch, match } from "node:assert/strict";
import {
  entriesOf,
  eventMessages,
  impactOf,
  refusalOf,
  webDeploy,
  withImpactHost,
} from "../support/cli/impact_host.ts";

const volumes = { volumes: { store: {}, other: {} } };
const mounting = (cli, mounts, more = {}) =>
  webDeploy(cli, "app", { volumes: mounts, ...more }, volumes).replace(" --no-wait", "");
const dataImpactOf = async (cli, command) =>
  (await impactOf(cli, command)).filter((line) => !line.includes("only instance"));

Deno.test("a changed mount path needs confirmation, unless the program's settings follow it", () =>
  withImpactHost(async (cli) => {
    const at = (path) => ({ environment: { DATA: `${path}/db` } });
    await cli.succeed(mounting(cli, ["store:/data"], at("/data")));
    for (
      const [mounts, settings] of [[["store:/dta"], "/data"], [["store:/data/db"], "/data"], [[
        "store:/dta",
      ], "/x"]]
    ) {
      await refusalOf(cli, mounting(cli, mounts, at(settings)), "PLAN_DATA_EMPTY");
    }
    deepEqual((await entriesOf(cli, mounting(cli, ["store:/dta"], at("/data"))))[0], {
      ...{ level: "harm", kind: "data", code: "PLAN_DATA_EMPTY", instances: ["web-0"] },
      ...{ path: "/data", message: 'web-0 would start without the data in store-0 at "/data"' },
    });
    deepEqual(await dataImpactOf(cli, mounting(cli, ["store:/data/"], at("/data"))), []);
    deepEqual(
      await dataImpactOf(cli, mounting(cli, ["store:/data", "other:/data/db"], at("/data"))),
      [
        'warning: The new mount at "/data/db" in web-0 hides any files that store-0 has there',
      ],
    );
    await cli.succeed(mounting(cli, ["store:/new"], at("/new")));
    await cli.succeed("service rollback app");
  }));

Deno.test("a changed subpath needs confirmation, unless the files keep their paths", () =>
  withImpactHost(async (cli) => {
    const part = (target, subpath) =>
      mounting(cli, [{ type: "volume", source: "store", target, volume: { subpath } }]);
    await cli.succeed(mounting(cli, ["store:/data"]));
    match(await refusalOf(cli, part("/data", "up"), "PLAN_DATA_EMPTY"), /its folder "up"/);
    await cli.succeed(`${part("/data/up", "up")} --confirm`);
    await refusalOf(cli, part("/data/up", "down"), "PLAN_DATA_EMPTY");
    await refusalOf(cli, mounting(cli, ["store:/data/up"]), "PLAN_DATA_EMPTY");
    deepEqual(await dataImpactOf(cli, part("/data/up", "./up/")), []);
    deepEqual(await dataImpactOf(cli, mounting(cli, ["store:/data"])), []);
  }));

Deno.test("the data of a scaled-down replica, and of a renamed container, keeps its path too", () =>
  withImpactHost(async (cli) => {
    await cli.succeed(mounting(cli, ["/srv/app:/data"]));
    const renamed = (mount) => {
      const command = mounting(cli, [mount]);
      cli.files["projects/app/compose.yaml"] = cli.files["projects/app/compose.yaml"].replace(
        '"web":',
        '"api":',
      );
      return command;
    };
    match(await refusalOf(cli, renamed("/srv/app:/dta"), "PLAN_DATA_EMPTY"), /api-0 of "app"/);
    await cli.succeed(renamed("/srv/app:/data"));

    await cli.succeed("service delete app --volumes");
    await cli.succeed(mounting(cli, ["store:/data"]));
    await cli.succeed("service scale app web=0");
    await refusalOf(cli, mounting(cli, ["store:/dta"]), "PLAN_DATA_EMPTY");
    await cli.succeed(mounting(cli, ["store:/data"]));
  }));

Deno.test("a database that moves to an account is reported as removed", () =>
  withImpactHost(async (cli) => {
    const project = (db, web) => {
      const image = "example.org/web:1";
      const services = {
        ...db && { db: { image, volumes: ["db:/data"] } },
        web: { image, ...web },
      };
      cli.files["compose.yaml"] = JSON.stringify({ services, volumes: { db: {} } });
      return "service deploy crm compose.yaml";
    };
    await cli.succeed(project(true, {}));
    const { stderr } = await cli.succeed(
      project(false, { "x-khutulun": { connect: { URL: "db/shop" } } }),
    );
    match(
      stderr,
      /^Warning: db-0 is removed, and no program uses the data in db\S+ \(".*"\) any more$/m,
    );
    doesNotMatch(stderr, /would start/);
  }));

Deno.test("the end of scheduled backups is a warning", () =>
  withImpactHost(async (cli) => {
    const backup = { "x-khutulun": { backup: { to: "/mnt/backup", schedule: "daily" } } };
    await cli.succeed(mounting(cli, ["store:/data"], backup));
    deepEqual(await dataImpactOf(cli, mounting(cli, ["store:/data"])), [
      'warning: The scheduled backups of "store" end',
    ]);
    deepEqual(await impactOf(cli, "service scale app web=0"), [
      "warning: web has no replica any more",
      'warning: The scheduled backups of "store" end',
    ]);
    backup["x-khutulun"].backup.to = "/var/backups";
    deepEqual(await dataImpactOf(cli, mounting(cli, ["store:/data"], backup)), [
      'warning: The scheduled backups of "store" no longer go to the same destination',
    ]);
    for (const schedule of ["daily", "by-hand"]) {
      const policy = { "x-khutulun": { backup: { to: "/mnt/backup", schedule } } };
      await cli.succeed(mounting(cli, ["store:/data"], policy));
      match(
        (await impactOf(cli, mounting(cli, ["other:/data"], policy))).join("\n"),
        /The existing backups of "store" keep that name, and cannot be restored to "other"/,
      );
    }
  }));

Deno.test("an automatic rollback is not blocked by a harm, and leaves an event", () =>
  withImpactHost(async (cli) => {
    await cli.succeed(mounting(cli, ["store:/data"]));
    const broken = mounting(cli, ["store:/dta"], { image: "example.org/broken:1" });
    await refusalOf(cli, `${broken} --confirm`, "AGENT_ROLLED_BACK");
    deepEqual(await eventMessages(cli, "impact"), [
      'Impact of generation 2: web-0 would start without the data in store-0 at "/data"',
      'Impact of generation 3: web-0 would start without the data in store-0 at "/dta"',
    ]);
  }));

Deno.test("a rename keeps the named volume of a scaled-down container, and each lost path has an entry", () =>
  withImpactHost(async (cli) => {
    const deploy = (mounts) => {
      const services = Object.fromEntries(
        Object.entries(mounts).map((
          [name, mount],
        ) => [name, { image: "example.org/web:1", volumes: [mount] }]),
      );
      cli.files["compose.yaml"] = JSON.stringify({ services, ...volumes });
      return "service deploy app compose.yaml";
    };
    await cli.succeed(deploy({ web: "store:/a" }));
    await cli.succeed("service scale app web=0");
    await cli.succeed(deploy({ api: "store:/a", worker: "store:/b" }));
    const entries = await entriesOf(cli, deploy({ api: "other:/a", worker: "other:/b" }));
    deepEqual(
      entries.filter(({ kind }) => kind === "data").map(({ instances, path }) => [instances, path]),
      [
        [["api-0"], "/a"],
        [["worker-0"], "/b"],
      ],
    );
  }));

Deno.test("a rollback that returns a renamed program to its earlier data needs confirmation", () =>
  withImpactHost(async (cli) => {
    const deploy = (name) => {
      cli.files["app.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  node_templates:
    files: { type: Directory }
    ${name}:
      type: Container
      properties: { image: "example.org/web:1" }
      requirements: [{ directory: files }]
`;
      return "service deploy app app.yaml --confirm";
    };
    for (const name of ["api", "worker"]) await cli.succeed(deploy(name));
    match(await refusalOf(cli, "service rollback app", "PLAN_DATA_EMPTY"), /api-0 of "app"/);
  }));

Deno.test("the impact of a deletion says whether the data is deleted", () =>
  withImpactHost(async (cli) => {
    await cli.succeed(mounting(cli, ["store:/data"]));
    const fateOf = async (options) => (await impactOf(cli, `service delete app${options}`)).join();
    // A named volume survives --purge.
    for (const options of ["", " --purge"]) {
      match(await fateOf(options), /no program uses the data in store-0/);
    }
    match(
      await fateOf(" --volumes"),
      /^warning: web-0 is removed, and the data in store-0 .* is deleted$/,
    );
  }));

Deno.test("data that becomes scratch is a warning, once", () =>
  withImpactHost(async (cli) => {
    const deploy = (content, image) => {
      cli.files["app.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  node_templates:
    files: { type: Directory, properties: { content: ${content} } }
    web: { type: Container, properties: { image: "example.org/${image}" }, requirements: [{ directory: files }] }
`;
      return cli.succeed("service deploy app app.yaml");
    };
    await deploy("data", "web:1");
    match(
      (await deploy("scratch", "web:1")).stderr,
      /^Warning: The data of "files" becomes scratch/m,
    );
    doesNotMatch((await deploy("scratch", "web:2")).stderr, /becomes scratch/);
  }));

Deno.test("a container without replicas keeps its path to a volume that another container uses", () =>
  withImpactHost(async (cli) => {
    const deploy = (mounts) => {
      const services = Object.fromEntries(
        Object.entries(mounts).map((
          [name, mount],
        ) => [name, { image: `example.org/${name}:1`, volumes: mount }]),
      );
      cli.files["compose.yaml"] = JSON.stringify({ services, ...volumes });
      return "service deploy app compose.yaml";
    };
    const harmsOf = async (mounts) =>
      (await entriesOf(cli, deploy(mounts))).filter(({ level }) => level === "harm")
        .map(({ message }) => message);
    const [api, web] = [["store:/a"], ["store:/b"]];
    await cli.succeed(deploy({ api, web }));
    const lost = ['web would start without the data in store-0 at "/b"'];
    for (const node of ["web", "api"]) {
      await cli.succeed(`service scale app ${node}=0`);
      for (const mounts of [[], ["store:/c"], ["other:/b"]]) {
        deepEqual(await harmsOf({ api, web: mounts }), lost);
      }
      deepEqual(await harmsOf({ api, web: [...web, "other:/c"] }), []);
      deepEqual(await harmsOf({ api }), []);
      deepEqual(await harmsOf({ web }), []);
    }
  }));

Deno.test("a change that removes the last replica of a container must keep the path to its data", () =>
  withImpactHost(async (cli) => {
    const deploy = (mount) => {
      const web = { image: "example.org/web:1", volumes: [mount] };
      cli.files["compose.yaml"] = JSON.stringify({ services: { web }, ...volumes });
      return cli.succeed("service deploy app compose.yaml --confirm");
    };
    const harmsOf = async (command) =>
      (await entriesOf(cli, command)).filter(({ level }) => level === "harm")
        .map(({ message }) => message);
    await deploy("store:/a");
    await cli.succeed("service scale app web=0");
    await cli.succeed("service scale app web=1");
    const rollback = "service rollback app --to 2";
    deepEqual(await harmsOf(rollback), []);
    for (const [volume, path] of [["store", "/b"], ["other", "/a"]]) {
      await deploy(`${volume}:${path}`);
      deepEqual(await harmsOf(rollback), [
        `web would start without the data in ${volume}-0 at "${path}"`,
      ]);
    }
  }));

Deno.test("a rename of several containers names the heir of each directory", () =>
  withImpactHost(async (cli) => {
    const container = (name, image) => `
    ${name}-files: { type: Directory }
    ${name}:
      type: Container
      properties: { image: "example.org/${image}:1" }
      requirements: [{ directory: { node: ${name}-files, relationship: { properties: { inside: /data } } } }]`;
    const deploy = (first, second, secondImage) => {
      cli.files["app.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  node_templates:${container(first, "web")}${container(second, secondImage)}
  policies:
    - two: { type: Redundancy, targets: [${second}], properties: { min: 2 } }
`;
      return "service deploy app app.yaml";
    };
    const heirsOf = async (command) =>
      (await entriesOf(cli, command)).filter(({ level }) => level === "harm")
        .map(({ instances }) => instances.join(" "));
    await cli.succeed(deploy("a", "b", "db"));
    deepEqual(await heirsOf(deploy("c", "d", "db")), ["c-0", "d-0", "d-1"]);
    await cli.succeed(deploy("a", "b", "web"));
    deepEqual(await heirsOf(deploy("c", "d", "web")), ["c-0 d-0", "c-0 d-0", "d-1"]);
  }));

Deno.test("a scale-up from zero returns to the current volume, despite the kept data of an earlier one", () =>
  withImpactHost(async (cli) => {
    for (const volume of ["store", "other"]) {
      await cli.succeed(`${mounting(cli, [`${volume}:/data`])} --confirm`);
      const rows = new TextEncoder().encode("rows");
      cli.host.machine.disk.writeNew(`/own/data/khutulun.app.${volume}-0/rows`, rows, 0o644);
    }
    await cli.succeed("service scale app web=0");
    deepEqual(await entriesOf(cli, "service scale app web=1"), []);
  }));
