/** Tests that a running agent follows changes of its host's address, routes and time zone. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { findCurrentAddress } from "../../core/agent/mod.ts";
import { hostZone, setHostZone } from "../../core/plan/mod.ts";
import { MemoryFiles } from "../../core/sim/mod.ts";
import { processWithJobs } from "../support/plugins/job_model.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { refOf, WebCluster } from "../support/simulation/web_cluster.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
node_types:
  ElasticNetwork:
    derived_from: Directory
    metadata: { khutulun.follows: host, khutulun.content: none, khutulun.hosts: one }
    properties: { elastic: { type: boolean, default: true } }
service_template:`;

/** Returns a template whose program runs on bravo. */
function template({ properties = "", hasNetwork = false, inputs = "{}" } = {}) {
  return `${head}
  inputs: ${inputs}
  node_templates:${hasNetwork ? "\n    net: { type: ElasticNetwork }" : ""}
    web:
      type: Process
      properties: { command: [ web ], user: root, ${properties} }
      requirements: [ ${hasNetwork ? "{ directory: net }" : ""} ]
  policies:
    - here: { type: Placement, targets: [ web ], properties: { hosts: [ bravo ] } }
`;
}

class FakeSettings {
  routeTable = [{ destination: "10.0.0.0/24", device: "eth0" }];
  newZone;

  /** @param local The addresses of the default route's interface. */
  constructor(public local) {}

  addresses = () => this.local;
  defaultAddress = (isUsable) => Promise.resolve(this.local.find(isUsable) ?? "127.0.0.1");
  routes = () => Promise.resolve([...this.routeTable]);

  changedTimeZone() {
    const zone = this.newZone;
    this.newZone = undefined;
    return Promise.resolve(zone);
  }
}

/** Runs `work` with the hosts alpha and bravo. Requests go to alpha. */
async function withHosts(work, plugins = {}) {
  const web = await WebCluster.started(2, undefined, plugins);
  const { cluster } = web;
  const settings = {};
  for (const { address, host, name } of cluster.hosts) {
    await cluster.stopAgent(name);
    settings[name] = new FakeSettings([address]);
    host.surroundings = { ...host.surroundings, settings: settings[name] };
    if (plugins.process === undefined) {
      host.options = { ...host.options, systemd: "system", facts: { routes: "10.0.0.0/24" } };
    }
    await cluster.startAgent(name);
  }
  const pass = (seconds) => cluster.clock.advance(seconds * 1_000);
  await pass(15);
  const bravo = cluster.of("bravo");
  const stored = (pattern) =>
    Object.entries(cluster.shared.texts()).filter(([path]) => pattern.test(path));
  try {
    await work({
      ...{ web, cluster, settings, bravo, pass, stored },
      /** Returns the newest generation of the failures document. */
      failures: () =>
        stored(/failures/).sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }))
          .at(-1)?.[1] ?? "",
      doctor: async () => JSON.stringify(await web.run(bravo.life.agent.handlers.doctor())),
      findAddress: () =>
        findCurrentAddress(
          { files: new MemoryFiles(bravo.host.machine.disk), settings: settings.bravo },
          bravo.host.options,
          { address: bravo.address },
        ),
    });
  } finally {
    for (const each of cluster.hosts) each.isStoreAway = false;
    await cluster.close();
  }
}

function markAddressAsGiven({ host: { machine: { disk }, options } }) {
  const path = `${options.config}/agent.yaml`;
  const text = disk.texts()[path].replace(/^( *)address: .*/m, "$&\n$1isAddressGiven: true");
  disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode(text), 0o600);
}

Deno.test("an agent restarts for a new address, and no program stops or fails over meanwhile", () =>
  withHosts(async ({ web, cluster, settings, bravo, pass, findAddress }) => {
    await web.deploy("shop", template({ properties: "exclusive: true" }));
    const pids = () => bravo.host.machine.running().map(({ pid }) => pid);
    const before = pids();
    settings.bravo.local = ["10.0.0.99"];
    cluster.cut(bravo.address);
    await pass(16);
    equal(bravo.life.agent.mustRestart(), true);

    await cluster.stopAgent("bravo");
    await pass(15);
    const hostOf = async () => (await web.run(web.handlers.hosts.list())).at(-1);
    equal((await hostOf()).restarting, true);
    bravo.host.readdress((await findAddress()).address);
    await cluster.startAgent("bravo");
    await pass(15);
    const { address, liveness } = await hostOf();
    deepEqual([address, liveness, pids()], ["10.0.0.99", "alive", before]);
    equal(bravo.life.agent.mustRestart(), false);
  }));

Deno.test("an address that is missing for a few seconds, again and again, changes nothing", () =>
  withHosts(async ({ settings, bravo, pass, failures }) => {
    for (let round = 0; round < 5; round++) {
      settings.bravo.local = ["10.0.0.99"];
      await pass(8);
      settings.bravo.local = [bravo.address];
      await pass(6);
    }
    deepEqual([bravo.life.agent.mustRestart(), failures()], [false, ""]);
  }));

Deno.test("a floating or link-local address is adopted neither by a running agent nor by a starting one", () =>
  withHosts(async ({ web, settings, bravo, pass, failures, findAddress }) => {
    const inputs = "{ address: { type: string, default: 10.0.0.100/24 } }";
    await web.deploy("front", template({ inputs, properties: "serves_sites: true" }));
    settings.bravo.local = ["10.0.0.100", "169.254.3.4"];
    await pass(20);
    equal(bravo.life.agent.mustRestart(), false);
    match(failures(), /AGENT_ADDRESS_GONE/);
    equal((await findAddress()).waits.code, "AGENT_ADDRESS_GONE");

    settings.bravo.local.push("10.0.0.99");
    await pass(6);
    deepEqual([bravo.life.agent.mustRestart(), (await findAddress()).address], [true, "10.0.0.99"]);
  }));

Deno.test("the loss of a configured address is reported for the host's services until the address is back", () =>
  withHosts(async ({ web, settings, bravo, pass, failures, doctor }) => {
    await web.deploy("shop", template());
    markAddressAsGiven(bravo);
    settings.bravo.local = ["10.0.0.99"];
    await pass(20);
    equal(bravo.life.agent.mustRestart(), false);
    match(failures(), /"bravo\\?" has lost its address[^]*service"?: "?shop/);
    match(await doctor(), /AGENT_ADDRESS_GONE/);
    equal(bravo.life.logger.text().match(/AGENT_ADDRESS_GONE/g).length, 1);

    settings.bravo.local = [bravo.address];
    await pass(6);
    doesNotMatch(failures() + await doctor(), /AGENT_ADDRESS_GONE/);
  }));

Deno.test("without shared storage, doctor still names a lost address, and an edit of agent.yaml takes effect", () =>
  withHosts(async ({ settings, bravo, pass, doctor }) => {
    markAddressAsGiven(bravo);
    settings.bravo.local = ["10.0.0.99"];
    bravo.isStoreAway = true;
    await pass(30);
    match(await doctor(), /AGENT_ADDRESS_GONE/);
    bravo.host.readdress("10.0.0.99");
    await pass(6);
    equal(bravo.life.agent.mustRestart(), true);
  }));

/** Returns the subnet that a new service with a network would get. */
async function plannedSubnet(web) {
  const upload = uploadOf({ "service.yaml": template({ hasNetwork: true }) });
  const plan = await web.run(
    web.handlers.services.plan({ ref: refOf("shop"), template: { upload } }),
  );
  return /10\.\d+\.\d+\.0\/19/.exec(JSON.stringify(plan))[0];
}

Deno.test("a new network avoids the routes that were added after the agents' start", () =>
  withHosts(async ({ web, settings, pass }) => {
    const first = await plannedSubnet(web);
    settings.alpha.routeTable.push({ destination: first, device: "wg0" });
    const second = await plannedSubnet(web);
    notEqual(second, first, "the planning host's route counts at once");
    settings.bravo.routeTable.push({ destination: second, device: "wg0" });
    await pass(6);
    equal([first, second].includes(await plannedSubnet(web)), false);
  }));

Deno.test("a later route into a network's subnet is a fault of that service, and a larger route is only a warning", () =>
  withHosts(async ({ web, settings, pass, failures, doctor }) => {
    const subnet = await plannedSubnet(web);
    await web.deploy("shop", template({ hasNetwork: true }));
    await web.deploy("other", template());
    const { routeTable } = settings.bravo;
    routeTable.push({ destination: subnet, device: "podman1" });
    for (const destination of [subnet, subnet.replace("/19", "/24")]) {
      routeTable.push({ destination, device: "wg0" });
      await pass(6);
      match(failures(), new RegExp(`route to ${destination} on wg0[^]*service"?: "?shop`));
      doesNotMatch(failures(), /service"?: "?other/);
      routeTable.pop();
      await pass(6);
      doesNotMatch(failures() + await doctor(), /wg0/);
    }
    routeTable.push({ destination: "10.0.0.0/8", device: "wg0" });
    await pass(6);
    doesNotMatch(failures(), /wg0/);
    match(await doctor(), /"warning","message":"The route to 10.0.0.0\/8 on wg0 overlaps/);
  }));

Deno.test("unchanged facts cause no write to a host's record", () =>
  withHosts(async ({ cluster, pass, stored }) => {
    const inodes = () => stored(/\/host\.yaml$/).map(([path]) => cluster.shared.stat(path).inode);
    const before = inodes();
    await pass(120);
    deepEqual([inodes(), before.length, stored(/failures/)], [before, 2, []]);
  }));

Deno.test("a job's next run follows the time zone of its host", async () => {
  const original = hostZone();
  setHostZone("UTC");
  try {
    await withHosts(async ({ web, settings, pass }) => {
      await web.deploy("shop", template({ properties: 'schedule: "*-*-* 12:00"' }));
      const next = async () =>
        (await web.run(web.handlers.jobs.list(refOf("shop"))))[0].next.slice(11, 16);
      equal(await next(), "12:00");
      settings.bravo.newZone = "Asia/Tokyo";
      await pass(8);
      equal(await next(), "03:00");
    }, { process: processWithJobs });
  } finally {
    setHostZone(original);
  }
});
