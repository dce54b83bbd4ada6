import { type JsonObject, sameJson, type WaitReason } from "../../../base/mod.ts";
import type { Item, Phase } from "../../../plugin/mod.ts";
import type { EndSpec, HeldDirectorySpec, ObservedItem, ObservedSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/** What a pass has found out about one item. */
export interface Finding {
  readonly phase: Phase;
  readonly why?: string;
  /** See `ObservedItem`. */
  readonly code?: WaitReason["code"];
  readonly fix?: string;
  /** See `ObservedItem`. */
  readonly end?: EndSpec;
  readonly restarts?: number;
  readonly attributes: JsonObject;
  /** Why it still is as an older generation wanted it. */
  readonly outdated?: string;
  /** See `ObservedItem`. */
  readonly busy?: string;
  /** The request that it was changed for, until it has shown that it stays up. */
  readonly trial?: number;
}

/** An item whose phase has changed, or that was begun anew and is in the same phase as before. */
export interface PhaseChange extends Partial<WaitReason> {
  readonly item: string;
  readonly from?: string;
  readonly to: Phase;
}

/**
 * Returns what the host writes of a service, and what has changed since it last did.
 *
 * `removed` keeps what was acknowledged for as long as the graph still has the tombstone.
 */
export function observe(
  before: ObservedSpec | undefined,
  now: {
    readonly acted: number;
    readonly items: readonly BuiltItem[];
    readonly findings: ReadonlyMap<string, Finding>;
    readonly removed: readonly { readonly id: string; readonly epoch: number }[];
    readonly at: string;
    readonly holds?: readonly HeldDirectorySpec[];
    readonly endings?: Pick<ObservedSpec, "ending" | "letGo">;
  },
): {
  readonly spec: ObservedSpec;
  readonly changed: boolean;
  /** Whether other hosts may act on what has changed: they act on no sentence. */
  readonly isNews: boolean;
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
    // What fails again in another generation may do so for another reason.
    const isNews = !isSame || found.phase === "failed" && before?.acted !== now.acted;
    const isGoing = item.want === "absent" && found.outdated !== undefined;
    if (isNews && !isGoing) {
      const { phase: to, why, code } = found;
      phases.push({ item: item.id, from: previous?.phase, to, why, ...(code && { code }) });
    }
    items.push({
      id: item.id,
      phase: found.phase,
      ...(found.phase !== "ready" && reasonOf(found)),
      ...(found.restarts && { restarts: found.restarts }),
      ...sinceWhen(found, item, isSame ? previous.since : now.at, previous),
      attributes: found.attributes,
      epoch: item.epoch,
      revision: found.outdated === undefined ? item.revision : previous?.revision ?? item.revision,
      ...(found.outdated !== undefined && { outdated: found.outdated }),
      ...(found.busy !== undefined && { busy: found.busy }),
      ...(found.trial !== undefined && { trial: found.trial }),
    });
  }
  const { acted, removed, holds = [], endings } = now;
  const spec: ObservedSpec = { acted, items, removed, holds, ...endings };
  const isNews = !before || !sameJson(withoutSentences(before), withoutSentences(spec));
  return { spec, changed: !sameJson(before, spec), isNews, phases };
}

/**
 * What has failed and is tried again has failed until it is ready: nobody is helped by a phase that changes with each attempt. What is
 * asked anew begins anew.
 */
function asFailing(
  found: Finding | undefined,
  { epoch, revision }: Pick<Item, "epoch" | "revision">,
  previous: ObservedItem | undefined,
  isSameGeneration: boolean,
): Finding | undefined {
  const isTriedAgain = found?.phase === "starting" && previous !== undefined &&
    isSameGeneration && isFailing(previous, { epoch, revision });
  // This host has written the reason itself.
  const reason = isTriedAgain ? reasonOf(previous) as Partial<Finding> : {};
  return isTriedAgain ? { ...found, phase: "failed", ...reason } : found;
}

/** Returns since when an item is so, and where it was tried again meanwhile since when it fails. */
function sinceWhen(
  { phase }: Finding,
  item: Pick<Item, "epoch" | "revision">,
  since: string,
  previous: ObservedItem | undefined,
): Pick<ObservedItem, "since" | "failedSince"> {
  const isOn = phase === "failed" && previous !== undefined && isFailing(previous, item);
  const failedSince = isOn ? previous.failedSince ?? previous.since : since;
  return { since, ...(failedSince !== since && { failedSince }) };
}

/** Whether an item had failed, as it is wanted now. */
export function isFailing(
  { phase, epoch, revision }: ObservedItem,
  now: Pick<ObservedItem, "epoch" | "revision">,
): boolean {
  return phase === "failed" && epoch === now.epoch && revision === now.revision;
}

/** Returns what is observed without the reasons; that there is one counts. */
function withoutSentences({ items, ...others }: ObservedSpec) {
  const facts = items.map((item) => {
    const { why: _why, fix: _fix, end: _end, restarts: _restarts, busy, outdated, ...each } = item;
    return { ...each, isBusy: busy !== undefined, isOutdated: outdated !== undefined };
  });
  return { ...others, items: facts };
}

function reasonOf({ why, code, fix, end }: Reason): Reason {
  return {
    ...(why !== undefined && { why }),
    ...(code !== undefined && { code }),
    ...(fix !== undefined && { fix }),
    ...(end !== undefined && { end }),
  };
}

type Reason = Pick<ObservedItem, "why" | "code" | "fix" | "end">;

/** Whether a process has taken the place of the one that was seen before. */
function isAnotherProcess(before: JsonObject, now: JsonObject): boolean {
  return before.pid !== undefined && now.pid !== undefined && !sameJson(before.pid, now.pid);
}
