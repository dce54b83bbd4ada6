import type { ProblemCode } from "./codes/mod.ts";

/** The complete list of reasons why an item can wait. The codes are stable, because scripts may match on them. */
export const waitCodes = {
  WAIT_VALUE: "The item needs a value that is not known yet",
  WAIT_PLUGIN: "The item's plugin is waiting for a condition, and will check again",
  WAIT_READY: "The item is starting and is not ready yet",
  WAIT_TURN: "Other replicas come first in the rolling update",
  WAIT_SUCCESSOR: "The instance keeps serving until its replacement is ready",
  WAIT_USED: "A program that may use the item is still running with its old configuration",
  WAIT_STOPPED: "A dependency of the item was stopped",
  WAIT_EXCLUSIVE: "The instance is exclusive, and may still be running on another host",
  WAIT_ISOLATED: "The host may be isolated, and the instance must not run on an isolated host",
  WAIT_RESTART: "The instance exited, and will be restarted after a backoff",
  WAIT_RESTART_LIMIT: "The instance exited, and has reached its policy's restart limit",
  WAIT_DATA: "The instance's data must be restored first",
  WAIT_OTHERS: "Instances that may no longer run on this host must be stopped first",
} as const;

export type WaitCode = keyof typeof waitCodes;

/** The reason why an item waits or is left unchanged: a code for programs and a message for users. */
export interface WaitReason {
  readonly code: WaitCode | ProblemCode;
  readonly why: string;
}
