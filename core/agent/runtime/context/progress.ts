import { z } from "zod";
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
