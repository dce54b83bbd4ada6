/** Gives each kind of cause to every view of a service's status, and finds the same verdict in all. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import type { ApiHandlers } from "../../core/agent/mod.ts";
import { PathFaults } from "../../core/agent/services/path/path_faults.ts";
import { isTraced, serviceCauseKinds } from "../../core/agent/services/status/service_cause.ts";
import type { ServicePhase } from "../../core/base/mod.ts";
import { type FakeCommand, mountReadOnly, type VirtualClock } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { clientDeploy, withAccountServer } from "../support/cli/account_host.ts";
import type { ComposeHost } from "../support/cli/compose_host.ts";
import { accountServer } from "../support/fixtures/account_server.ts";
import { idleGauges } from "../support/simulation/idle_gauges.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { scriptsFor, templateOf } from "../support/simulation/scripted_cluster.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import {
  deploySites,
  parseRef,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const ref = parseRef("shop");
/** Longer than the delays of the site monitor and of alerts. */
const settleMs = 150_000;

interface World {
  readonly handlers: ApiHandlers;
  readonly clock: VirtualClock;
}

type Scenario = (sendmail: FakeCommand, check: (world: World) => Promise<void>) => Promise<void>;

interface Case {
  readonly kind: typeof serviceCauseKinds[number];
  readonly phase: ServicePhase;
  /** Matches the cause's text in every view. */
  readonly text: RegExp;
  /** How a deploy's wait ends, if it does not succeed. The kind `phase` means that it keeps waiting. */
  readonly ends?: "failed" | "phase";
  readonly scenario: Scenario;
}

/** "shop" has the site example.org on the host "bravo", and the front runs on "alpha". */
function withSite(fault: (web: WebCluster) => unknown): Scenario {
  return async (sendmail, check) => {
    const web = await WebCluster.started(2, undefined, {}, { commands: { sendmail } });
    try {
      await deploySites(web, "front", siteFrontTemplate("alpha"));
      const template = siteTemplate(["example.org"], { hosts: ["bravo"] });
      await web.deploy("shop", template.replace(/.*HealthCheck.*/, ""));
      await fault(web);
      await check({ handlers: web.handlers, clock: web.cluster.clock });
    } finally {
      await web.cluster.close();
    }
  };
}

/** "shop" uses an account of the service "db". `crash` makes each program that starts afterwards exit. */
function withAccount(
  fault: (cli: ComposeHost, crash: () => void) => Promise<unknown>,
  gauges?: typeof idleGauges,
): Scenario {
  return (sendmail, check) => {
    let isCrashing = false;
    const test = async (cli: ComposeHost): Promise<void> => {
      await cli.succeed(clientDeploy(cli, "shop"));
      await fault(cli, () => isCrashing = true);
      await check({ handlers: cli.agent.handlers, clock: cli.host.clock });
    };
    return withAccountServer(test, () => isCrashing, { commands: { sendmail }, gauges });
  };
}

function afterCommand(command: string): Scenario {
  return withAccount((cli) => cli.succeed(command));
}

function afterServerEdit(before: string, after: string): Scenario {
  return withAccount((cli) => {
    cli.files["db.yaml"] = accountServer.replace(before, after);
    return cli.succeed("service deploy db db.yaml --confirm");
  });
}

async function reportPathFault(web: WebCluster, services: readonly string[]): Promise<void> {
  const { clock, random, stateFiles: files, stateLocks: locks } =
    web.cluster.of("bravo").host.ports().ports;
  const writer = { host: "bravo", boot: "test" };
  const store = await web.run(openStore({ clock, random, files, locks, root: "/state", writer }));
  const fault = {
    id: "forwarding",
    title: 'Host "bravo" forwards no packets',
    why: "net.ipv4.ip_forward is 0",
    services: services.map(parseRef),
  };
  await web.run(new PathFaults({ clock, host: "bravo", store }).report("test", [fault]));
}

const head = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:`;
const clientTemplate = `${head}
    db: { type: Elsewhere, properties: { service: db, node: main } }
    app: { type: Process, properties: { command: [web], user: root }, requirements: [{ connection: db }] }`;
const writerTemplate = `${head}
    data: { type: Directory, properties: { path: /srv/shop } }
    app: { type: Process, properties: { command: [web], user: root }, requirements: [{ directory: data }] }`;
const certificateTemplate = `${head}
    tls: { type: Certificate, properties: { names: [example.org], lifetime: 9 m } }
    app: { type: Container, properties: { image: example.org/web:1 }, requirements: [{ certificate: tls }] }`;
const jobTemplate = `${head}
    report: { type: Process, properties: { command: [web, broken], user: root, schedule: "03:00" } }`;

/** The script that grants access to the client fails on the server's host. */
const withFailingGrant: Scenario = (sendmail, check) =>
  IncludedPluginsHost.withCluster(async (cluster) => {
    const once: FakeCommand = () => ({ exit: 1, stderr: "no such role\n" });
    const commands = { once, flock: () => ({}), sendmail };
    const web = await WebCluster.started(2, undefined, {}, { cluster, commands });
    const process = "type: Process, properties: { command: [web] }";
    const relationship = `{ type: Dependency, ${scriptsFor("configure", "add_source")} }`;
    const template = templateOf([
      `db: { ${process} }`,
      `app: { ${process}, requirements: [{ dependency: { node: db, relationship: ${relationship} } }] }`,
    ], { app: "alpha", db: "bravo" });
    const upload = uploadOf({ "service.yaml": template, "script.sh": "false" });
    await web.run(web.handlers.services.deploy({ ref, template: { upload } }));
    await check({ handlers: web.handlers, clock: cluster.clock });
  }, () => ({}));

const cases: Readonly<Record<string, Case>> = {
  "a program that keeps exiting": {
    ...{ kind: "instances", phase: "failed", text: /exit code 1/, ends: "failed" },
    scenario: withAccount((cli, crash) => (crash(), cli.run("service restart shop web-0"))),
  },
  "a failing relationship script": {
    ...{ kind: "script", phase: "failed", text: /add_source/, ends: "failed" },
    scenario: withFailingGrant,
  },
  "a host that is down": {
    ...{ kind: "host", phase: "degraded", text: /(bravo"?|a host that) is down/ },
    scenario: withSite((web) => web.cluster.powerOff("bravo")),
  },
  "a failed run of a job": {
    ...{ kind: "job", phase: "degraded", text: /exit code 1/ },
    scenario: withAccount(async (cli) => {
      cli.files["job.yaml"] = jobTemplate;
      await cli.succeed("service deploy shop job.yaml --confirm");
      await cli.run("job run shop report");
    }),
  },
  "an update that was rolled back": {
    ...{ kind: "change", phase: "ready", text: /was rolled back/ },
    scenario: withAccount((cli) => cli.run(clientDeploy(cli, "shop", { image: "broken" }))),
  },
  "a unit that was stopped with systemctl": {
    ...{ kind: "exited", phase: "degraded", text: /web-0 no longer runs/ },
    scenario: withAccount(async (cli) => {
      const { files, host } = cli;
      files["compose.yaml"] = files["compose.yaml"].replace('"restart":"always"', '"ports":["80"]');
      await cli.succeed("service deploy shop compose.yaml");
      await host.clock.advance(settleMs);
      const argv = ["systemctl", "stop", "khutulun.shop.web-0.service"];
      await host.clock.run(host.ports().ports.processes.run({ argv, timeoutMs: 10_000 }));
    }),
  },
  "a withdrawn account": {
    ...{ kind: "connection", phase: "degraded", text: /no longer offers the account/ },
    scenario: afterServerEdit("shop: pw, ", ""),
  },
  "a server without replicas, whose address the client needs": {
    ...{ kind: "instances", phase: "degraded", text: /has no replica/, ends: "phase" },
    scenario: afterCommand("service scale db main=0 --confirm"),
  },
  "a server without replicas": {
    ...{ kind: "server", phase: "degraded", text: /has no replica/ },
    scenario: withAccount(async (cli) => {
      cli.files["client.yaml"] = clientTemplate;
      await cli.succeed("service deploy shop client.yaml --confirm");
      await cli.succeed("service scale db main=0 --confirm");
    }),
  },
  "a stopped server": {
    ...{ kind: "server", phase: "degraded", text: /is stopped/ },
    scenario: afterCommand("service stop db"),
  },
  "a server without a ready replica": {
    ...{ kind: "server", phase: "degraded", text: /has no ready replica/ },
    scenario: withAccount((cli, crash) => (crash(), cli.run("service restart db"))),
  },
  "a replaced password": {
    ...{ kind: "account", phase: "degraded", text: /has a new password/ },
    scenario: afterCommand("secret set pw --file second --restart"),
  },
  "a replaced URL": {
    ...{ kind: "account", phase: "degraded", text: /has a new URL/ },
    scenario: afterServerEdit("/one", "/two"),
  },
  "a missing front": {
    ...{ kind: "front", phase: "degraded", text: /no front runs/i },
    scenario: withSite((web) =>
      web.run(web.handlers.services.delete(parseRef("front"), { confirm: true }))
    ),
  },
  "a program that does not listen for its site": {
    ...{ kind: "site", phase: "degraded", text: /example.org does not work/, ends: "failed" },
    scenario: withSite((web) => web.passwords = []),
  },
  "a fault of the packet path": {
    ...{ kind: "path", phase: "degraded", text: /Host "bravo" forwards no packets/ },
    scenario: withSite((web) => reportPathFault(web, ["shop"])),
  },
  "a read-only disk": {
    ...{ kind: "disk", phase: "degraded", text: /cannot write to "\/srv\/shop" on alpha/ },
    scenario: withAccount(async (cli) => {
      cli.files["writer.yaml"] = writerTemplate;
      await cli.succeed("service deploy shop writer.yaml --confirm");
      mountReadOnly(cli.host.machine.disk, "/srv/shop");
    }, idleGauges),
  },
  "a certificate that cannot be installed": {
    ...{ kind: "certificate", phase: "degraded", text: /cannot update the certificates of app-0/ },
    scenario: withAccount(async (cli) => {
      const { clock, machine, options } = cli.host;
      cli.files["tls.yaml"] = certificateTemplate;
      await cli.succeed("service deploy shop tls.yaml --confirm");
      mountReadOnly(machine.disk, `${options.paths.data}/trusted`);
      await clock.advance(2 * settleMs);
    }),
  },
  "replicas that share a host": {
    ...{ kind: "replicas", phase: "ready", text: /All 2 replicas of "web" run on host "bravo"/ },
    scenario: withSite(async (web) => {
      await web.run(web.handlers.hosts.change("alpha", { cordoned: true }));
      await deploySites(web, "shop", siteTemplate(["example.org"], { replicas: 2 }), 30_000);
      await web.run(web.handlers.hosts.change("alpha", { cordoned: false }));
    }),
  },
};

Deno.test("each kind of cause has a case", () => {
  deepEqual(new Set(Object.values(cases).map(({ kind }) => kind)), new Set(serviceCauseKinds));
});

async function readViews({ clock, handlers }: World) {
  const isShop = (each: { ref: { service: string } }) => each.ref.service === "shop";
  const show = await handlers.services.get(ref);
  const timeout = new AbortController();
  clock.schedule(settleMs, () => timeout.abort());
  const follow = handlers.services.follow(ref, show.generation, timeout.signal);
  const cluster = await handlers.cluster();
  return {
    ...{ show, cluster, inCluster: cluster.services.find(isShop)! },
    list: (await handlers.services.list()).find(isShop)!,
    why: await handlers.why("shop", "default"),
    overview: await handlers.board(),
    metrics: await handlers.metrics({}),
    deploy: (await Array.fromAsync(follow)).at(-1)!,
  };
}

for (const [name, { kind, phase, text, ends, scenario }] of Object.entries(cases)) {
  Deno.test(`every view reports ${name} as ${phase}`, async () => {
    const mails: string[] = [];
    let isChecked = false;
    const sendmail: FakeCommand = (_argv, _machine, { stdin }) => (mails.push(String(stdin)), {});
    await scenario(sendmail, async ({ clock, handlers }) => {
      await clock.run(handlers.alerts.add({ name: "ops", mail: ["ops@example.org"] }));
      await clock.advance(settleMs);
      const { cluster, deploy, inCluster, list, metrics, overview, show, why } = await clock.run(
        readViews({ clock, handlers }),
      );
      const row = overview.services.find((each) => each.name === "shop")!;
      const phases = [list, show, inCluster, why, row].map((each) => each.phase ?? "ready");
      deepEqual(phases, Array(phases.length).fill(phase));
      equal(cluster.phase, phase === "ready" ? "ready" : "degraded");
      const counted = metrics.find((each) => each.name === "khutulun_cluster_services")!.samples
        .find(({ labels }) => labels!.phase === phase)!.value;
      equal(counted, cluster.services.filter((each) => each.phase === phase).length);

      const cause = show.causes!.find((each) => each.kind === kind)!;
      for (const each of [list, inCluster]) deepEqual(each.causes, show.causes);
      const texts = {
        show: `${cause.title} ${cause.why}`,
        why: why.lines.join("\n"),
        overview: JSON.stringify(overview.causes.filter((each) => each.kind === kind)),
        cluster: JSON.stringify(cluster.causes.filter((each) => each.kind === kind)),
        alerts: mails.join("\n"),
        ...(!cause.isWarning && { list: list.why! }),
        ...(!cause.isWarning && { deploy: `${deploy.message} ${deploy.problem?.why}` }),
      };
      for (const [view, shown] of Object.entries(texts)) {
        match(shown.replaceAll('\\"', '"'), text, `${view}: ${shown}`);
      }
      if (ends) equal(deploy.kind, ends);
      else deepEqual([deploy.kind, deploy.phase ?? "ready"], ["settled", phase]);
      const isRolledBack = show.causes!.some((each) => each.kind === "change");
      ok(isTraced(cause) || !isRolledBack, "no dependency causes a rollback");
      isChecked = true;
    });
    ok(isChecked);
  });
}

Deno.test("a path fault names no service of another namespace, and ends with its host", () =>
  withSite(async (web) => {
    await deploySites(web, "team/blog", siteTemplate(["team.org"], { hosts: ["alpha"] }));
    await reportPathFault(web, ["shop", "team/blog"]);
    const { handlers } = web;
    const visible = JSON.stringify([
      await web.run(handlers.board(["team"])),
      await web.run(handlers.cluster(["team"])),
      await web.run(handlers.why("blog", "team")),
    ]);
    match(visible, /forwards no packets.*This affects team\/blog/);
    doesNotMatch(visible, /shop/);
    const all = await web.run(handlers.board());
    deepEqual(all.causes.map(({ host, reason }) => [host, reason]), [
      ["bravo", "net.ipv4.ip_forward is 0. This affects shop and team/blog"],
    ]);
    await web.cluster.powerOff("bravo");
    await web.cluster.clock.advance(settleMs);
    equal((await web.run(handlers.why("blog", "team"))).phase, "ready");
  })(() => ({}), () => Promise.resolve()));
