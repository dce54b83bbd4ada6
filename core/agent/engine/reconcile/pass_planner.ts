/** Plans the steps of a pass. Each function holds the items that must not change yet for one reason, and plans the rest. */
import type { WaitReason } from "../../../base/mod.ts";
import type { HostPlan } from "../../../plan/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { waitingForStopped } from "../../services/items/waiting_for_stopped.ts";
import { runningPhases } from "../../services/state/current_status.ts";
import type { HostPlanner } from "../host_plan/host_planner.ts";
import { itemsChanged } from "../host_plan/rendered_files.ts";
import { blockedStarts } from "./blocked_starts.ts";
import { firewallRepairs, onlyRepaired } from "./firewall_repairs.ts";
import { reasonOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import { holdForPredecessors } from "./predecessors.ts";
import { delayRestart, recordFailure } from "./restarts/restarts.ts";
import { packageTurns } from "./rolling_update/package_turns.ts";
import {
  changingScripts,
  holdForScripts,
  remoteSourceWait,
} from "./rolling_update/script_turns.ts";

/**
 * The range of the poll interval while an exclusive instance may still run on another host. That host sends a
 * notification after the stop, so polling is only a fallback and slows down over time.
 */
const fencePollMinMs = 1_000;
const fencePollMaxMs = 15_000;

type Planned = Awaited<ReturnType<HostPlanner["plan"]>>;

const heldReason = { code: "WAIT_TURN", why: "the update is held" } as const;

/** Plans a round, without the items whose dependencies start in a later round. Such items are not held for the rest of the pass. */
export async function planRound(pass: PassState, snapshot: ServiceSnapshot): Promise<Planned> {
  let planned = await planWithoutRefused(pass, snapshot);
  if (holdForScripts(pass, planned)) planned = await planWithoutDraining(pass, snapshot);
  const { answers, items, plan } = planned;
  const blocked = blockedStarts(plan, items, (id) => pass.serves(id), answers.responses);
  if (blocked.size === 0) return planned;
  const current = { ...snapshot, state: pass.drainer.currentState };
  return { ...planned, plan: (await planUnheld(pass, current, blocked)).plan };
}

/** Plans, holding items that a feature blocks, such as instances whose data is missing. */
async function planWithoutRefused(pass: PassState, snapshot: ServiceSnapshot) {
  let planned = await planWithoutExited(pass, snapshot);
  if (holdForPredecessors(pass, planned)) planned = await planWithoutDraining(pass, snapshot);
  const changing = new Set(planned.plan.steps.map(({ item }) => item));
  const results = await pass.hooks.run("holdReasons", changing, pass.pathOf);
  const blocked = new Map(results.flatMap((each) => [...each]));
  if (blocked.size === 0) return planned;
  for (const [id, problem] of blocked) pass.records.of(id).problem = problem;
  pass.hold(new Map([...blocked].map(([id, each]) => [id, reasonOf(each)])), planned.items);
  return await planWithoutDraining(pass, snapshot);
}

/**
 * Plans, holding items that have exited since they were observed or started, so that an exit that is detected late does
 * not bypass the restart backoff or the restart limit.
 */
async function planWithoutExited(pass: PassState, snapshot: ServiceSnapshot) {
  const { records } = pass;
  const planned = await planWithoutDraining(pass, snapshot);
  const starting = startedBy(planned.plan);
  const restarting = planned.items.map(({ item }) => item).filter(({ id, want }) =>
    want === "running" && (pass.isKnown(id) || records.has(id, "hasBegun")) && starting.has(id)
  ).map(({ id }) => id);
  await pass.observe(restarting);
  const exited = restarting.filter((id) => records.of(id).observation?.phase === "failed");
  const held = exited.filter((id) => delayRestart(pass, id));
  for (const id of held) {
    recordFailure(pass, id, await pass.watch.failed(id, records.of(id).observation!));
  }
  return held.length > 0 ? await planWithoutDraining(pass, snapshot) : planned;
}

/** Plans, holding replicas that are still draining. The same plan reconfigures their clients. */
async function planWithoutDraining(pass: PassState, snapshot: ServiceSnapshot) {
  const { drainer } = pass;
  const planned = await planRollingUpdate(pass, snapshot);
  const used = await drainer.stillUsed(
    planned.plan.steps,
    (id) => pass.isReady(id) && !pass.retriesUpdate(id),
  );
  if (used.size === 0) return planned;
  pass.hold(pass.rollingUpdate.withUsed(used), planned.items);
  for (const [id, why] of used) pass.records.of(id).outdated = why;
  pass.requeueAfter(drainer.requeueAfterMs);
  return await planRollingUpdate(pass, { ...snapshot, state: drainer.currentState });
}

/** Plans, holding instances that are fenced, wait for their successor, or wait for their turn in a rolling update. */
export async function planRollingUpdate(pass: PassState, snapshot: ServiceSnapshot) {
  const stopping = snapshot.instances.filter(({ host, want }) =>
    host === pass.context.host && want === "stopped"
  );
  const serving = pass.rollingUpdate.stillNeeded(new Set(stopping.map(({ id }) => id)));
  const fenced = await pass.fenced.blocked();
  const items = pass.context.planner.items(snapshot);
  pass.hold(serving, items);
  for (const [id, why] of serving) pass.records.of(id).outdated = why;
  pass.hold(fenced, items);
  scheduleFencePoll(pass, fenced.size > 0);
  await holdReplaced(pass, items);
  const planned = await planWithoutIdle(pass, snapshot);
  const isReady = (id: string) => pass.isReady(id);
  const changed = [...itemsChanged(planned.plan.steps, planned.items)];
  const onHold = new Set(changed.filter((id) => keepsOldVersion(pass, id)));
  const repairs = firewallRepairs(planned.plan.steps, planned.items);
  const repaired = onlyRepaired(planned.plan.steps, repairs);
  const takesTurn = (id: string) => isReady(id) && !entersFirstPod(pass, id) && !repaired.has(id);
  const changing = new Set(changed.filter((id) => takesTurn(id) || onHold.has(id)));
  const { sources, unfinished } = changingScripts(pass, planned.items, new Set(changed));
  for (const { id } of sources.values()) changing.add(id);
  const forTurn = new Map([
    ...[...pass.networkWaits].filter(([id]) => changing.has(id)),
    ...await pass.rollingUpdate.waitingForTurn(changing, isReady, pass.signal, unfinished),
  ]);
  // The scripts of a local source are held together with the source.
  const remote = [...sources].filter(([, { host }]) => host !== pass.context.host);
  for (const [id, source] of remote) {
    const why = forTurn.get(source.id) ?? remoteSourceWait(pass, source);
    if (why) forTurn.set(id, why);
  }
  for (const [, { id }] of remote) forTurn.delete(id);
  // Only a new generation ends a hold, so a hold needs no polling.
  if (forTurn.size > 0 || serving.size > 0) pass.isWaitingForTurn = true;
  const waiting = new Map([...forTurn, ...[...onHold].map((id) => [id, heldReason] as const)]);
  const turns = packageTurns(planned.items, new Set(changed), (id) => {
    const { awaitsDependency, held, outdated } = pass.records.of(id);
    return waiting.get(id) ?? (outdated || awaitsDependency ? held : undefined);
  });
  for (const [id, why] of turns) {
    // A package that is not installed in any version is installed at once.
    if (why && planned.answers.responses.get(id)?.phase === "ready") waiting.set(id, why);
    else waiting.delete(id);
  }
  if (waiting.size === 0) return planned;
  pass.hold(waiting, planned.items);
  for (const [id, why] of waiting) pass.records.of(id).outdated = why;
  const rest = await planUnheld(pass, snapshot);
  const steps = [...repairs.filter(({ item }) => waiting.has(item)), ...rest.plan.steps];
  return { ...rest, plan: { ...rest.plan, steps } };
}

/** Whether a container moves into a pod for the first time. It gets no turn, because the new pod is unhealthy without the container. */
function entersFirstPod(pass: PassState, id: string): boolean {
  const joined = pass.previous(id)?.attributes.joined;
  return pass.item(id)?.pod !== undefined && Array.isArray(joined) &&
    !joined.some((each) => String(each).endsWith(".service"));
}

/** Holds the outdated replicas that surge replicas will replace. Their steps never run, so only the first pass plans them. */
async function holdReplaced(pass: PassState, items: readonly BuiltItem[]): Promise<void> {
  const replaced = pass.subject.state.instances.flatMap(({ replaces: id, want }) =>
    want === "running" && id !== undefined && pass.isKnown(id) && pass.isReady(id) &&
      pass.previous(id)?.outdated && !pass.records.has(id, "held")
      ? [id]
      : []
  );
  const waiting = await pass.rollingUpdate.waitingForTurn(
    new Set(replaced),
    (id) => pass.isReady(id),
    pass.signal,
  );
  pass.isWaitingForTurn ||= waiting.size > 0;
  pass.hold(waiting, items);
  for (const [id, why] of waiting) pass.records.of(id).outdated = why;
}

/**
 * Whether a held update leaves an instance unchanged. The graph has only the new version, so an instance that the agent
 * must start gets the new version. An instance that is unhealthy, or that its service manager restarts, does not.
 */
function keepsOldVersion({ records, rollingUpdate }: PassState, id: string): boolean {
  return rollingUpdate.isOnHold(id) && !records.has(id, "failedChecks") &&
    runningPhases.has(records.of(id).observation?.phase ?? "pending");
}

function scheduleFencePoll(pass: PassState, isFenced: boolean): void {
  const { context, fenced, memory } = pass;
  const nowMs = context.clock.monotonicMs();
  memory.fencedSinceMs = isFenced ? memory.fencedSinceMs ?? nowMs : undefined;
  if (memory.fencedSinceMs === undefined) return;
  const waitedMs = nowMs - memory.fencedSinceMs;
  pass.requeueAfter(Math.min(Math.max(waitedMs, fencePollMinMs), fencePollMaxMs, fenced.leftMs));
}

/** Plans, holding the start of instances whose dependencies were stopped for an unknown time. */
async function planWithoutIdle(pass: PassState, snapshot: ServiceSnapshot) {
  const planned = await planUnheld(pass, snapshot);
  const starting = startedBy(planned.plan);
  const idle = [...waitingForStopped(planned.items, snapshot.instances)].filter(([id]) =>
    starting.has(id)
  );
  if (idle.length === 0) return planned;
  pass.hold(new Map(idle), planned.items);
  for (const [id, why] of idle) pass.records.of(id)[pass.serves(id) ? "outdated" : "idle"] = why;
  return await planUnheld(pass, snapshot);
}

function planUnheld(
  pass: PassState,
  snapshot: ServiceSnapshot,
  postponed: ReadonlyMap<string, WaitReason> = new Map(),
): Promise<Planned> {
  return pass.context.planner.plan(snapshot, new Map([...postponed, ...pass.records.all("held")]), {
    takes: true,
    commands: pass.context.pluginResults.passCommands(snapshot.ref),
    settledOf: snapshot.ref,
    isDown: (id) => pass.isDown(id),
    isUnstarted: (id) => pass.records.of(id).observation?.phase === "pending",
  });
}

/** Returns the ids of the items that a plan starts. */
export function startedBy({ steps }: HostPlan): Set<string> {
  return new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
}
