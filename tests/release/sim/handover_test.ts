/** A renamed node hands its sites, ports and clients over to its successor. */
import { deepEqual, equal, match } from "node:assert/strict";
import { formatPlan } from "../../../core/cli/render/plan.ts";
import {
  ScriptedCluster,
  scriptsFor,
  templateOf,
} from "../../support/simulation/scripted_cluster.ts";
import { routesOn, siteFrontTemplate } from "../../support/simulation/site_cluster.ts";
import { refOf } from "../../support/simulation/web_cluster.ts";

const site = "shop.example.org";

interface Options {
  readonly hosts?: string;
  readonly replicas?: number;
  readonly portNode?: string;
  readonly port?: string;
  /** The version "crash" is healthy, but exits soon. The version "bad" is never healthy. */
  readonly version?: string;
  readonly more?: string;
  readonly requirement?: string;
  readonly nodes?: readonly string[];
}

/** A web server with a site, behind a proxy on host "alpha". */
function shopTemplate(name: string, options: Options = {}): string {
  const { hosts = "bravo", replicas = 1, portNode = "http", port = "", version = "old" } = options;
  const environment =
    `PASSWORD: ${version}, PORT: { $text: [{ $get_attribute: [${portNode}, port] }] }`;
  return templateOf(
    [
      `${portNode}: { type: Port, properties: { sites: [${site}], ${port} } }`,
      `${name}: { type: Process, properties: { command: [web], environment: { ${environment} } },
      requirements: [{ port: ${portNode} }, ${options.requirement ?? ""}], ${options.more ?? ""} }`,
      `proxy: { type: Process, properties: { command: [client], reload_signal: HUP },
      artifacts: { backends: { type: RenderedFile, file: backends.j2 } },
      requirements: [{ connection: { node: ${name}, relationship: Connections } }] }`,
      ...options.nodes ?? [],
    ],
    { [name]: hosts, proxy: "alpha" },
    [
      `copies: { type: Redundancy, targets: [${name}], properties: { min: 1, max: ${replicas} } }`,
      `well: { type: HealthCheck, targets: [${name}], properties: { path: /, interval: 1 s, start: 20 s } }`,
    ],
  ).replace("khutulun:1.0", "khutulun:1.1");
}

/** Deploys a front and the template. `lost` returns the moments at which the front or the proxy had a wrong backend. */
function withShop(
  template: string,
  work: (cluster: ScriptedCluster, lost: () => string[]) => Promise<void>,
): Promise<void> {
  return ScriptedCluster.with(3, async (cluster) => {
    const { web } = cluster;
    web.passwords = ["old", "crash"];
    await cluster.deploy(siteFrontTemplate("alpha"), "front");
    await cluster.deploy(template);
    await web.cluster.clock.advance(10_000);
    const proxied = (): string[] => {
      const files = Object.entries(web.cluster.of("alpha").host.files());
      const [, text = "{}"] = files.find(([path]) => path.endsWith("shop.proxy-0/backends")) ?? [];
      return Object.values<string[]>(JSON.parse(text)).flat();
    };
    const lists = [() => routesOn(web)?.[site] ?? [], proxied].map((it) => web.watchRequests(it));
    web.startMs = 1_000;
    await work(cluster, () => lists.flat());
  });
}

function pidsOf({ web }: ScriptedCluster): string[] {
  return [...web.servers()].map(([endpoint, { pid }]) => `${endpoint} ${pid}`).sort();
}

const renames: Record<string, readonly [Options, Options, string[]]> = {
  "keeps its port node": [{}, {}, ["app-0 on bravo"]],
  "renames its port too": [{}, { portNode: "www" }, ["app-0 on bravo"]],
  "moves to another host": [{}, { hosts: "charlie" }, ["app-0 on charlie"]],
  "moves with a fixed port": [{ port: "port: 8080" }, { port: "port: 8080", hosts: "charlie" }, [
    "app-0 on charlie",
  ]],
  "gains replicas": [
    { hosts: "alpha", replicas: 2 },
    { hosts: "alpha", replicas: 3 },
    [0, 1, 2].map((at) => `app-${at} on alpha`),
  ],
};

for (const [how, [before, after, expected]] of Object.entries(renames)) {
  Deno.test(`a renamed process that ${how} loses no request`, async () => {
    await withShop(shopTemplate("web", before), async (cluster, lost) => {
      const { problems, progress } = await cluster.deploy(shopTemplate("app", after));
      deepEqual(cluster.running(), [...expected, "proxy-0 on alpha"]);
      deepEqual([problems, progress.filter(({ phase }) => phase === "failed")], [[], []]);
      await cluster.deploy(shopTemplate("web", before));
      deepEqual(lost(), []);
    });
  });

  for (const version of how === "keeps its port node" ? ["bad", "crash"] : ["crash"]) {
    Deno.test(`if a renamed process that ${how} fails (${version}), the old process serves through the rollback`, async () => {
      await withShop(shopTemplate("web", before), async (cluster, lost) => {
        const { web } = cluster;
        const pids = pidsOf(cluster);
        const { generation } = await cluster.request(shopTemplate("app", { ...after, version }));
        equal((await web.follow("shop", generation)).at(-1)?.problem?.code, "AGENT_ROLLED_BACK");
        await web.cluster.clock.advance(30_000);
        const [, { phase }] = await web.run(web.handlers.services.list());
        deepEqual([phase, pidsOf(cluster), lost()], ["ready", pids, []]);
      });
    });
  }
}

Deno.test("the plan starts a successor before it stops the removed node", async () => {
  await withShop(shopTemplate("web"), async (cluster) => {
    const { plan } = await cluster.request(shopTemplate("app"));
    const steps = plan!.hosts.find(({ host }) => host === "bravo")!.steps;
    deepEqual(steps.filter(({ gate }) => gate).map(({ item }) => item), ["app-0", "web-0"]);
    match(plan!.service.changes.find(({ id }) => id === "web-0")!.reasons.join(), /until "app"/);
  });
});

Deno.test("a renamed dependency runs until its renamed client has stopped", async () => {
  const withBackend = (name: string): Options => ({
    requirement: `{ dependency: ${name} }`,
    nodes: [`${name}: { type: Process, properties: { command: [client] } }`],
  });
  await withShop(shopTemplate("web", withBackend("cache")), async (cluster, lost) => {
    const { clock } = cluster.web.cluster;
    await cluster.request(shopTemplate("app", withBackend("store")));
    for (let ms = 0; ms < 30_000; ms += 100) {
      const running = cluster.running().join();
      equal(running.includes("web-0") && !running.includes("cache-0"), false);
      await clock.advance(100);
    }
    deepEqual([cluster.running().map((each) => each.split(" ")[0]), lost()], [[
      "app-0",
      "proxy-0",
      "store-0",
    ], []]);
  });
});

Deno.test("a deletion does not wait for a successor", async () => {
  await withShop(shopTemplate("web"), async (cluster) => {
    const { web } = cluster;
    await cluster.request(shopTemplate("app", { version: "bad" }));
    await web.cluster.clock.advance(5_000);
    const { generation } = await web.run(web.handlers.services.delete(refOf("shop"), {}));
    equal((await web.follow("shop", generation)).at(-1)?.kind, "settled");
    deepEqual(cluster.running(), []);
  });
});

const obstacles: Record<string, readonly [Options, RegExp]> = {
  "a fixed port": [{ port: "port: 8080" }, /"app-0" takes over its port 8080/],
  "teardown scripts": [
    { more: scriptsFor("standard", "configure", "delete") },
    /teardown scripts/,
  ],
};

for (const [what, [options, reason]] of Object.entries(obstacles)) {
  Deno.test(`a renamed process with ${what} stops first, with a warning and without a failure`, async () => {
    await withShop(shopTemplate("web", options), async (cluster) => {
      const { problems, progress } = await cluster.deploy(shopTemplate("app", options));
      deepEqual(problems.map(({ code }) => code), ["PLAN_STOP_FIRST"]);
      match(problems[0].why!, reason);
      deepEqual(progress.filter(({ phase }) => phase === "failed"), []);
      deepEqual(cluster.running(), ["app-0 on bravo", "proxy-0 on alpha"]);
    });
  });
}

Deno.test("a renamed port node takes over its fixed number, and returns it in a rollback", async () => {
  const port = "port: 8080";
  await withShop(shopTemplate("web", { port }), async (cluster) => {
    const { web } = cluster;
    const holder = (): string | undefined =>
      Object.entries(web.cluster.shared.texts("/hosts"))
        .find(([path]) => path.endsWith("/claims/tcp/8080"))?.[1].match(/instance: (\S+)/)?.[1];
    await cluster.deploy(shopTemplate("app", { port, portNode: "www" }));
    deepEqual([cluster.running(), holder()], [["app-0 on bravo", "proxy-0 on alpha"], "www-0"]);
    const { generation } = await cluster.request(shopTemplate("web", { port, version: "crash" }));
    equal((await web.follow("shop", generation)).at(-1)?.problem?.code, "AGENT_ROLLED_BACK");
    await web.cluster.clock.advance(30_000);
    deepEqual([cluster.running(), holder()], [["app-0 on bravo", "proxy-0 on alpha"], "www-0"]);
  });
});

Deno.test("a node with a teardown script gets no temporary replica, whose removal would undo the setup", async () => {
  const more = scriptsFor("standard", "configure", "delete");
  await withShop(shopTemplate("web", { more }), async (cluster) => {
    cluster.web.passwords.push("new");
    const { problems } = await cluster.deploy(shopTemplate("web", { more, version: "new" }));
    deepEqual(cluster.scripts.filter((each) => each.includes("delete")), []);
    deepEqual(problems.map(({ code }) => code), ["PLAN_STOP_FIRST"]);
    match(problems[0].fix!, /order: start-first/);
  });
});

for (const host of ["bravo", "charlie"]) {
  Deno.test(`a renamed process serves its site while its client's grant moves to ${host}`, async () => {
    const scripts = scriptsFor("configure", "add_source", "remove_source");
    const granted = (name: string, hosts: string): string =>
      shopTemplate(name, {
        hosts,
        nodes: [`user: { type: Process, properties: { command: [client] },
      requirements: [{ connection: { node: ${name}, relationship: { type: Connection, ${scripts} } } }] }`],
      });
    await withShop(granted("web", "bravo"), async (cluster, lost) => {
      const count = cluster.scripts.length;
      const { problems } = await cluster.deploy(granted("app", host));
      deepEqual([problems, lost()], [[], []]);
      // If the new replica is on another host, the old replica keeps the grant until it stops.
      const operations = host === "bravo"
        ? ["remove_source", "add_source"]
        : ["add_source", "remove_source"];
      deepEqual(
        cluster.scripts.slice(count),
        operations.flatMap((it) => [`begin ${it} user-0`, `end ${it} user-0`]),
      );
    });
  });
}

Deno.test("the plan names the clients that cannot reach a replica while it restarts", async () => {
  const client = (name: string, requirement: string, artifacts = ""): string =>
    `${name}: { type: Process, properties: { command: [client] }, requirements: [{ ${requirement} }], ${artifacts} }`;
  const all = "connection: { node: web, relationship: Connections }";
  const nodes = [
    client("direct", "connection: web"),
    client("watcher", "watch: web"),
    client("follower", "dependency: web"),
    client("static", all, "artifacts: { backends: { type: RenderedFile, file: backends.j2 } }"),
  ];
  await withShop(shopTemplate("web", { nodes }), async (cluster) => {
    const { plan } = await cluster.request(shopTemplate("web", { nodes, version: "crash" }));
    const interrupted = plan!.service.changes.flatMap(({ id, interrupts = [] }) =>
      interrupts.map(({ cause, client }) => `${client} ${id} ${cause}`)
    );
    deepEqual(interrupted, [
      "direct web-0 address",
      "static web-0 no-reload",
      "watcher web-0 address",
    ]);
    match(
      formatPlan(plan!, (_, text) => text),
      /static cannot reach web-0 while .* no reload_signal/,
    );
  });
});

Deno.test("the plan announces that replicas which list each other cannot reach a restarting peer", async () => {
  const template = (version: string): string =>
    shopTemplate("web", {
      ...{ version, replicas: 2, requirement: "{ watch: web }" },
      more: "artifacts: { backends: { type: RenderedFile, file: backends.j2 } }",
    }).replace("command: [web],", "command: [web], reload_signal: HUP,");
  await withShop(template("old"), async (cluster) => {
    const { plan } = await cluster.request(template("crash"));
    deepEqual(
      plan!.service.changes.find(({ id }) => id === "web-0")!.interrupts,
      [{ client: "web", cause: "address" }],
    );
  });
});

Deno.test("the plan announces that a watcher gets the address of a successor before it is ready", async () => {
  const template = (name: string): string =>
    shopTemplate(name, { requirement: `{ watch: ${name} }` });
  await withShop(template("web"), async (cluster) => {
    const { plan } = await cluster.request(template("app"));
    deepEqual(
      plan!.service.changes.flatMap(({ id, interrupts }) => interrupts ? [[id, interrupts]] : []),
      [["app-0", [{ client: "app", cause: "watch" }]]],
    );
  });
});
