import * as z from "zod";
import { anyPhase, type Infer, problem } from "../api/schemas.ts";

const releaseRow = z.strictObject({
  /** Identifies the row in later events. */
  key: z.string(),
  kind: z.enum(["build", "job", "replica"]),
  /** The node of a build, or else the instance. */
  name: z.string(),
  host: z.string(),
  /** `blocked` is a wait that a user may want to end. `idle` means that no change has been seen. */
  state: z.enum(["idle", "working", "blocked", "done", "failed"]),
  text: z.string(),
  /** The duration of a build or run that has ended. */
  tookMs: z.number().optional(),
  /** The number of a job's run. */
  run: z.number().optional(),
}).meta({ id: "ReleaseRow", description: "The progress of one build, job or replica" });
export type ReleaseRow = Infer<typeof releaseRow>;

export const progress = z.strictObject({
  at: z.string(),
  kind: z.enum(["step", "phase", "settled", "failed", "rows"]),
  /** With the kind `rows`, which a client must request: the rows that have changed. */
  rows: z.array(releaseRow).optional(),
  item: z.string().optional(),
  step: z.string().optional(),
  phase: anyPhase.optional(),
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
