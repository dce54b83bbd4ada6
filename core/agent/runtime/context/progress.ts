import type { Problem } from "../../../base/mod.ts";

export interface Progress {
  readonly at: string;
  readonly kind: "step" | "phase" | "settled" | "failed";
  readonly item?: string;
  /** Of a step: its key in the plan. */
  readonly step?: string;
  /** Of a phase: the one that the item is in now. */
  readonly phase?: string;
  readonly message: string;
  readonly problem?: Problem;
  readonly done: number;
  readonly total: number;
}

/** Who has asked for something, as the audit log names it; absent where the agent does it of its own accord. */
export interface Asking {
  readonly by?: string;
}

/** How whoever gives a command on a host is named, where it is not known who that is. */
export const localAsker = "admin:local";

/** Returns who has asked, where that says more than on which host; else nothing. */
export function knownAsker(by: string | undefined): string | undefined {
  return by === localAsker ? undefined : by;
}
