import assert from "node:assert/strict";
import { modelPackages, models } from "../../../../tests/support/plugins/model_plugins.ts";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { SimulatedHost, uploadOf } from "../../../../tests/support/simulation/simulated_host.ts";
import {
  deployAndFollow,
  helloRef,
} from "../../../../tests/support/simulation/simulated_service.ts";
import { ProblemError } from "../../../base/mod.ts";
import { readEmbedded } from "../../../platform/embedded/mod.ts";
import type { PluginModel } from "../../../sim/mod.ts";
import type { Embedded } from "../../runtime/context/agent_ports.ts";
import { builtInDigest, registerBuiltIn } from "./built_in.ts";
import { toscaLanguage } from "./tosca_language.ts";
import { makeAgentOlder } from "../../../../tests/support/simulation/older_agent.ts";

/** The built-in plugins of another version: one is updated, and one is new. */
function brought(version: string): Embedded {
  const text = (name: string) =>
    new TextDecoder().decode(modelPackages.get(name)!.get("plugin.yaml")).replace("0.1.0", version);
  const plugin = (name: string) =>
    new Map([
      ["plugin.yaml", new TextEncoder().encode(text(name))],
      ["plugin.wasm", modelPackages.get(name)!.get("plugin.wasm")!],
    ]);
  const plugins = [...modelPackages.keys()].map((name) => [name, plugin(name)] as const);
  return { profiles: new Map(), plugins: new Map(plugins) };
}

async function upgrade(cluster: TestCluster, name: string, embedded: Embedded) {
  const entry = cluster.of(name);
  await cluster.stopAgent(name);
  entry.host.builtIn = { digest: builtInDigest(embedded), read: () => Promise.resolve(embedded) };
  entry.life = await entry.host.start();
  await cluster.clock.advance(2_000);
}

async function versions(cluster: TestCluster): Promise<Record<string, string>> {
  const { plugins } = await cluster.clock.run(cluster.agent("alpha").handlers.status());
  return Object.fromEntries(plugins.map(({ name, version }) => [name, version]));
}

async function noteOnVersions(cluster: TestCluster): Promise<string> {
  const { notes } = await cluster.clock.run(cluster.agent("alpha").handlers.cluster());
  return notes.filter((note) => note.includes("version")).join();
}

async function findingOnVersions(cluster: TestCluster): Promise<string | undefined> {
  const findings = await cluster.clock.run(cluster.agent("alpha").handlers.doctor());
  return findings.find(({ check }) => check === "versions")?.status;
}

const old = { directory: "0.1.0", process: "0.1.0", tcp: "0.1.0" };

Deno.test("an upgrade registers its plugins once every host is upgraded, and changes no service", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha")));
  // The first release did not record who had registered a package.
  for (const [path, text] of Object.entries(cluster.shared.texts())) {
    if (/\/current\.1$/.test(path) && text.includes("by: agent")) {
      const without = text.replace(/^ *by: agent\n/m, "").replace(/^digest: .*\n/m, "");
      cluster.shared.remove(path);
      cluster.shared.writeNew(path, new TextEncoder().encode(without), 0o644);
    }
  }
  const pids = () =>
    cluster.hosts.flatMap(({ host }) => host.machine.running().map((it) => it.pid));
  const before = pids();
  await upgrade(cluster, "alpha", brought("0.2.0"));
  assert.deepEqual(await versions(cluster), old, "bravo cannot use them yet");
  assert.match(await noteOnVersions(cluster), /^Host "bravo" runs another version/);
  assert.equal(await findingOnVersions(cluster), "warning");
  await upgrade(cluster, "bravo", brought("0.2.0"));
  assert.equal(await noteOnVersions(cluster), "");
  assert.equal(await findingOnVersions(cluster), "ok");
  await cluster.clock.advance(10 * 60_000);
  assert.deepEqual(await versions(cluster), { directory: "0.2.0", process: "0.2.0", tcp: "0.2.0" });
  assert.deepEqual(pids(), before, "nothing was restarted");
  const { handlers } = cluster.agent("bravo");
  const [{ usedBy }] = await cluster.clock.run(handlers.packages.list("plugin", "common"));
  assert.deepEqual(usedBy, ["hello"]);
  const plan = await cluster.clock.run(handlers.services.plan({ ref: helloRef }));
  assert.deepEqual(plan.service.changes.map(({ change }) => change), [
    "unchanged",
    "unchanged",
    "unchanged",
    "unchanged",
  ]);
  const again = await cluster.clock.run(handlers.services.deploy({ ref: helloRef }));
  assert.equal(again.changed, false);
  await cluster.close();
});

Deno.test("a deploy right after the last upgrade runs the new plugins on every host", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true }));
  const [home] = cluster.running("web");
  const last = home === "alpha" ? "bravo" : "alpha";
  for (const name of [home, last]) await upgrade(cluster, name, brought("0.2.0"));
  const packages = await cluster.clock.run(
    cluster.agent(last).handlers.packages.list("plugin", "common"),
  );
  const digest = packages.find(({ name }) => name === "process").digest.slice(7, 19);
  const { faults } = cluster.of(home).life;
  const attempt = faults.attempt.bind(faults);
  let hasLoaded = false;
  faults.attempt = (each) => {
    hasLoaded ||= each.subject.includes(digest);
    return attempt(each);
  };
  await cluster.clock.run(deployAndFollow(cluster.agent(last), { isAlone: true, greeting: "new" }));
  assert.ok(hasLoaded);
  await cluster.close();
});

Deno.test("the new plugins reconcile a service that was planned just before their registration", async () => {
  const verbs: string[] = [];
  const process: PluginModel = (request, host) => {
    verbs.push(request.verb);
    return models.process(request, host);
  };
  const cluster = await TestCluster.started(1, { process });
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha")));
  const entry = cluster.of("alpha");
  const embedded = Promise.withResolvers<Embedded>();
  await cluster.stopAgent("alpha");
  entry.host.builtIn = { digest: builtInDigest(brought("0.2.0")), read: () => embedded.promise };
  entry.life = await entry.host.start();
  await clock.advance(5_000);
  // A printed plan leaves its responses for the next pass.
  await clock.run(cluster.agent("alpha").handlers.services.plan({ ref: helloRef }));
  verbs.length = 0;
  embedded.resolve(brought("0.2.0"));
  await clock.advance(5_000);
  assert.ok(verbs.includes("reconcile"), verbs.join());
  await cluster.close();
});

Deno.test("builds with the same plugins count as different versions, and do not delay the plugins", async () => {
  const cluster = await TestCluster.started(2);
  for (const [name, version] of [["bravo", "0.2.0+old"], ["alpha", "0.2.0+fix"]]) {
    const { host } = cluster.of(name);
    host.options = { ...host.options, version };
    await upgrade(cluster, name, brought("0.2.0"));
  }
  assert.equal(await findingOnVersions(cluster), "warning");
  assert.equal(
    await noteOnVersions(cluster),
    'Host "bravo" runs another version: 0.2.0+old. Host "alpha" runs 0.2.0+fix',
  );
  assert.equal((await versions(cluster)).tcp, "0.2.0");
  await cluster.stopAgent("bravo");
  assert.equal(
    await findingOnVersions(cluster),
    "warning",
    "a stopped host returns with its version",
  );
  await cluster.close();
});

Deno.test("an upgrade waits for a lost host that has returned", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.powerOff("bravo");
  await cluster.clock.advance(60_000);
  await cluster.clock.run(cluster.agent("alpha").handlers.hosts.lose("bravo"));
  assert.equal(await noteOnVersions(cluster), "");
  await cluster.boot("bravo");
  await cluster.clock.advance(15_000);
  await upgrade(cluster, "alpha", brought("0.2.0"));
  await cluster.clock.advance(10 * 60_000);
  assert.deepEqual(await versions(cluster), old);
  assert.match(await noteOnVersions(cluster), /^Host "bravo" runs another version/);
  await cluster.close();
});

Deno.test("a host cannot be drained while its agent has an older version that would delete directories", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true }));
  const [home] = cluster.running("web");
  const other = home === "alpha" ? "bravo" : "alpha";
  await upgrade(cluster, other, brought("0.2.0"));
  makeAgentOlder(cluster, home, "brings");
  const drain = () =>
    cluster.clock.run(cluster.agent(other).handlers.hosts.change(home, { drained: true }));
  await assert.rejects(
    drain(),
    (error) => error instanceof ProblemError && error.problem.code === "AGENT_HOST_OLDER",
  );
  await upgrade(cluster, home, brought("0.2.0"));
  assert.equal((await drain()).changed, true);
  await cluster.close();
});

Deno.test("an upgrade keeps a plugin that a user has registered", async () => {
  const cluster = await TestCluster.started(1);
  const own = brought("9.9.9").plugins.get("tcp")!;
  const texts = Object.fromEntries(
    [...own].map(([path, bytes]) => [path, new TextDecoder().decode(bytes)]),
  );
  await cluster.clock.run(
    cluster.agent("alpha").handlers.packages.register("plugin", uploadOf(texts), {
      namespace: "common",
    }),
  );
  await upgrade(cluster, "alpha", brought("0.2.0"));
  await cluster.clock.advance(60_000);
  assert.deepEqual(await versions(cluster), { directory: "0.2.0", process: "0.2.0", tcp: "9.9.9" });
  await cluster.close();
});

const profileName = "org.khutulun:1.0";

/** Adds the built-in profile, optionally with a new default property for all processes. */
async function withProfile(embedded: Embedded, gained = ""): Promise<Embedded> {
  const { profiles } = await readEmbedded(new URL("../../../../", import.meta.url));
  const files = new Map(profiles.get(profileName));
  const nodes = new TextDecoder().decode(files.get("nodes.yaml"));
  const more = nodes.replace(
    /( +)working_directory:/,
    `${gained && `$1${gained}\n`}$1working_directory:`,
  );
  files.set("nodes.yaml", new TextEncoder().encode(more));
  return { ...embedded, profiles: new Map([[profileName, files]]) };
}

/** Like the built-in plugin, this model does not restart an instance for an unknown property. */
const withoutGain: PluginModel = (request, host) => {
  const items = request.items.map((item) => {
    const { drain: _, ...properties } = item.properties;
    return { ...item, properties };
  });
  return models.process({ ...request, items }, host);
};

const template = (greeting: string) => `
tosca_definitions_version: tosca_2_0
imports: [ { profile: ${profileName} } ]
service_template:
  node_templates:
    web:
      type: Process
      properties: { command: [ web, ${greeting} ] }
`;

Deno.test("a property that an upgrade adds to a profile takes effect only with the service's next change", async () => {
  const { profiles } = await withProfile(brought("0.1.0"));
  const host = await SimulatedHost.seeded({}, { process: withoutGain }, profiles);
  host.language = toscaLanguage();
  const request = (greeting: string) => ({
    ref: helloRef,
    template: { upload: uploadOf({ "service.yaml": template(greeting) }) },
  });
  const first = await host.start();
  await host.clock.run(first.agent.handlers.services.deploy(request("hello")));
  await host.clock.advance(5_000);
  await first.stop();
  const gained = "drain: { type: integer, default: 10 }";
  const embedded = await withProfile(brought("0.2.0"), gained);
  host.builtIn = { digest: builtInDigest(embedded), read: () => Promise.resolve(embedded) };
  const { agent: { handlers }, stop } = await host.start();
  await host.clock.advance(5_000);
  const same = await host.clock.run(handlers.services.deploy(request("hello")));
  assert.deepEqual(same.plan?.service.changes.map(({ reasons }) => reasons), [[]]);
  assert.equal(same.changed, false);
  const other = await host.clock.run(handlers.services.deploy(request("goodbye")));
  assert.deepEqual(other.plan?.service.changes.map(({ reasons }) => reasons), [
    [`property "command" changes from ["web","hello"] to ["web","goodbye"]`],
  ]);
  await host.clock.advance(5_000);
  const again = await host.clock.run(handlers.services.deploy(request("goodbye")));
  assert.equal(again.changed, false);
  await stop();
});

const guarded = (content: string) => `
tosca_definitions_version: tosca_2_0
imports: [ { profile: ${profileName} } ]
node_types:
  Server:
    derived_from: Process
    properties:
      command: [ web ]
      # Names that the profile has gained since, with another meaning.
      cpu_limit: { type: integer, default: 2 }
      secret_values: { type: map, entry_schema: string, default: { tone: low } }
service_template:
  node_templates:
    disk: { type: Directory${content} }
    web: { type: Server, requirements: [ { directory: disk } ] }
    client: { type: Process, properties: { command: [ client ], exclusive: true } }
  policies:
  - calm: { type: Restart, targets: [ web ], properties: { limit: 3 } }
  - near: { type: Isolation, targets: [ web ], properties: { on_isolation: stop } }
`;

Deno.test("a service of the released profile keeps running through an upgrade, and its next deploy changes nothing", async () => {
  const released = new URL("../../../../tests/golden/released_nodes.yaml", import.meta.url);
  const { profiles } = await readEmbedded(new URL("../../../../", import.meta.url));
  const files = new Map(profiles.get(profileName)).set("nodes.yaml", await Deno.readFile(released));
  // These files are newer than the release, and derive from types that the release lacks.
  for (const name of ["workloads.yaml", "machines.yaml"]) {
    const entry = new TextDecoder().decode(files.get("profile.yaml")).replace(`- ${name}\n`, "");
    files.set("profile.yaml", new TextEncoder().encode(entry)).delete(name);
  }
  const host = await SimulatedHost.seeded({}, {}, new Map([[profileName, files]]));
  host.language = toscaLanguage();
  const request = (content = "") => ({
    ref: helloRef,
    template: { upload: uploadOf({ "service.yaml": guarded(content) }) },
  });
  const first = await host.start();
  await host.clock.run(first.agent.handlers.services.deploy(request()));
  await host.clock.advance(5_000);
  await first.stop();
  const embedded = { ...brought("0.2.0"), profiles };
  host.builtIn = { digest: builtInDigest(embedded), read: () => Promise.resolve(embedded) };
  const { agent: { handlers }, stop } = await host.start();
  await host.clock.advance(60_000);
  const { changed, plan } = await host.clock.run(handlers.services.deploy(request()));
  assert.equal(changed, false);
  assert.deepEqual(plan?.service.changes.map(({ reasons }) => reasons), [[], [], []]);
  // The released profile lacks this property, so the graph is compared using the current profile.
  const other = await host.clock.run(
    handlers.services.deploy(request(", properties: { content: scratch }")),
  );
  assert.deepEqual(other.plan?.service.changes.map(({ id, reasons }) => [id, ...reasons]), [
    ["client-0"],
    ["disk-0", `property "content" is new: "scratch"`],
    ["web-0"],
  ]);
  await host.clock.advance(60_000);
  const started = host.machine.started.map(({ argv: [program] }) => program);
  assert.deepEqual(started.filter((each) => each !== "/bin/sh").sort(), ["client", "web"]);
  await stop();
});

Deno.test("an agent stops reading its built-in files once they are registered", async () => {
  const cluster = await TestCluster.started(1);
  const { profiles, plugins } = brought("0.2.0");
  let reads = 0;
  await upgrade(cluster, "alpha", {
    plugins,
    get profiles() {
      return reads++, profiles;
    },
  });
  await cluster.clock.advance(6 * 60_000);
  assert.equal((await versions(cluster)).tcp, "0.2.0");
  reads = 0;
  await cluster.clock.advance(11 * 60_000);
  assert.equal(reads, 0);
  await cluster.close();
});

Deno.test("registerBuiltIn() registers a plugin before the plugins that call it", async () => {
  const plugin = (name: string, calls: string) => {
    const manifest = `{ name: ${name}, version: "1", contract: 1, calls: [${calls}] }`;
    const files = [["plugin.yaml", new TextEncoder().encode(manifest)], [
      "plugin.wasm",
      new Uint8Array(),
    ]];
    return [name, new Map(files)];
  };
  const plugins = new Map([plugin("a", "b"), plugin("b", "c"), plugin("c", "")]);
  const packages = { currents: () => [], put: ({ name }) => name };
  assert.deepEqual(await registerBuiltIn({ packages }, { profiles: new Map(), plugins }), [
    "c",
    "b",
    "a",
  ]);
});
