/** The lines of the event log and the audit log. */
import type { JsonObject } from "../../base/mod.ts";

/** One line of an event log. */
export interface StateEvent {
  /** `<boot>-<sequence>`. Ids are unique and increasing per host. */
  readonly id: string;
  readonly at: string;
  readonly host: string;
  readonly namespace?: string;
  readonly service?: string;
  readonly item?: string;
  /** The event type, from the agent's `EventValues`. Other versions may write other types. */
  readonly type: string;
  readonly message: string;
  readonly data?: JsonObject;
}

/** One line of the audit log: the caller, the operation and its outcome. */
export interface AuditEntry {
  /** RFC 3339. */
  readonly at: string;
  /** The host that received the request. */
  readonly host: string;
  /** The caller, such as `admin:root`, `host:alpha` or `nobody`. */
  readonly who: string;
  /** `socket`, or the address of the peer. */
  readonly from: string;
  /** The name of the API operation. */
  readonly what: string;
  readonly subject?: string;
  readonly outcome: "done" | "refused" | "failed";
  /** The problem code, if the operation was refused or failed. */
  readonly code?: string;
  /** Further facts about the subject, such as a context's role or the command of `exec`. Never a secret's or input's value. */
  readonly details?: Readonly<Record<string, string>>;
}
