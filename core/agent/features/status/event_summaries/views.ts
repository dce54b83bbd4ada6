import type { ServiceRef } from "../../../../base/mod.ts";
import type { State } from "../../../services/state/views.ts";

/** Events of one cause, told in a sentence or a few. */
export interface StoryView {
  /** Of its first event: the same as long as that is known. */
  readonly id: string;
  /** When it began, RFC 3339 … */
  readonly at: string;
  /** … and ended; absent where it is a matter of a moment, or not over. */
  readonly until?: string;
  /** How what it is about is now, or was left. */
  readonly state: State;
  /** "charlie was away for 26 min" */
  readonly title: string;
  /** What belongs to it: "shop/web-0 moved to alpha" */
  readonly more: readonly string[];
  readonly ref?: ServiceRef;
  readonly item?: string;
  readonly host?: string;
  /** The person or program that has asked for it, as the audit log names it. */
  readonly by?: string;
}

export interface StoryFilter {
  readonly namespace?: string;
  /** Also what became of it where a host was away. */
  readonly ref?: ServiceRef;
  readonly host?: string;
  /** RFC 3339: only what has begun, gone on or ended since. */
  readonly after?: string;
  readonly limit?: number;
}
