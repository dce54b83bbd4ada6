import {
  formatServiceRef,
  type Problem,
  ProblemError,
  type ServiceRef,
  toProblem,
} from "../../../../base/mod.ts";
import { failoverCandidates, failoverDuty, isPlacementFailure } from "../../../../plan/mod.ts";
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

interface FailoverState {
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
  const failover: FailoverState = { context, deployer, goneSince: new Map(), stranded: new Map() };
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
  for (const ref of refs) {
    if (signal.aborted) break;
    try {
      const leftMs = await failOverService(failover, ref, members);
      if (leftMs !== undefined) waitMs = Math.min(waitMs, leftMs);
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
 * likely to be down. Among equals, those that run on each host come last, because they get no replacement.
 * Falls back to all services if a summary cannot be read.
 */
async function affected({ context, goneSince }: FailoverState): Promise<ServiceRef[]> {
  try {
    const all = await context.summaries.all();
    return all.filter(({ hosts }) => hosts.some(({ host }) => goneSince.has(host)))
      .map(({ hosts, view }) => ({ view, live: hosts.filter(({ host }) => !goneSince.has(host)) }))
      .sort((a, b) =>
        a.live.length - b.live.length ||
        (a.view.eachHost?.length ?? 0) - (b.view.eachHost?.length ?? 0)
      )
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
): Promise<number | undefined> {
  const { context, deployer } = failover;
  const graph = await context.store.graph(ref).listed();
  const nowMs = context.clock.monotonicMs();
  const duty = failoverDuty({
    ref,
    instances: graph ? failoverCandidates(graph.spec.clout, instancesOf(graph)) : [],
    hosts: members,
    self: context.host,
    goneMs: new Map([...failover.goneSince].map(([id, sinceMs]) => [id, nowMs - sinceMs])),
  });
  if (duty === undefined || deployer.isUnderway(ref)) return undefined;
  const heldMs = (failover.stranded.get(formatServiceRef(ref))?.untilMs ?? nowMs) - nowMs;
  const leftMs = Math.max(duty.waitMs, heldMs);
  if (leftMs > 0) return leftMs;
  const hosts = [...new Set(duty.lost.map((each) => each.host))];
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
