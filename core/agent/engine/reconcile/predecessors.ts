/**
 * Delays the start of instances until the removed programs that precede them (`Handover.precedes`) are gone. A plan orders its own steps,
 * so an instance is held only if the removal happens on another host, or is held itself. The pass does not wait, because the other host may
 * be waiting for this host's status. An instance also waits for a replica that has moved away or was scaled down, and still has its port.
 *
 * If a program keeps serving, the instances wait only for the teardown of the relationships to that program.
 */
import { problem } from "../../../base/mod.ts";
import { type HostPlan, type Instance, portsHeldBy } from "../../../plan/mod.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { teardownAcknowledgement } from "../../services/state/handovers.ts";
import { isRemoved } from "../../services/state/service_state.ts";
import { leavingPrograms } from "../host_plan/released.ts";
import { isPartOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import { markBusy } from "./plan_run.ts";

/** The poll interval for the removal, in case its notification is lost. */
const removalPollMs = 1_000;

interface Planned {
  readonly plan: HostPlan;
  readonly items: readonly BuiltItem[];
}

/** Returns whether any item was held, so that the plan is outdated. */
export function holdForPredecessors(pass: PassState, planned: Planned): boolean {
  const started = new Set(
    planned.plan.steps.flatMap(({ gate, item }) => gate === "start" ? item : []),
  );
  const starting = planned.items.filter(({ item }) => started.has(item.id));
  const waits = new Map<string, string>();
  for (const program of pass.subject.state.instances) {
    if (!program.handover?.precedes.length) continue;
    const isPending = program.handsOver
      ? isTornDownLater(pass, program)
      : isRemovedLater(pass, program, planned);
    if (!isPending) continue;
    const event = program.handsOver ? "the teardown of the relationships to" : "the removal of";
    for (const { item } of starting) {
      if (program.handover.precedes.some((id) => isPartOf(item.id, id))) {
        waits.set(item.id, `It waits for ${event} ${program.id}`);
      }
    }
  }
  for (const [id, holder] of portHolders(pass, planned, started)) {
    waits.set(id, `It waits for the removal of ${holder}, which has its port`);
  }
  // The start gate of a local dependent would block the pass.
  for (const [id, what] of waits) {
    for (const { item, needs } of starting) {
      if (needs.includes(id)) waits.getOrInsert(item.id, what);
    }
  }
  for (const [id, what] of waits) {
    Object.assign(pass.records.of(id), {
      held: { code: "WAIT_USED", why: what },
      awaitsDependency: true,
    });
    markBusy(pass, id, problem("AGENT_STEP_LASTS", { what }));
    pass.requeueAfter(removalPollMs);
  }
  return waits.size > 0;
}

/** Returns, for each starting instance, a removed program on this host that may still listen on one of the instance's ports. */
function portHolders(
  { context: { host }, subject: { state } }: PassState,
  { items }: Planned,
  started: ReadonlySet<string>,
): ReadonlyMap<string, string> {
  const local = state.instances.filter((each) => each.host === host);
  const graph = { clout: state.graph!.spec.clout, instances: local };
  const portsOf = (each: Instance): string[] => portsHeldBy(graph, each);
  const leaving = new Set(leavingPrograms(items).map(({ item }) => item.id));
  const holders = new Map(
    local.filter(({ handover, id }) => leaving.has(id) && !handover)
      .flatMap((each) => portsOf(each).map((port) => [port, each.id])),
  );
  if (holders.size === 0) return new Map();
  return new Map(
    local.filter(({ id, want }) => want === "running" && started.has(id)).flatMap((each) =>
      portsOf(each).filter((port) => holders.has(port)).map((port) => [each.id, holders.get(port)!])
    ),
  );
}

/** Whether the teardown of a relationship to a serving program is pending and is not part of the plan. */
function isTornDownLater({ context, subject }: PassState, program: Instance): boolean {
  const { state } = subject;
  if (program.host === context.host) return subject.hasLeavingScripts === true;
  if (isAway(context.membership.liveness(program.host)) || isRemoved(state, program)) return false;
  return !state.observed.get(program.host)?.letGo?.includes(teardownAcknowledgement(program));
}

/** Whether the removal of a program, or the teardown of one of its relationships, is pending and is not part of the plan. */
function isRemovedLater(pass: PassState, program: Instance, { items, plan }: Planned): boolean {
  const { context: { host, membership }, records, subject: { state } } = pass;
  const isLiveRemote = (each: string): boolean =>
    each !== host && !isAway(membership.liveness(each));
  const isPart = ({ id }: { readonly id: string }): boolean => isPartOf(id, program.id);
  return isLiveRemote(program.host) && !isRemoved(state, program) ||
    [...state.observed].some(([each, status]) => isLiveRemote(each) && status.items.some(isPart)) ||
    items.some(({ item }) =>
      isPart(item) && item.owned.length > 0 &&
      (records.has(item.id, "held") || !plan.steps.some((step) => step.item === item.id))
    );
}
