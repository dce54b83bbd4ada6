import type { ProblemCode } from "./codes/mod.ts";

/** The complete list of reasons why an item can wait. The codes are stable, because scripts may match on them. */
export const waitCodes = {
  WAIT_VALUE: "A value that it needs is not known yet",
  WAIT_PLUGIN: "Its plugin says what it waits for, or looks again later",
  WAIT_READY: "It has been started, or is to be, and is not ready yet",
  WAIT_TURN: "Others of its node are updated before it",
  WAIT_SUCCESSOR: "It serves until the copy that replaces it is ready",
  WAIT_USED: "What may use it still runs as before",
  WAIT_STOPPED: "What it needs was stopped",
  WAIT_EXCLUSIVE: "It must never run twice, and may still run on another host",
  WAIT_ISOLATED: "Its host may be cut off, and it is to be stopped there then",
  WAIT_RESTART: "It has ended, and is restarted after a pause",
  WAIT_RESTART_LIMIT: "It has ended, and was restarted as often as its policy allows",
  WAIT_DATA: "Its data is restored first",
  WAIT_OTHERS: "What may not run on this host any more is stopped first",
} as const;

export type WaitCode = keyof typeof waitCodes;

/** The reason why an item waits or is left unchanged: a code for programs and a message for users. */
export interface WaitReason {
  readonly code: WaitCode | ProblemCode;
  readonly why: string;
}
