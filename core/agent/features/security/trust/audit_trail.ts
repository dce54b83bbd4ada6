import type { Refusal } from "../../../../gossip/mod.ts";
import type { AuditEntry } from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";

/**
 * Rate limit: further refused requests within `windowMs` are only counted. This stays far below journald's limit of
 * 10,000 lines in 30 seconds, above which journald would drop changes too.
 */
const refusedMax = 50;
const windowMs = 10_000;

type NewEntry = Omit<AuditEntry, "at" | "host">;

/** Writes each audit entry to the agent's log, which is the journal under systemd, and to shared storage. */
export class AuditTrail {
  readonly #context: AgentContext;
  /** Callers with a certificate have their own limit, so that anonymous requests cannot hide their refusals. */
  readonly #windows = {
    anonymous: { sinceMs: -Infinity, written: 0, dropped: 0 },
    authenticated: { sinceMs: -Infinity, written: 0, dropped: 0 },
  };

  constructor(context: AgentContext) {
    this.#context = context;
  }

  async record(entry: NewEntry): Promise<void> {
    if (entry.outcome === "refused" && !await this.#isWithinRateLimit(entry)) return;
    await this.#write(entry);
  }

  async #isWithinRateLimit({ who }: NewEntry): Promise<boolean> {
    const nowMs = this.#context.clock.monotonicMs();
    const kind = who === "nobody" ? "anonymous" : "authenticated";
    const ended = nowMs - this.#windows[kind].sinceMs >= windowMs ? this.#windows[kind] : undefined;
    if (ended) this.#windows[kind] = { sinceMs: nowMs, written: 0, dropped: 0 };
    const window = this.#windows[kind];
    const isWithin = window.written++ < refusedMax;
    if (!isWithin) window.dropped++;
    if (ended?.dropped) {
      await this.#write({
        who: "nobody",
        from: "network",
        what: "more",
        subject: `${ended.dropped} further attempts`,
        outcome: "refused",
        details: { callers: kind },
      });
    }
    return isWithin;
  }

  async #write(entry: NewEntry): Promise<void> {
    const { clock, host, store, logger } = this.#context;
    const { details, ...fields } = entry;
    // The agent's log is written first, because a write to shared storage can hang.
    const logged = { ...fields, ...details };
    if (entry.outcome === "refused") logger.log("warning", "A request was refused", logged);
    else logger.log("info", "Audit", logged);
    try {
      await store.audit.append({ at: formatRfc3339(clock.nowMs()), host, ...entry });
    } catch (error) {
      logger.log("error", "The audit log could not be written", {
        ...fields,
        error: String(error),
      });
    }
  }
}

/** Returns the audit entry for rejected gossip packets. The sender addresses of datagrams can be forged. */
export function auditOfGossip(
  { code, why, count, peers }: Refusal,
): NewEntry {
  const times = count === 1 ? "" : ` (${count} times)`;
  return {
    who: "nobody",
    from: peers.join(" ") || "network",
    what: "gossip",
    subject: `${why.slice(0, 200)}${times}`,
    outcome: "refused",
    code,
  };
}
