/** Tests of `eject`, which removes a service from shared storage but leaves its processes and files on the hosts. */
import { deepEqual, equal, rejects } from "node:assert/strict";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { follow, helloRef, helloRequest } from "../support/simulation/simulated_service.ts";
import { makeAgentOlder } from "../support/simulation/older_agent.ts";

const policies = [{
  name: "here",
  types: ["org.khutulun:1.0::Placement"],
  properties: { each_host: true },
  targets: ["web"],
}];

/** Starts two hosts that run one web server each. */
async function served(): Promise<TestCluster> {
  const cluster = await TestCluster.started(2);
  const { handlers } = cluster.agent("alpha");
  const end = await cluster.clock.run((async () => {
    const request = helloRequest({ policies, isAlone: true });
    return await follow(handlers, (await handlers.services.deploy(request)).generation);
  })());
  equal(end?.kind, "settled", JSON.stringify(end));
  // Simulated agents supervise processes directly, but only services that run under systemd can be ejected.
  for (const { name } of cluster.hosts) change(cluster, name, "systemd: none", "systemd: system");
  return cluster;
}

/** Replaces text in a host's record in shared storage. */
function change({ shared }: TestCluster, host: string, from: string, to: string): void {
  const path = `/hosts/${host}/host.yaml`;
  const text = shared.texts()[path];
  equal(text.includes(from), true, `${path} has "${from}"`);
  shared.remove(path);
  shared.writeNew(path, new TextEncoder().encode(text.replace(from, to)), 0o644);
}

const pids = (cluster: TestCluster) =>
  cluster.hosts.flatMap(({ host, name }) =>
    host.machine.running().map(({ pid }) => `${name} ${pid}`)
  );

async function isForgotten(cluster: TestCluster): Promise<void> {
  const { handlers } = cluster.agent("alpha");
  for (let seconds = 0; seconds < 120; seconds += 5) {
    if ((await cluster.clock.run(handlers.services.list())).length === 0) break;
    await cluster.clock.advance(5_000);
  }
  deepEqual(await cluster.clock.run(handlers.services.list()), []);
  // Wait longer than the delay after which hosts clean up services that are missing from shared storage.
  await cluster.clock.advance(180_000);
}

Deno.test("eject leaves the processes running on all hosts, even if an agent is killed during it", async () => {
  for (const afterMs of [undefined, 0, 5, 20, 100, 500]) {
    const cluster = await served();
    const before = pids(cluster);
    equal(before.length, 2);
    const { handlers } = cluster.agent("alpha");
    const { left } = await cluster.clock.run(handlers.services.eject(helloRef, {}));
    deepEqual(left.map(({ host, isAway, ports }) => [host, isAway, ports.length]), [
      ["alpha", false, 1],
      ["bravo", false, 1],
    ]);
    if (afterMs !== undefined) {
      await cluster.clock.advance(afterMs);
      await cluster.killAgent("bravo");
      await cluster.clock.advance(1_000);
      await cluster.boot("bravo");
    }
    await isForgotten(cluster);
    deepEqual(pids(cluster), before, `killed after ${afterMs} ms`);
    const files = [
      ...Object.keys(cluster.shared.texts()).filter((each) => /\/claims\/(tcp|udp)/.test(each)),
      ...cluster.hosts.flatMap(({ host }) =>
        Object.keys(host.files()).filter((each) => each.includes("/ledger/"))
      ),
    ];
    deepEqual(files, []);
    await cluster.close();
  }
});

Deno.test("other hosts complete an eject if the agent that received the request is killed at any write", async () => {
  for (let writes = 0, isOver = false; !isOver; writes++) {
    const cluster = await served();
    const before = pids(cluster);
    const { agent: { handlers }, faults } = cluster.of("alpha").life!;
    faults.add({
      operations: ["link", "writeNew", "rename"],
      subject: /\/hello/,
      skip: writes,
      fault: { stop: "after" },
    });
    const ejected = handlers.services.eject(helloRef, {}).then(() => true);
    isOver = await cluster.clock.run(Promise.race([ejected, faults.stopped().then(() => false)]));
    await cluster.killAgent("alpha");
    await cluster.clock.advance(120_000);
    await cluster.boot("alpha");
    await cluster.clock.advance(30_000);
    change(cluster, "alpha", "systemd: none", "systemd: system");
    const { services } = cluster.agent("alpha").handlers;
    const left = await cluster.clock.run(services.list());
    if (left.length > 0) await cluster.clock.run(services.eject(helloRef, {}));
    await isForgotten(cluster);
    deepEqual(pids(cluster), before, `killed after ${writes} writes`);
    await cluster.close();
  }
});

Deno.test("eject waits for a host that is down, which releases the service when it returns", async () => {
  const cluster = await served();
  await cluster.killAgent("bravo");
  await cluster.clock.advance(30_000);
  const { handlers } = cluster.agent("alpha");
  const { left } = await cluster.clock.run(handlers.services.eject(helloRef, {}));
  deepEqual(left.map(({ isAway }) => isAway), [false, true]);
  await cluster.clock.advance(60_000);
  equal((await cluster.clock.run(handlers.services.list())).length, 1);
  await cluster.boot("bravo");
  await isForgotten(cluster);
  deepEqual(cluster.running("web").sort(), ["alpha", "bravo"]);
  await cluster.close();
});

Deno.test("eject is refused if a host has no systemd, or runs an older agent that would delete the service", async () => {
  const cluster = await served();
  const { handlers } = cluster.agent("alpha");
  const eject = () => cluster.clock.run(handlers.services.eject(helloRef, {}));
  makeAgentOlder(cluster, "bravo", "ejects");
  await rejects(eject, /AGENT_HOST_OLDER: Cannot eject service "hello"/);
  change(cluster, "bravo", "systemd: system", "systemd: none");
  await rejects(eject, /AGENT_EJECT: Cannot eject service "hello"/);
  equal(cluster.running("web").length, 2);
  await cluster.close();
});
