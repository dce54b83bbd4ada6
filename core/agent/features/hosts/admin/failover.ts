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
  type Instance,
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

/** What found no other host is tried again so often, and whenever a host comes or goes. */
const retryEveryMs = 30_000;

/** With dead hosts about, the state is looked at so often for services that were placed on them meanwhile. */
const lookEveryMs = 10_000;

/** What this host remembers between two looks. */
interface Memory {
  /** Since when (monotonic) each host has been dead, or gone, to us. */
  readonly goneSince: Map<string, number>;
  /** By service: until when it is left alone, and what was said of it. */
  readonly stranded: Map<string, { readonly untilMs: number; readonly why: string }>;
}

/** Failover: places the instances of dead hosts on live hosts. The first host in a service's leader order acts at once. */
export function failoverController(
  context: EngineContext,
  deployer: Pick<Deployer, "takeOver" | "isUnderway">,
): Controller {
  const memory: Memory = { goneSince: new Map(), stranded: new Map() };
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
    retryDelay: { ms: lookEveryMs },
    async reconcile(_, signal) {
      if (hasMembershipChanged) memory.stranded.clear();
      hasMembershipChanged = false;
      return afterMs(await lookOnce(context, deployer, memory, signal));
    },
  };
}

/** Goes over all services once. Returns after how long to look again; nothing where no host is gone. */
async function lookOnce(
  context: EngineContext,
  deployer: Pick<Deployer, "takeOver" | "isUnderway">,
  memory: Memory,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { clock, membership } = context;
  noteGone(memory, membership.away(), clock.monotonicMs());
  if (memory.goneSince.size === 0) return undefined;
  const members = membership.list();
  let waitMs = lookEveryMs;
  const refs = await affected(context, memory.goneSince);
  const names = new Set(refs.map(formatServiceRef));
  for (const name of memory.stranded.keys()) if (!names.has(name)) memory.stranded.delete(name);
  for (const ref of refs) {
    if (signal.aborted) break;
    try {
      const leftMs = await lookAt(context, deployer, memory, { ref, members });
      if (leftMs !== undefined) waitMs = Math.min(waitMs, leftMs);
    } catch (error) {
      // One service that cannot be read or placed keeps no other where its host is dead.
      const found = toProblem(error, `place service "${formatServiceRef(ref)}" again`);
      if (found.code !== "STATE_UNREACHABLE") await leave(context, memory, ref, found);
      else if (context.heartbeat.problem) throw error;
      else context.logger.log("warning", found.what, { ...ref, why: found.why });
    }
  }
  return waitMs;
}

/** Returns the services that have instances on hosts that are gone; all where one cannot be read, which keeps no other from its place. */
async function affected(
  { store, summaries }: EngineContext,
  gone: Memory["goneSince"],
): Promise<ServiceRef[]> {
  try {
    const all = await summaries.all();
    return all.filter(({ hosts }) => hosts.some(({ host }) => gone.has(host)))
      .map(({ view }) => view.ref);
  } catch {
    return await store.services();
  }
}

/** Does what is this host's to do about one service. Returns after how long there is more to do, where it is too soon now. */
async function lookAt(
  context: EngineContext,
  deployer: Pick<Deployer, "takeOver" | "isUnderway">,
  memory: Memory,
  { ref, members }: { readonly ref: ServiceRef; readonly members: readonly MemberFacts[] },
): Promise<number | undefined> {
  const graph = await context.store.graph(ref).listed();
  const nowMs = context.clock.monotonicMs();
  const duty = failoverDuty({
    ref,
    instances: graph ? failoverCandidates(graph.spec.clout, instancesOf(graph)) : [],
    hosts: members,
    self: context.host,
    goneMs: new Map([...memory.goneSince].map(([id, sinceMs]) => [id, nowMs - sinceMs])),
  });
  if (duty === undefined || deployer.isUnderway(ref)) return undefined;
  const heldMs = (memory.stranded.get(formatServiceRef(ref))?.untilMs ?? nowMs) - nowMs;
  const leftMs = Math.max(duty.waitMs, heldMs);
  if (leftMs > 0) return leftMs;
  await takeOver(context, deployer, memory, { ref, lost: duty.lost });
}

function noteGone({ goneSince }: Memory, away: readonly string[], nowMs: number): void {
  const ids = new Set(away);
  for (const id of goneSince.keys()) if (!ids.has(id)) goneSince.delete(id);
  for (const id of ids) if (!goneSince.has(id)) goneSince.set(id, nowMs);
}

async function takeOver(
  context: EngineContext,
  deployer: Pick<Deployer, "takeOver">,
  memory: Memory,
  { ref, lost }: { readonly ref: ServiceRef; readonly lost: readonly Instance[] },
): Promise<void> {
  const name = formatServiceRef(ref);
  const hosts = [...new Set(lost.map((each) => each.host))];
  try {
    const { changed, problems } = await deployer.takeOver(ref, hosts);
    const refused = problems.filter(isPlacementFailure);
    const found = refused[0] ?? problems.find(({ severity }) => severity === "error");
    if (changed && found === undefined) memory.stranded.delete(name);
    else await leave(context, memory, ref, found);
  } catch (error) {
    // Of a service that is being removed there is nothing to place.
    const code = error instanceof ProblemError ? error.problem.code : undefined;
    if (code !== "AGENT_SERVICE_UNKNOWN") throw error;
  }
}

/** Leaves a service alone for a while, and says once why. */
async function leave(
  context: EngineContext,
  { stranded }: Memory,
  ref: ServiceRef,
  found: Problem | undefined,
): Promise<void> {
  const name = formatServiceRef(ref);
  const why = found ? `${found.what}${because(found.why)}` : "";
  const before = stranded.get(name);
  stranded.set(name, { untilMs: context.clock.monotonicMs() + retryEveryMs, why });
  if (found === undefined || before?.why === why) return;
  context.logger.log("warning", found.what, { ...ref, why: found.why });
  // All hosts find the same; the first in the service's order tells of it.
  if (leaderOrder(ref, liveHosts(context.membership))[0] !== context.host) return;
  const item = found.where?.subject;
  const { code } = found;
  await context.recorder.record({ ref, item, type: "stranded", data: { code, why } });
}
