import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { requireService } from "../../../services/state/service_state.ts";
import { hideEventValues, isVisibleEvent } from "../inspect/visible_events.ts";
import { RecentEvents } from "./recent_events.ts";
import type { SummaryDraft } from "./summary_draft.ts";
import { summariseEvents } from "./summarise_events.ts";
import type { EventSummaryFilter, EventSummaryView } from "./views.ts";

const defaultLimit = 50;
/** Limits for reading one service's events, including host events. */
const serviceEventsMax = 1_000;
const serviceBytesMax = 32 * 1024 * 1024;

/** Returns event summaries for the API, newest first. */
export class EventSummaryHandler {
  readonly #recent: RecentEvents;

  constructor(private readonly context: Kernel) {
    this.#recent = new RecentEvents(context.store, context.clock);
  }

  async read(filter: EventSummaryFilter): Promise<EventSummaryView[]> {
    const { ref, limit = defaultLimit } = filter;
    const events = (await this.#events(ref)).filter((each) =>
      isVisibleEvent(each, filter.namespaces)
    ).map((each) => filter.hidesValues ? hideEventValues(each) : each);
    // A deleted service still has events, so a name without events is probably mistyped.
    const isUnknown = ref && !events.some(({ service }) => service !== undefined);
    if (isUnknown) await requireService(this.context.store, ref);
    let drafts = summariseEvents(events);
    // A change that affects no running instance emits no completion event, so check the service's status.
    if (drafts.some(({ state }) => state === "waits")) {
      const ready = await this.#ready(ref?.namespace);
      drafts = summariseEvents(events, (each) => ready.has(formatServiceRef(each)));
    }
    return drafts.filter(matchesFilter(filter))
      .sort((a, b) => a.first.at < b.first.at ? 1 : -1)
      .slice(0, limit)
      .map((draft) => draft.view(ref));
  }

  /** Returns the services that are in their desired state. */
  async #ready(namespace: string | undefined): Promise<ReadonlySet<string>> {
    const all = await this.context.summaries.all(namespace);
    return new Set(
      all.filter(({ own }) => own.phase === "ready" || own.phase === "stopped")
        .map(({ view }) => formatServiceRef(view.ref)),
    );
  }

  async #events(ref: ServiceRef | undefined): Promise<readonly StateEvent[]> {
    if (ref === undefined) return await this.#recent.read();
    return await this.context.store.events.read({
      ref,
      withHosts: true,
      limit: serviceEventsMax,
      bytesMax: serviceBytesMax,
    });
  }
}

function matchesFilter(
  { ref, namespace, host, after }: EventSummaryFilter,
): (draft: SummaryDraft) => boolean {
  const since = after === undefined ? "" : new Date(after).toISOString();
  const matchesService = (of: ServiceRef) =>
    ref ? formatServiceRef(of) === formatServiceRef(ref) : of.namespace === namespace;
  const hasServiceFilter = ref !== undefined || namespace !== undefined;
  return (draft) =>
    draft.lastAt > since && (host === undefined || draft.host === host) &&
    (!hasServiceFilter || draft.concernsService(matchesService));
}
