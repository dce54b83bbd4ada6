import { type JsonObject, waitAtMost } from "../../../base/mod.ts";
import type { Clock, Logger } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { Bus } from "./bus.ts";
import { formatEvent } from "./event_text.ts";
import type { AgentEvent } from "./events.ts";
import type { Counters } from "./counters.ts";
import type { Redactors } from "./redactors.ts";

/** How long `record` waits for a write. A slower write continues in the background, so that the event log cannot delay a failover. */
const writeWaitMs = 1_000;

interface RecorderParts {
  readonly clock: Clock;
  readonly store: Pick<Store, "events">;
  readonly bus: Bus;
  readonly logger: Logger;
  readonly counters?: Counters;
  readonly redactors?: Redactors;
}

/** Writes events to the host's event log, and publishes them to watchers. */
export class Recorder {
  #isLogSlow = false;

  constructor(private readonly parts: RecorderParts) {}

  /** Never fails: an event that cannot be written is only logged. */
  async record(agentEvent: AgentEvent): Promise<void> {
    let isWritten = false;
    const writing = this.#write(this.#redacted(agentEvent)).then(() => {
      isWritten = true;
      this.#isLogSlow = false;
    });
    if (this.#isLogSlow) return;
    await waitAtMost(this.parts.clock, writeWaitMs, writing);
    this.#isLogSlow = !isWritten;
  }

  /** Removes secret values from the event's reason, which may quote a plugin or a command. */
  #redacted(agentEvent: AgentEvent): AgentEvent {
    const { why } = agentEvent.data as JsonObject;
    const redactor = agentEvent.ref && this.parts.redactors?.of(agentEvent.ref);
    if (typeof why !== "string" || redactor === undefined) return agentEvent;
    return { ...agentEvent, data: { ...agentEvent.data, why: redactor.text(why) } } as AgentEvent;
  }

  async #write(agentEvent: AgentEvent): Promise<void> {
    const { bus, logger, store, counters } = this.parts;
    const { ref, item, request, by, type } = agentEvent;
    counters?.events.add(type);
    const message = formatEvent(agentEvent);
    // Omit `why` from the data: the message already contains the reason, which may be a long log excerpt.
    const { why: _, ...values } = agentEvent.data as JsonObject;
    const data = {
      ...(request !== undefined && { request }),
      ...(by !== undefined && { by }),
      ...values,
    };
    try {
      const event = await store.events.append({
        ...(ref && { namespace: ref.namespace, service: ref.service }),
        ...(item !== undefined && { item }),
        type,
        message,
        ...(Object.keys(data).length > 0 && { data }),
      });
      bus.publish({ kind: "event", event });
    } catch (error) {
      logger.log("warning", "An event could not be written", { type, message, error });
    }
  }
}
