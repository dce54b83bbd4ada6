import { sameJson } from "../../../../base/mod.ts";
import type { Clock } from "../../../../ports/mod.ts";
import type { AlertsSpec, OutboxSpec, ReceiverSpec } from "../../../../store/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { Ages } from "../../../runtime/context/ages.ts";
import { type AlertCause, diffCauses } from "./diff_causes.ts";
import type { Notification } from "./message.ts";
import { emptyOutbox, enqueue, isDue, recordAttempt, recordDelivery } from "./outbox.ts";

export const noAlerts: AlertsSpec = { causes: {}, outboxes: {} };

export type DeliveryContent = Pick<Notification, "news" | "dropped" | "firing">;

export interface DispatcherOptions {
  readonly clock: Clock;
  readonly host: string;
  /**
   * Updates the stored alerts, unless `decide` returns `undefined`. `decide` is called again after a write conflict.
   */
  readonly change: (decide: (before: AlertsSpec) => AlertsSpec | undefined) => Promise<void>;
  /** Returns the reason if the delivery fails. */
  readonly send: (receiver: ReceiverSpec, content: DeliveryContent) => Promise<string | undefined>;
}

/**
 * Turns causes into notifications and delivers them. Each step is persisted before the next, so that another host can
 * take over.
 */
export class AlertDispatcher {
  readonly #ages: Ages;
  /** The stored alerts at the time when this standby host last skipped a write to let the leader make it. */
  #deferredAt: AlertsSpec | undefined;
  /** The reported causes that are not resolved, as of the last call of `record`. */
  #firing: readonly AlertCause[] = [];

  constructor(private readonly options: DispatcherOptions) {
    this.#ages = new Ages(options.clock);
  }

  /**
   * Updates the causes and queues notifications. A standby host writes only if no other host has written since the last
   * call.
   */
  async record(
    causes: readonly AlertCause[],
    receivers: readonly ReceiverSpec[],
    isStandby = false,
  ): Promise<void> {
    const moment = { at: formatRfc3339(this.options.clock.nowMs()), ageMs: this.#ages.ageMs };
    await this.options.change((before) => {
      const { known, news } = diffCauses(before.causes, causes, moment);
      this.#firing = Object.entries(known).filter(([, { told }]) => told !== undefined)
        .map(([id, { title, nodes }]) =>
          causes.find((each) => each.id === id) ?? { id, title, nodes, lines: [] }
        );
      const outboxes = receivers.map(({ name, namespace }) => {
        const outbox = before.outboxes[name] ?? emptyOutbox;
        return [
          name,
          enqueue(
            outbox,
            news.filter(({ cause }) => namespaceOf(cause) === namespace),
            this.#ageMs(name, outbox),
          ),
        ];
      });
      const next = { causes: known, outboxes: Object.fromEntries(outboxes) };
      const isNew = !sameJson(next, before);
      const isDeferred = isNew && isStandby && !sameJson(this.#deferredAt, before);
      this.#deferredAt = isDeferred ? before : undefined;
      return isNew && !isDeferred ? next : undefined;
    });
    this.#ages.sweep();
  }

  /** Sends the due notifications. `hasOthers` is true if other hosts share these outboxes. */
  async deliver(receivers: readonly ReceiverSpec[], hasOthers: boolean): Promise<void> {
    const { clock, host, send } = this.options;
    await Promise.all(receivers.map(async (receiver) => {
      const { name, form } = receiver;
      const firing = this.#firing.filter(({ id }) => namespaceOf(id) === receiver.namespace);
      const repeats = form === "alertmanager" && firing.length > 0;
      const claimed = await this.#change(name, (outbox) => {
        const ageMs = this.#ageMs(name, outbox);
        return isDue(outbox, { ageMs, host, hasOthers, repeats })
          ? recordAttempt(outbox, host)
          : undefined;
      });
      if (claimed === undefined) return;
      const why = await send(receiver, { news: claimed.news, dropped: claimed.dropped, firing });
      await this.#change(name, (now) => {
        if (why === undefined) return recordDelivery(now, claimed, formatRfc3339(clock.nowMs()));
        return now.attempts && { ...now, attempts: { ...now.attempts, why } };
      });
    }));
  }

  async #change(
    name: string,
    decide: (outbox: OutboxSpec) => OutboxSpec | undefined,
  ): Promise<OutboxSpec | undefined> {
    let next: OutboxSpec | undefined;
    await this.options.change((before) => {
      next = before.outboxes[name] && decide(before.outboxes[name]);
      return next && { ...before, outboxes: { ...before.outboxes, [name]: next } };
    });
    if (next) this.#ageMs(name, next);
    return next;
  }

  #ageMs(name: string, { serial }: OutboxSpec): number {
    return this.#ages.ageMs(`outbox ${name} ${serial}`);
  }
}

/** A namespace sees a cause with fewer details, so its receivers get a separate cause. */
export function forNamespace(namespace: string, cause: AlertCause): AlertCause {
  return { ...cause, id: `@${namespace}/${cause.id}` };
}

function namespaceOf(causeId: string): string | undefined {
  return /^@([^/]+)\//.exec(causeId)?.[1];
}
