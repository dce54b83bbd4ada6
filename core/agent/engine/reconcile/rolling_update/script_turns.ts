/**
 * Runs the changed scripts of a relationship in the turn of its source, which may be on another host.
 *
 * 1. The host of the scripts computes the source's turn from the statuses, as the source's host does, and holds the scripts until then.
 * 2. The source's host holds a serving source until the scripts have succeeded.
 * 3. A replica's turn ends when the replica and its scripts are up to date (`ReplicaProgress`).
 *
 * No pass waits for another host, because two hosts can each have scripts that the other host needs.
 */
import type { WaitReason } from "../../../../base/mod.ts";
import type { HostPlan, Instance } from "../../../../plan/mod.ts";
import type { BuiltItem } from "../../../services/items/built_item.ts";
import { isOfScripts, linkOfScripts } from "../../../services/state/edge_scripts.ts";
import { unfinishedScripts } from "../../../services/state/script_status.ts";
import { observedHere, phaseOf } from "../../../services/state/service_state.ts";
import { type Link, wire } from "../../../services/state/wiring.ts";
import { isPartOf } from "../item_records.ts";
import type { PassState } from "../pass_state.ts";

interface Planned {
  readonly plan: HostPlan;
  readonly items: readonly BuiltItem[];
}

export interface ChangingScripts {
  /** The ids of the sources whose scripts on this host have yet to succeed. */
  readonly unfinished: ReadonlySet<string>;
  /** The ready source of each script item that replaces an earlier effect, and therefore needs a turn. */
  readonly sources: ReadonlyMap<string, Instance>;
}

/** @param changed The items that have steps. */
export function changingScripts(
  pass: PassState,
  items: readonly BuiltItem[],
  changed: ReadonlySet<string>,
): ChangingScripts {
  const { context: { host }, records, subject: { state } } = pass;
  const unfinished = new Set<string>();
  const sources = new Map<string, Instance>();
  for (const { item: { id, want } } of items) {
    if (want !== "running" || !changed.has(id) && !records.has(id, "held")) continue;
    const source = linkOf(pass, id)?.source;
    if (source === undefined) continue;
    unfinished.add(source.id);
    const isReady = source.host === host
      ? pass.isReady(source.id)
      : phaseOf(state, source) === "ready";
    if (changed.has(id) && isReady && keepsEarlierEffect(pass, id)) sources.set(id, source);
  }
  return { unfinished, sources };
}

/** Whether a script item had succeeded before this pass, and no step has changed the item since. */
export function keepsEarlierEffect(pass: PassState, id: string): boolean {
  const previous = pass.previous(id);
  return isOfScripts(id) && previous?.phase === "ready" &&
    previous.epoch === pass.item(id)?.item.epoch && !pass.watch.touched().includes(id);
}

/** Returns why a source on another host cannot use its turn yet, for example during its build or a migration. */
export function remoteSourceWait(
  { generation, subject: { state } }: PassState,
  source: Instance,
): WaitReason | undefined {
  const hasActed = (state.observed.get(source.host)?.acted ?? 0) >= generation;
  if (hasActed && !source.onHold && observedHere(state, source)?.busy === undefined) return;
  return { code: "WAIT_TURN", why: `the update has not reached ${source.id} yet` };
}

/** Holds the starts that wait for scripts on other hosts, and the scripts that wait for restored data. Returns whether the plan is outdated. */
export function holdForScripts(pass: PassState, { items, plan }: Planned): boolean {
  const { context: { host }, records, subject: { state } } = pass;
  if (!state.instances.some((each) => unfinishedScripts(state, each) || each.restoreCount)) {
    return false;
  }
  const started = new Set(plan.steps.flatMap(({ gate, item }) => gate === "start" ? item : []));
  const starting = items.filter(({ item }) => started.has(item.id));
  const waits = new Map<string, string>();
  for (const source of state.instances) {
    if (source.host !== host || source.want !== "running" || !pass.isReady(source.id)) continue;
    const awaited = unfinishedScripts(state, source, host);
    for (const { item, needs } of awaited ? starting : []) {
      if (!isPartOf(item.id, source.id) || !needs.some(isOfScripts)) continue;
      waits.set(item.id, `it waits for ${awaited}`);
    }
  }
  for (const { item } of starting) {
    const target = item.side === "target" ? linkOf(pass, item.id)?.target : undefined;
    if (target && awaitsRestore(pass, plan, target)) {
      waits.set(item.id, `it waits for the restored data of ${target.id}`);
    }
  }
  // A local dependent would otherwise restart first.
  for (const [id, why] of waits) {
    for (const { item, needs } of starting) {
      const isServing = pass.serves(item.id) || keepsEarlierEffect(pass, item.id);
      if (needs.includes(id) && isServing) waits.getOrInsert(item.id, why);
    }
  }
  for (const [id, why] of waits) {
    // This code keeps the drain of a replica.
    const held = { code: "WAIT_USED", why } as const;
    Object.assign(records.of(id), { held, awaitsDependency: true });
    if (pass.serves(id)) records.of(id).outdated = held;
    pass.isWaitingForTurn = true;
  }
  return waits.size > 0;
}

/** Whether a target may still run with the data that a restore replaces. */
function awaitsRestore(pass: PassState, { later }: HostPlan, target: Instance): boolean {
  const { id, restoreCount, revision } = target;
  return restoreCount !== undefined && later.some(({ item }) => item === id) &&
    (pass.records.has(id, "problem") || (pass.previous(id)?.revision ?? 0) < revision);
}

function linkOf({ subject: { state } }: PassState, id: string): Link | undefined {
  return isOfScripts(id)
    ? linkOfScripts(id, wire(state.graph!.spec.clout, state.instances))
    : undefined;
}
