import * as z from "zod";
import { type Infer, problem } from "../api/schemas.ts";

export const progress = z.strictObject({
  at: z.string(),
  kind: z.enum(["step", "phase", "settled", "failed"]),
  item: z.string().optional(),
  step: z.string().optional(),
  phase: z.string().optional(),
  message: z.string(),
  problem: problem.optional(),
  done: z.number(),
  total: z.number(),
}).meta({ id: "Progress" });
export type Progress = Infer<typeof progress>;

/** The requester, as named in the audit log. Absent if the agent acts automatically. */
export interface RequestedBy {
  readonly by?: string;
}

/** The requester's name for a local command from an unknown user. */
export const localRequester = "admin:local";

/** Returns the requester, or `undefined` for an unknown local user. */
export function knownRequester(by: string | undefined): string | undefined {
  return by === localRequester ? undefined : by;
}
