import { formatServiceRef, type JsonObject, type ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import type { EventType } from "../../../runtime/context/events.ts";
import { type ChangeTitles, changeTitles, continuingActions } from "./change_titles.ts";
import {
  formatTimes,
  isSoonAfter,
  numberIn,
  refOf,
  SummaryDraft,
  textIn,
} from "./summary_draft.ts";

/** A new generation of a service, and the progress of its instances. */
interface Change {
  readonly draft: SummaryDraft;
  readonly titles: ChangeTitles;
  readonly action: string | undefined;
  /** Instances that have not reached the desired state yet. */
  readonly waiting: Set<string>;
  readonly done: Set<string>;
  readonly failed: Set<string>;
  isMove: boolean;
  /** For a move: the instance, until the graph has it on the new host. Until then, it may stop and start on its old host. */
  leaving?: string;
  /** For a move: the new host. */
  readonly to?: string;
  times: number;
}

/** Summarises requested changes. A deploy and the resulting instance events form one summary. */
export class ChangeSummariser {
  /** The newest change of each service. Instance events are never attributed to an older change. */
  readonly #newest = new Map<string, Change>();
  readonly #deleted = new Set<string>();

  constructor(private readonly drafts: SummaryDraft[]) {}

  take(event: StateEvent): void {
    const ref = refOf(event);
    if (ref === undefined) return;
    const change = this.#newest.get(formatServiceRef(ref));
    const { type, item, data = {} } = event;
    switch (type as EventType) {
      case "deployed":
      case "deleting":
        return this.#startChange(event, ref, data);
      case "changed":
        if (item === undefined) this.#startChange(event, ref, data);
        else change?.draft.add(event);
        return;
      case "rolled-back":
        return this.#add(event, ref, change, "The change failed and was rolled back");
      case "moved":
        if (change?.leaving !== undefined && change.leaving === item) {
          change.leaving = undefined;
          change.waiting.add(item);
        }
        return this.#add(event, ref, change, `${item ?? "An instance"} moved to ${data.to}`);
      case "move-failed":
      case "stranded":
        return this.#add(event, ref, change, event.message);
      case "deleted":
        this.#deleted.add(formatServiceRef(ref));
        if (change?.action === "delete") {
          change.waiting.clear();
          change.done.add("");
          change.draft.add(event);
          updateDraft(change, event);
          change.draft.state = "stopped";
        }
        return;
      default:
        if (change && item !== undefined) applyInstanceEvent(change, event, item);
    }
  }

  /**
   * Marks changes that are still waiting as ready if their service is ready, because some changes emit no completion
   * event.
   */
  finish(isReady: (ref: ServiceRef) => boolean): void {
    for (const { draft, leaving } of this.#newest.values()) {
      if (draft.state === "waits" && leaving === undefined && isReady(draft.ref!)) {
        draft.state = "ready";
      }
    }
  }

  #startChange(event: StateEvent, ref: ServiceRef, data: JsonObject): void {
    const key = formatServiceRef(ref);
    const before = this.#newest.get(key);
    // Events from the first release have no `action` field.
    const action = textIn(data, "action") ?? (event.type === "deployed" ? "deploy" : "delete");
    const isAutomaticRollback = action === "roll-back" && numberIn(data, "to") === undefined;
    if (before && (isAutomaticRollback || continuingActions.has(action ?? ""))) {
      before.draft.add(event);
      if (action === "cancel-move") {
        before.draft.setLine("cancelled", "The move was cancelled");
        before.draft.title = `${before.leaving ?? "An instance"} of ${key} was not moved`;
        if (before.draft.state !== "failed") before.draft.state = "stopped";
      }
      return;
    }
    if (before && action === "propose" && isRepeated(before, event, data)) {
      before.draft.add(event);
      before.times++;
      before.draft.title = `${before.titles.finished}${formatTimes(before.times)}`;
      return;
    }
    // A superseded change does not reflect the service's current state.
    if (before && before.draft.state !== "ready") before.draft.state = "stopped";
    const isNew = numberIn(data, "generation") === 1 || this.#deleted.delete(key);
    const draft = new SummaryDraft(event);
    this.drafts.push(draft);
    const change: Change = {
      draft,
      titles: changeTitles(ref, { ...data, action }, isNew),
      action,
      waiting: new Set(),
      done: new Set(),
      failed: new Set(),
      isMove: action === "move",
      ...(action === "move" && { leaving: textIn(data, "instance"), to: textIn(data, "to") }),
      times: 1,
    };
    this.#newest.set(key, change);
    const [changes, instances] = [numberIn(data, "changes") ?? 0, numberIn(data, "instances") ?? 0];
    draft.state = changes > 0 || change.isMove ? "waits" : "ready";
    draft.title = change.titles.inProgress;
    draft.item = textIn(data, "instance");
    if (!isNew && changes > 0 && action === "deploy") {
      draft.setLine("count", `${changes} of ${instances} instances`);
    }
  }

  /** Adds the event to the service's newest change, or creates a separate summary if no change is known. */
  #add(event: StateEvent, ref: ServiceRef, change: Change | undefined, text: string): void {
    const { type, item = "" } = event;
    const isFailure = type !== "moved";
    if (change) {
      change.draft.add(event);
      if (!change.isMove || isFailure) change.draft.setLine(`${type} ${item}`, text);
      if (type === "move-failed") change.draft.state = "failed";
      return;
    }
    const draft = new SummaryDraft(event);
    this.drafts.push(draft);
    draft.item = event.item;
    draft.state = type === "moved" ? "moved" : type === "stranded" ? "waits" : "failed";
    const subject = item === "" ? formatServiceRef(ref) : `${item} of ${formatServiceRef(ref)}`;
    draft.title = type === "moved"
      ? `${subject} moved to ${event.data?.to}`
      : type === "rolled-back"
      ? `${formatServiceRef(ref)} was rolled back`
      : type === "stranded"
      ? `${subject} cannot be placed on any host`
      : `${subject} could not be moved`;
    if (isFailure) draft.setLine(type, text);
  }
}

/**
 * Applies an instance event to a change. Events after the instance has reached the desired state have another cause and
 * are ignored.
 */
function applyInstanceEvent(change: Change, event: StateEvent, item: string): void {
  const { waiting, done, failed, draft } = change;
  if (done.has(item)) return;
  const isOnOldHost = item === draft.item && change.to !== undefined && event.host !== change.to;
  if (change.leaving !== undefined || isOnOldHost) return;
  switch (event.type as EventType) {
    case "pending":
    case "starting":
      waiting.add(item);
      break;
    case "failed":
    case "degraded":
      waiting.delete(item);
      failed.add(item);
      draft.setLine(`failed ${item}`, `${item} has failed`);
      break;
    case "ready":
    case "stopped":
    case "removed":
    case "absent":
      waiting.delete(item);
      failed.delete(item);
      draft.removeLine(`failed ${item}`);
      done.add(item);
      break;
    default:
      return;
  }
  draft.add(event);
  updateDraft(change, event);
}

function updateDraft(
  { draft, titles, waiting, failed, done, isMove, action }: Change,
  { at }: StateEvent,
): void {
  const isComplete = waiting.size === 0 && failed.size === 0 && done.size > 0;
  draft.state = failed.size > 0
    ? "failed"
    : !isComplete
    ? "waits"
    : isMove
    ? "moved"
    : action === "stop"
    ? "stopped"
    : "ready";
  draft.title = isComplete ? titles.finished : titles.inProgress;
  draft.until = isComplete ? at : undefined;
}

/** Whether the same program changes the same inputs again, as an autoscaler does all day. */
function isRepeated({ draft, action }: Change, { at }: StateEvent, data: JsonObject): boolean {
  const { first, lastAt } = draft;
  return action === "propose" && isSoonAfter(lastAt, at) && first.data?.by === data.by &&
    JSON.stringify(first.data?.inputs) === JSON.stringify(data.inputs);
}
