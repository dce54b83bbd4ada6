import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import type { EventType } from "../../../runtime/context/events.ts";
import { formatTimes, refOf, SummaryDraft, textIn } from "./summary_draft.ts";

/** Runs of one operation or workflow. The successful runs of one day share a summary. */
interface RunGroup {
  readonly draft: SummaryDraft;

  readonly runs: Set<string>;
}

/** Summarises runs of operations and workflows, and triggers that are held. */
export class RunSummariser {
  readonly #groups = new Map<string, RunGroup>();

  constructor(private readonly drafts: SummaryDraft[]) {}

  take(event: StateEvent): void {
    const ref = refOf(event);
    const { type, data = {} } = event;
    if (ref === undefined) return;
    switch (type as EventType) {
      case "run-begun":
      case "run-ended":
        return this.#run(event, ref);
      case "trigger-held": {
        const draft = new SummaryDraft(event);
        this.drafts.push(draft);
        draft.item = event.item;
        draft.state = "failed";
        draft.title = `Trigger "${textIn(data, "trigger")}" of ${formatServiceRef(ref)} is held`;
        draft.setLine("why", event.message);
      }
    }
  }

  #run(event: StateEvent, ref: ServiceRef): void {
    const { data = {}, type } = event;
    const name = `"${textIn(data, "name")}" of ${formatServiceRef(ref)}`;
    const run = textIn(data, "run") ?? event.id;
    const known = this.#groups.get(name);
    const isSame = known && (known.runs.has(run) ||
      (known.draft.state === "ready" && dayOf(known.draft.first) === dayOf(event)));
    const group = isSame ? known : { draft: new SummaryDraft(event), runs: new Set<string>() };
    const { draft, runs } = group;
    runs.add(run);
    if (isSame) draft.add(event);
    else {
      this.drafts.push(draft);
      this.#groups.set(name, group);
    }
    if (type === "run-begun") {
      draft.state = "waits";
      draft.title = `${name} is running`;
      return;
    }
    const state = textIn(data, "state");
    draft.until = event.at;
    const isStopped = state === "cancelled" || state === "incomplete";
    draft.state = state === "failed" ? "failed" : isStopped ? "stopped" : "ready";
    draft.title = state === "failed"
      ? `${name} has failed`
      : state === "cancelled"
      ? `${name} was cancelled`
      : state === "incomplete"
      ? `${name} is incomplete`
      : `${name} ran successfully${formatTimes(runs.size)}`;
    if (state === "failed" || state === "incomplete") draft.setLine("why", event.message);
  }
}

function dayOf({ at }: StateEvent): string {
  return at.slice(0, 10);
}
