import {
  type InstancePhase,
  type JsonObject,
  sameJson,
  type WaitReason,
  type WithParts,
} from "../../../base/mod.ts";
import type { Item, Phase } from "../../../plugin/mod.ts";
import type { EndSpec, HeldDirectorySpec, ObservedItem, ObservedSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { isTeardownAcknowledgement } from "../../services/state/handovers.ts";

/** The status that a pass has determined for one item. See `ObservedItem` for the fields. */
export interface Finding extends WithParts {
  readonly phase: Phase;
  readonly why?: string;
  readonly code?: WaitReason["code"];
  readonly fix?: string;
  readonly end?: EndSpec;
  readonly serves?: true;
  readonly rollsBack?: boolean;
  readonly restarts?: number;
  readonly attributes: JsonObject;
  /** Why the item still runs an older generation. */
  readonly outdated?: string;
  readonly busy?: string;
  /** The request that changed the item, until the item has passed its minimum-uptime check. */
  readonly trial?: number;
  readonly awaitsServer?: true;
}

/** Findings by item id. */
export type Findings = ReadonlyMap<string, Finding>;

/** An item whose phase has changed, or that was restarted and has returned to the same phase. */
export interface PhaseChange extends Partial<WaitReason> {
  readonly item: string;
  readonly from?: Phase;
  readonly to: Phase;
}

/**
 * Builds this host's status of a service, and compares it with the previous status. `removed` lists the acknowledged
 * removals whose tombstones are still in the graph.
 */
export function buildStatus(
  before: ObservedSpec | undefined,
  now: {
    readonly acted: number;
    readonly hostFacts?: Pick<ObservedSpec, "boot" | "builds" | "slots">;
    readonly items: readonly Pick<BuiltItem, "item">[];
    readonly findings: Findings;
    readonly removed: readonly { readonly id: string; readonly epoch: number }[];
    readonly at: string;
    readonly holds?: readonly HeldDirectorySpec[];
    readonly draining?: Pick<ObservedSpec, "ending" | "letGo">;
  },
): {
  readonly spec: ObservedSpec;
  readonly changed: boolean;
  /** Whether other hosts need a notification. No host waits for a message text, or for the removal of a drain acknowledgement. */
  readonly isNews: boolean;
  /** Whether a drain is newly acknowledged. Only the draining replica's host waits for the acknowledgement. */
  readonly hasAcknowledged: boolean;
  readonly phases: readonly PhaseChange[];
} {
  const old = new Map(before?.items.map((each) => [each.id, each]));
  const phases: PhaseChange[] = [];
  const items: ObservedItem[] = [];
  for (const { item } of now.items) {
    const previous = old.get(item.id);
    const found = asFailing(now.findings.get(item.id), item, previous, before?.acted === now.acted);
    if (found === undefined) {
      if (previous) items.push(previous);
      continue;
    }
    if (item.want === "absent" && found.phase === "absent") continue;
    const isSame = previous?.phase === found.phase && previous.epoch === item.epoch &&
      !isAnotherProcess(previous.attributes, found.attributes);
    // Report a failure again in a new generation, because the cause may be different.
    const isNews = !isSame || found.phase === "failed" && before?.acted !== now.acted;
    const isBeingRemoved = item.want === "absent" && found.outdated !== undefined;
    if (isNews && !isBeingRemoved) {
      const { phase: to, why, code } = found;
      phases.push({ item: item.id, from: previous?.phase, to, why, ...(code && { code }) });
    }
    items.push({
      id: item.id,
      phase: found.phase,
      ...((found.phase !== "ready" || found.code === "PLUGIN_CANNOT_CHECK") && reasonOf(found)),
      ...(found.serves && { serves: true }),
      ...(found.phase === "failed" && { rollsBack: found.rollsBack ?? false }),
      ...(found.restarts && { restarts: found.restarts }),
      ...sinceWhen(found, item, isSame ? previous.since : now.at, previous),
      attributes: found.attributes,
      epoch: item.epoch,
      revision: found.outdated === undefined ? item.revision : previous?.revision ?? item.revision,
      ...(found.outdated !== undefined && { outdated: found.outdated }),
      ...(found.busy !== undefined && { busy: found.busy }),
      ...(found.trial !== undefined && { trial: found.trial }),
      ...(found.awaitsServer && { awaitsServer: true }),
    });
  }
  const { acted, removed, holds = [], draining } = now;
  const spec: ObservedSpec = {
    acted,
    ...(items.length > 0 && now.hostFacts),
    items,
    removed,
    holds,
    ...draining,
  };
  const acknowledged = [...new Set(spec.letGo).difference(new Set(before?.letGo))];
  const isNews = !before || !sameJson(factsOf(before), factsOf(spec)) ||
    acknowledged.some(isTeardownAcknowledgement);
  return {
    spec,
    changed: !sameJson(before, spec),
    isNews,
    hasAcknowledged: acknowledged.length > 0,
    phases,
  };
}

/**
 * Keeps a failed item in the phase "failed" during retries, so that the phase does not flap. A new generation, epoch or
 * revision resets the phase.
 */
function asFailing(
  found: Finding | undefined,
  item: Pick<Item, "epoch" | "revision">,
  previous: ObservedItem | undefined,
  isSameGeneration: boolean,
): Finding | undefined {
  const isRetry = found?.phase === "starting" && previous !== undefined && isSameGeneration &&
    isFailing(previous, item);
  // The cast is safe, because this host wrote the previous status.
  return isRetry ? { ...found, phase: "failed", ...reasonOf(previous) as Partial<Finding> } : found;
}

/** Returns the time of the last phase change and, for an item that is being retried, the time of its first failure. */
function sinceWhen(
  { phase }: Finding,
  item: Pick<Item, "epoch" | "revision">,
  since: string,
  previous: ObservedItem | undefined,
): Pick<ObservedItem, "since" | "failedSince"> {
  const isStillFailing = phase === "failed" && previous !== undefined && isFailing(previous, item);
  const failedSince = isStillFailing ? previous.failedSince ?? previous.since : since;
  return { since, ...(failedSince !== since && { failedSince }) };
}

/** Whether an item has failed in its current epoch and revision. */
export function isFailing(
  { phase, epoch, revision }: ObservedItem,
  now: Pick<ObservedItem, "epoch" | "revision">,
): boolean {
  return phase === "failed" && epoch === now.epoch && revision === now.revision;
}

/** Returns the status without its message texts and drain acknowledgements, for comparison. */
function factsOf({ items, letGo: _letGo, ...others }: ObservedSpec) {
  const facts = items.map(({ parts: _parts, ...item }) => {
    const { why: _why, fix: _fix, end: _end, restarts: _restarts, busy, outdated, ...each } = item;
    return { ...each, isBusy: busy !== undefined, isOutdated: outdated !== undefined };
  });
  return { ...others, items: facts };
}

function reasonOf({ why, code, fix, parts, end }: Reason): Reason {
  return {
    ...(why !== undefined && { why }),
    ...(code !== undefined && { code }),
    ...(fix !== undefined && { fix }),
    ...(parts !== undefined && { parts }),
    ...(end !== undefined && { end }),
  };
}

type Reason = Pick<ObservedItem, "why" | "code" | "fix" | "parts" | "end">;

export function isAnotherProcess(before: JsonObject, now: JsonObject): boolean {
  return before.pid !== undefined && now.pid !== undefined && !sameJson(before.pid, now.pid);
}

/** Whether an item in this phase is running and has been ready. */
export function isServing(phase: InstancePhase | undefined): boolean {
  return phase === "ready" || phase === "degraded";
}
