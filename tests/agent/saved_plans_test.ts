/** Tests of saved plans on simulated hosts: a saved plan is either applied exactly as shown or rejected. */
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import type { ApiHandlers, DeployAnswer, PlannedChange, PlanView } from "../../core/agent/mod.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  follow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";

const stale = { problem: { code: "AGENT_STALE_PLAN" } };

function isStale(error: unknown): boolean {
  return (error as typeof stale).problem?.code === stale.problem.code;
}

/** Returns the desired instances in a plan, with their hosts and claims. */
function wantedBy({ service }: PlanView): string[] {
  return service.instances.filter(({ want }) => want !== "absent")
    .map(({ id, host, claims }) => `${id} ${host} ${claims.map(({ key }) => key)}`).sort();
}

Deno.test("planning any service change has no side effects, and the plan can be applied exactly once, as shown", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const { handlers } = cluster.agent("alpha");
  const { services } = handlers;
  await clock.run(deployAndFollow(cluster.agent("alpha")));
  const { generation: second } = await clock.run(
    services.deploy(helloRequest({ greeting: "hi" })),
  );
  await clock.run(follow(handlers, second));
  const changes: readonly (readonly [string, (planned: PlannedChange) => Promise<DeployAnswer>])[] =
    [
      ["restart", (planned) => services.restart(helloRef, ["web-0"], planned)],
      ["stop", (planned) => services.stop(helloRef, planned)],
      ["start", (planned) => services.start(helloRef, planned)],
      ["rollback", (planned) => services.rollback(helloRef, planned)],
      ["delete", (planned) => services.delete(helloRef, planned)],
    ];
  for (const [name, change] of changes) {
    const before = await clock.run(services.get(helloRef));
    const { plan, changed } = await clock.run(change({ dryRun: true }));
    ok(plan!.hosts.some(({ steps }) => steps.length > 0), `${name} has steps`);
    await clock.advance(5_000);
    const after = await clock.run(services.get(helloRef));
    deepEqual([changed, after.generation], [false, before.generation], name);

    const { saved } = plan!;
    const answer = await clock.run(change({ plan: saved }));
    deepEqual([answer.changed, wantedBy(answer.plan!)], [true, wantedBy(plan!)], name);
    await rejects(clock.run(change({ plan: saved })), isStale, `${name} again`);
    await clock.run(follow(handlers, answer.generation));
    await clock.advance(5_000);
  }
  await cluster.close();
});

Deno.test("a saved plan is rejected for a different operation, or after the service has changed", async () => {
  const cluster = await TestCluster.started(1);
  const { clock } = cluster;
  const { services } = cluster.agent("alpha").handlers;
  await clock.run(deployAndFollow(cluster.agent("alpha")));
  const { plan } = await clock.run(services.restart(helloRef, ["web-0"], { dryRun: true }));
  const { saved } = plan!;
  await rejects(clock.run(services.restart(helloRef, ["client-0"], { plan: saved })), isStale);
  await rejects(clock.run(services.delete(helloRef, { plan: saved })), isStale);
  await clock.run(services.restart(helloRef, ["client-0"]));
  await rejects(clock.run(services.restart(helloRef, ["web-0"], { plan: saved })), isStale);

  const nothing = await clock.run(services.start(helloRef, { dryRun: true }));
  deepEqual(nothing.plan!.hosts, [], "nothing is stopped");
  await clock.run(services.stop(helloRef, {}));
  await rejects(clock.run(services.start(helloRef, { plan: nothing.plan!.saved })), isStale);
  await cluster.close();
});

/** Deploys a service under several names. */
async function deployAll(cluster: TestCluster, names: readonly string[]): Promise<void> {
  const { services } = cluster.agent("alpha").handlers;
  for (const service of names) {
    const request = helloRequest({ isAlone: true });
    await cluster.clock.run(services.deploy({ ...request, ref: { ...helloRef, service } }));
  }
  await cluster.clock.advance(10_000);
}

async function instancesOf(cluster: TestCluster): Promise<string[]> {
  const { services } = cluster.agent("alpha").handlers;
  return (await cluster.clock.run(services.instances({}))).filter(({ want }) => want !== "absent")
    .map(({ ref, id, host, claims }) => `${ref.service} ${id} ${host} ${claims}`).sort();
}

Deno.test("a drain plan places services one after the other, and matches the actual placement", async () => {
  const cluster = await TestCluster.started(1);
  const { clock } = cluster;
  const { hosts } = cluster.agent("alpha").handlers;
  await deployAll(cluster, ["one", "two", "three"]);
  await cluster.add();
  await cluster.add();
  await clock.advance(15_000);
  const before = await instancesOf(cluster);
  const planned = await clock.run(hosts.change("alpha", { drained: true, dryRun: true }));
  deepEqual([planned.changed, planned.host.drained, planned.plans?.length], [false, false, 3]);
  await clock.advance(5_000);
  deepEqual(await instancesOf(cluster), before);

  const plans = planned.plans!.map(({ saved }) => saved);
  const part = hosts.change("alpha", { drained: true, plans: plans.slice(1) });
  await rejects(clock.run(part), isStale, "a service that was not shown");
  await clock.run(hosts.change("alpha", { drained: true, plans }));
  await clock.advance(30_000);
  const wanted = planned.plans!.flatMap(({ service: { ref, instances } }) =>
    instances.filter(({ want }) => want !== "absent").map(({ id, host, claims }) =>
      `${ref.service} ${id} ${host} ${claims.map(({ kind, key }) => `${kind}/${key}`)}`
    )
  ).sort();
  deepEqual(await instancesOf(cluster), wanted);
  ok(wanted.every((each) => !each.includes(" alpha ")));
  await rejects(clock.run(hosts.change("alpha", { drained: true, plans })), isStale);
  await cluster.close();
});

Deno.test("the plans for cordoning and uncordoning a host include each_host nodes", async () => {
  const cluster = await TestCluster.started(2);
  const { clock } = cluster;
  const { hosts, services }: ApiHandlers = cluster.agent("alpha").handlers;
  await clock.run(hosts.change("bravo", { cordoned: true }));
  const types = ["org.khutulun:1.0::Placement"];
  const policies = [{ name: "all", types, properties: { each_host: true }, targets: ["web"] }];
  await clock.run(services.deploy(helloRequest({ policies, isAlone: true })));
  await clock.advance(5_000);
  deepEqual(cluster.running("web"), ["alpha"]);
  const { plans: none } = await clock.run(
    hosts.change("alpha", { cordoned: true, dryRun: true }),
  );
  deepEqual(none, []);
  const { plans } = await clock.run(hosts.change("bravo", { cordoned: false, dryRun: true }));
  const [{ service }] = plans!;
  deepEqual(
    service.changes.filter(({ change, id }) => change === "create" && id.startsWith("web"))
      .map(({ host }) => host),
    ["bravo"],
  );
  equal((await clock.run(hosts.get("bravo"))).cordoned, true);
  const made = await clock.run(
    hosts.change("bravo", { cordoned: false, plans: plans!.map((p) => p.saved) }),
  );
  deepEqual(made.services.map(({ changed }) => changed), [true], "the plan is carried out at once");
  await clock.advance(30_000);
  deepEqual(cluster.running("web").sort(), ["alpha", "bravo"]);
  await cluster.close();
});

Deno.test("a drain plan shows which data stays on the host and which data is moved first", async () => {
  const cluster = await TestCluster.started(1);
  const { clock } = cluster;
  const { hosts } = cluster.agent("alpha").handlers;
  await clock.run(deployAndFollow(cluster.agent("alpha"), { content: "data", isAlone: true }));
  await cluster.add();
  await clock.advance(15_000);
  const planned = async (data?: "move") => {
    const change = { drained: true, dryRun: true, ...(data && { data }) };
    const { services: [{ problems }], plans } = await clock.run(hosts.change("alpha", change));
    return [problems.map(({ code, severity }) => [code, severity]), wantedHosts(plans![0])];
  };
  deepEqual(await planned(), [[["PLAN_DATA_STAYS", "error"]], ["alpha"]]);
  deepEqual(await planned("move"), [[["PLAN_DATA_MOVES", "warning"]], ["bravo"]]);
  await cluster.close();
});

function wantedHosts({ service }: PlanView): string[] {
  const wanted = service.instances.filter(({ want }) => want !== "absent");
  return [...new Set(wanted.map(({ host }) => host))];
}
