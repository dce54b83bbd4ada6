import {
  formatServiceRef,
  type Problem,
  ProblemError,
  type ServiceRef,
  toProblem,
} from "../../../../base/mod.ts";
import {
  failoverCandidates,
  failoverDuty,
  isImmovable,
  isPlacementFailure,
} from "../../../../plan/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { because } from "../../../runtime/context/event_text.ts";
import {
  afterMs,
  type Controller,
  type ControllerTrigger,
  onStart,
} from "../../../runtime/controllers/controller.ts";
import { leaderOrder, liveHosts } from "../../../runtime/controllers/leader_order.ts";
import type { MemberFacts } from "../../../runtime/members/membership.ts";
import { instancesOf } from "../../../services/state/service_state.ts";

/** The retry delay for a service that could not be placed. A membership change retries at once. */
const retryDelayMs = 30_000;

/** While hosts are dead, poll for services that were placed on them in the meantime. */
const pollIntervalMs = 10_000;

/** While replacements start, the failovers that start nothing wait this long, because each new generation occupies all of its hosts. */
const immovableDelayMs = 20_000;

interface FailoverState {
  /** The monotonic time until which the failovers that start nothing wait. */
  busyUntilMs: number;
  readonly context: EngineContext;
  readonly deployer: Pick<Deployer, "failOver" | "isUnderway">;
  /** By host: the monotonic time at which this host first saw it dead or gone. */
  readonly goneSince: Map<string, number>;
  /** By service that could not be placed: the time of the next retry, and the last reported reason. */
  readonly stranded: Map<string, { readonly untilMs: number; readonly why: string }>;
}

/** Failover: places the instances of dead hosts on live hosts. The first host in a service's leader order acts at once. */
export function failoverController(
  context: EngineContext,
  deployer: Pick<Deployer, "failOver" | "isUnderway">,
): Controller {
  const failover: FailoverState = {
    busyUntilMs: -Infinity,
    context,
    deployer,
    goneSince: new Map(),
    stranded: new Map(),
  };
  let hasMembershipChanged = false;
  const onChange: ControllerTrigger = (enqueue) =>
    context.membership.onChange(() => {
      hasMembershipChanged = true;
      enqueue();
    });
  return {
    name: "failover",
    action: "move the instances of a host that is down",
    triggers: [onStart, onChange],
    retryDelay: { ms: pollIntervalMs },
    async reconcile(_, signal) {
      if (hasMembershipChanged) failover.stranded.clear();
      hasMembershipChanged = false;
      return afterMs(await failOverAll(failover, signal));
    },
  };
}

/** Checks all affected services. Returns the delay until the next check, or `undefined` if no host is down. */
async function failOverAll(
  failover: FailoverState,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { context, goneSince } = failover;
  const { clock, membership } = context;
  const away = new Set(membership.away());
  for (const id of goneSince.keys()) if (!away.has(id)) goneSince.delete(id);
  for (const id of away) if (!goneSince.has(id)) goneSince.set(id, clock.monotonicMs());
  if (goneSince.size === 0) return undefined;
  const members = membership.list();
  let waitMs = pollIntervalMs;
  const refs = await affected(failover);
  const names = new Set(refs.map(formatServiceRef));
  for (const name of failover.stranded.keys()) if (!names.has(name)) failover.stranded.delete(name);
  // The loop also visits the services that it appends.
  const queue = refs.map((ref) => ({ ref, isPostponed: false }));
  for (const { ref, isPostponed } of queue) {
    if (signal.aborted) break;
    try {
      const leftMs = await failOverService(failover, ref, members, isPostponed);
      if (leftMs === "postpone") queue.push({ ref, isPostponed: true });
      else if (leftMs !== undefined) waitMs = Math.min(waitMs, leftMs);
    } catch (error) {
      // A service that cannot be read or placed must not block the failover of other services.
      const found = toProblem(error, `place service "${formatServiceRef(ref)}" again`);
      if (found.code !== "STATE_UNREACHABLE") await deferService(failover, ref, found);
      else if (context.heartbeat.problem) throw error;
      else context.logger.log("warning", found.what, { ...ref, why: found.why });
    }
  }
  return waitMs;
}

/**
 * Returns the services with instances on dead hosts. Services with fewer surviving hosts come first, because they are more
 * likely to be down.
 * Falls back to all services if a summary cannot be read.
 */
async function affected({ context, goneSince }: FailoverState): Promise<ServiceRef[]> {
  try {
    const all = await context.summaries.all();
    return all.filter(({ hosts }) => hosts.some(({ host }) => goneSince.has(host)))
      .map(({ hosts, view }) => ({ view, live: hosts.filter(({ host }) => !goneSince.has(host)) }))
      .sort((a, b) => a.live.length - b.live.length)
      .map(({ view }) => view.ref);
  } catch {
    return await context.store.services();
  }
}

/** Fails a service over if this host is responsible. Returns the remaining delay if the failover is not due yet. */
async function failOverService(
  failover: FailoverState,
  ref: ServiceRef,
  members: readonly MemberFacts[],
  isPostponed: boolean,
): Promise<number | "postpone" | undefined> {
  const { context, deployer } = failover;
  const graph = await context.store.graph(ref).listed();
  const nowMs = context.clock.monotonicMs();
  // The hosts take their turns from the end of the delay.
  const startMs = isPostponed ? failover.busyUntilMs : -Infinity;
  const duty = failoverDuty({
    ref,
    instances: graph ? failoverCandidates(graph.spec.clout, instancesOf(graph)) : [],
    hosts: members,
    self: context.host,
    goneMs: new Map(
      [...failover.goneSince].map(([id, sinceMs]) => [id, nowMs - Math.max(sinceMs, startMs)]),
    ),
  });
  if (duty === undefined || deployer.isUnderway(ref)) return undefined;
  const heldMs = (failover.stranded.get(formatServiceRef(ref))?.untilMs ?? nowMs) - nowMs;
  const hosts = [...new Set(duty.lost.map((each) => each.host))];
  if (!isPostponed) {
    if (isImmovable(graph!.spec.clout, instancesOf(graph), new Set(hosts))) return "postpone";
    const ends = hosts.map((host) => (failover.goneSince.get(host) ?? nowMs) + immovableDelayMs);
    failover.busyUntilMs = Math.max(failover.busyUntilMs, ...ends);
  }
  const leftMs = Math.max(duty.waitMs, heldMs);
  if (leftMs > 0) return leftMs;
  try {
    const { changed, problems } = await deployer.failOver(ref, hosts);
    const found = problems.find(isPlacementFailure) ??
      problems.find(({ severity }) => severity === "error");
    if (changed && found === undefined) failover.stranded.delete(formatServiceRef(ref));
    else await deferService(failover, ref, found);
  } catch (error) {
    // A service that is being deleted needs no placement.
    const code = error instanceof ProblemError ? error.problem.code : undefined;
    if (code !== "AGENT_SERVICE_UNKNOWN") throw error;
  }
}

/** Delays the next failover attempt of a service, and reports each new reason once. */
async function deferService(
  { context, stranded }: FailoverState,
  ref: ServiceRef,
  found?: Problem,
): Promise<void> {
  const name = formatServiceRef(ref);
  const why = found ? `${found.what}${because(found.why)}` : "";
  const before = stranded.get(name);
  stranded.set(name, { untilMs: context.clock.monotonicMs() + retryDelayMs, why });
  if (found === undefined || before?.why === why) return;
  context.logger.log("warning", found.what, { ...ref, why: found.why });
  // All hosts hit the same failure, so only the service's leader records the event.
  if (leaderOrder(ref, liveHosts(context.membership))[0] !== context.host) return;
  const item = found.where?.subject;
  const { code } = found;
  await context.recorder.record({ ref, item, type: "stranded", data: { code, why } });
}
