/** Schemas of a move of the shared state. */
import * as z from "zod";
import type { Infer } from "../../runtime/api/schemas.ts";

export const stateMoveRequest = z.strictObject({
  to: z.string().max(1_024).regex(
    /^(\/(?!\.\.?(\/|$))[^/\0\n]+)+$/,
    "is not a normalized absolute path below /",
  ),
}).meta({ id: "StateMoveRequest" });

export const stateMoveView = z.strictObject({
  /** The directory that this agent uses. */
  state: z.string(),
  fileSystem: z.string().optional(),
  /** The last move away from that directory. */
  move: z.strictObject({
    to: z.string(),
    phase: z.enum(["copying", "paused", "switching", "cancelled"]),
    why: z.string().optional(),
    copiedBytes: z.number().optional(),
  }).optional(),
  /** Unless a move is in progress: the hosts that are not known to use that directory. */
  waiting: z.array(z.string()),
  warnings: z.array(z.string()).optional(),
}).meta({
  id: "StateMove",
  description: "The location of the shared state, and the progress of its move",
});

export type StateMoveView = Infer<typeof stateMoveView>;
