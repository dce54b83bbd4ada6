/**
 * Rehearsals: `ServicePreparer` loads the services, `core/rehearse` simulates the change, and `describeOutcomes`
 * explains the result.
 */

import {
  formatDurationMs,
  formatServiceRef,
  hasErrors,
  mapConcurrently,
  message,
  type Problem,
  problem,
  sameJson,
  suggest,
} from "../../../../base/mod.ts";
import {
  type HostInventory,
  isDownOrLeft,
  isOpenToServices,
  partsOfInstanceId,
} from "../../../../plan/mod.ts";
import {
  DependencyGraph,
  type HostChanges,
  hostsAfter,
  type Outcome,
  outcomesOf,
  play,
  type Played,
  type RehearsalInput,
  shortageOf,
} from "../../../../rehearse/mod.ts";
import { skipDamaged, type Store } from "../../../../store/mod.ts";
import { takeInventory } from "../../../engine/deploy/inventory.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { measureMemory } from "./memory_used.ts";
import { findMissingImages } from "./missing_images.ts";
import { changesOf, hostNameLookup, hostUsage } from "./hosts.ts";
import { withoutState } from "./state_loss.ts";
import type { RehearsalRequest, RehearsalView, RehearsedInstance } from "./views.ts";
import { affectedSummaries, type PreparedService, ServicePreparer } from "./service_preparer.ts";
import { describeOutcomes } from "./describe_outcomes.ts";
import { reportedStatus } from "../../../services/state/reported_status.ts";

const readsMax = 16;
/** The maximum number of failover orders to simulate. */
const ordersMax = 12;
/** The total number of plans, unless the services need more for two orders. */
const plansMax = 5_000;
const yieldIntervalMs = 50;

class RehearsalTimeout extends Error {}

/** Predicts the effect on services of losing, draining or adding hosts. Changes nothing. */
export async function rehearse(
  context: EngineContext,
  request: RehearsalRequest,
): Promise<RehearsalView> {
  const { clock } = context;
  const { withinMs = Infinity } = request;
  const endMs = clock.monotonicMs() + withinMs;
  try {
    return await rehearseAll(context, request, () => {
      if (clock.monotonicMs() >= endMs) throw new RehearsalTimeout();
    });
  } catch (error) {
    if (!(error instanceof RehearsalTimeout)) throw error;
    return emptyRehearsal([problem("AGENT_REHEARSAL_LONG", {
      severity: "warning",
      what: `The rehearsal needs more than ${
        formatDurationMs(withinMs)
      } to predict where instances would go`,
      fix: message("To wait for it: ", suggest("rehearse")),
    })]);
  }
}

async function rehearseAll(
  context: EngineContext,
  request: RehearsalRequest,
  checkTime: () => void,
): Promise<RehearsalView> {
  const hosts = await takeInventory(context);
  const changes = changesOf(request, hosts);
  const memory = request.memory ? await measureMemory(context) : undefined;
  const movesDataFrom = request.withData ? changes.drain : undefined;
  const preparer = new ServicePreparer(context, { memory, movesDataFrom, checkTime });
  const { service } = request;
  const deployed = service && await preparer.deployed(service);
  if (service && !deployed) return emptyRehearsal(preparer.problems);
  const summaries = await context.summaries.all();
  const closed = hostsAfter(hosts, changes).filter((each) => isDownOrLeft(each) || each.isDraining);
  const affected = affectedSummaries(
    summaries.filter(({ view }) => !sameJson(view.ref, service?.ref)),
    new Set(closed.map(({ id }) => id)),
    changes.add !== undefined,
  );
  const services = [...deployed ? [deployed] : [], ...await preparer.existing(affected)];
  const shares = await preparer.shares(summaries);
  const input = { changes, services: services.map(({ rehearsed }) => rehearsed), shares };
  const plays = await simulateAllOrders(context, input, checkTime);
  const refused = deployed ? plays[0].services[0].problems : [];
  if (hasErrors(refused)) return emptyRehearsal([...preparer.problems, ...refused]);
  if (request.ask) await requestHostPlans(preparer, services, plays[0], changes);
  const outcomes = outcomesOf(plays, hosts, changes);
  const rebooted = request.reboot ? changes.drain : undefined;
  const instances = await describeOutcomes(context, outcomes, {
    hosts,
    changes,
    services,
    rebooted,
  });
  const status = (await mapConcurrently(
    services,
    readsMax,
    async ({ state }) => ({ ref: state.ref, lines: await reportedStatus(context.store, state) }),
  )).filter(({ lines }) => lines.length > 0);
  const view = {
    ...(status.length > 0 && { status }),
    instances: await addDependents(context.store, instances, services, checkTime),
    hosts: hostUsage(hosts, changes, shares, plays[0]),
    shortages: shortagesOf(input, plays[0], outcomes, hosts),
    problems: [
      ...preparer.problems,
      ...await findMissingImages(context, services, outcomes, hosts),
    ],
  };
  // The file server of a host may run although its agent is down, so only a further loss counts.
  const { lose = [] } = changes;
  const { membership, stateLocation } = context;
  const servers = stateLocation.neededAmong([...lose, ...membership.away()]);
  return withoutState(view, servers.some((each) => lose.includes(each)) ? servers : []);
}

/** Requests a plan from each host that would receive an instance, to find missing prerequisites. */
async function requestHostPlans(
  preparer: ServicePreparer,
  services: readonly PreparedService[],
  played: Played,
  { lose = [], drain = [], add = [] }: HostChanges,
): Promise<void> {
  const skipped = new Set([...lose, ...drain, ...add.map(({ id }) => id)]);
  for (const [at, service] of services.entries()) {
    const { before, instances } = played.services[at];
    const known = new Set(before.map(({ id, host }) => `${id} ${host}`));
    const hosts = new Set(
      instances.filter(({ id, host, want }) =>
        want !== "absent" && !skipped.has(host) && !known.has(`${id} ${host}`)
      ).map(({ host }) => host),
    );
    if (hosts.size > 0) await preparer.requestPlans(service, instances, [...hosts]);
  }
}

function emptyRehearsal(problems: readonly Problem[]): RehearsalView {
  return { instances: [], hosts: [], shortages: [], problems };
}

/** Simulates the changes. After a host loss the services may fail over in any order, so several orders are tried. */
async function simulateAllOrders(
  { clock }: EngineContext,
  input: RehearsalInput,
  checkTime: () => void,
): Promise<readonly Played[]> {
  const count = input.services.length;
  const dependsOnOrder = (input.changes.lose ?? []).length > 0 && count > 1;
  const orders = dependsOnOrder
    ? Math.max(2, Math.min(ordersMax, Math.floor(plansMax / count)))
    : 1;
  const plays: Played[] = [];
  let sliceStartMs = clock.monotonicMs();
  for (let order = 0; order < orders; order++) {
    const steps = play(input, order);
    let step = steps.next();
    for (; !step.done; step = steps.next()) {
      if (clock.monotonicMs() - sliceStartMs < yieldIntervalMs) continue;
      await clock.sleep(0);
      checkTime();
      sliceStartMs = clock.monotonicMs();
    }
    plays.push(step.value);
  }
  return plays;
}

function shortagesOf(
  { changes, services }: RehearsalInput,
  played: Played,
  outcomes: readonly Outcome[],
  hosts: readonly HostInventory[],
): RehearsalView["shortages"] {
  const waiting = new Set(
    outcomes.filter(({ left }) => left === "waits").map(({ ref }) => formatServiceRef(ref)),
  );
  return services.flatMap((service, at) => {
    const { ref } = service.placing;
    if (!waiting.has(formatServiceRef(ref))) return [];
    const found = shortageOf(service, played.services[at], played, changes);
    return found ? [{ ref, ...found, host: hostNameLookup(hosts, changes)(found.host) }] : [];
  });
}

/** Adds to each instance with downtime the nodes that depend on it. `checkTime` throws if the rehearsal has timed out. */
async function addDependents(
  store: Pick<Store, "services" | "graph">,
  instances: readonly RehearsedInstance[],
  services: readonly PreparedService[],
  checkTime: () => void,
): Promise<RehearsedInstance[]> {
  const down = instances.filter(({ awayMs }) => awayMs !== 0);
  const graphs = new Map<string, DependencyGraph>();
  for (const [namespace, rows] of Map.groupBy(down, ({ ref }) => ref.namespace)) {
    const names = new Set(rows.map(({ ref }) => ref.service));
    const clouts = new Map(
      services.map(({ rehearsed }) => rehearsed.placing)
        .filter(({ ref }) => ref.namespace === namespace && names.has(ref.service))
        .map(({ ref, clout }) => [ref.service, clout!]),
    );
    const isShared = clouts.values().some(({ vertexes }) =>
      vertexes.values().some(isOpenToServices)
    );
    const others = isShared ? await store.services(namespace) : [];
    await mapConcurrently(
      others.filter(({ service }) => !names.has(service)),
      readsMax,
      async (ref) => {
        checkTime();
        const graph = await store.graph(ref).listed().catch(skipDamaged);
        if (graph) clouts.set(ref.service, graph.spec.clout);
      },
    );
    graphs.set(namespace, new DependencyGraph([...clouts].sort(([a], [b]) => a < b ? -1 : 1)));
  }
  return instances.map((each) => {
    const { ref: { namespace, service }, instance, awayMs } = each;
    if (awayMs === 0) return each;
    const dependents = graphs.get(namespace)!
      .dependentsOf({ service, node: partsOfInstanceId(instance).node })
      .map(({ service, node }) => ({ ref: { namespace, service }, node }));
    return dependents.length > 0 ? { ...each, dependents } : each;
  });
}
