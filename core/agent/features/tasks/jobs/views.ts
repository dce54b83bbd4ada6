/** Schemas of jobs and their runs. */

import * as z from "zod";
import { type Infer, serviceRef } from "../../../runtime/api/schemas.ts";

export const jobRunView = z.strictObject({
  number: z.number(),
  host: z.string(),
  due: z.string().optional(),
  begun: z.string(),
  ended: z.string().optional(),
  result: z.string(),
  exit: z.number().optional(),
  signal: z.string().optional(),
  by: z.string(),
  why: z.string().optional(),
  leftOut: z.number().optional(),
  repeats: z.number().optional(),
  /** The request id that `runJob` returned. */
  request: z.string().optional(),
  canceledBy: z.string().optional(),
}).meta({ id: "JobRun", description: "One run of a job" });
export type JobRunView = Infer<typeof jobRunView>;

export const jobView = z.strictObject({
  ref: serviceRef,
  job: z.string(),
  host: z.string(),
  /** `once`, `by-hand`, or a calendar expression. */
  schedule: z.string(),
  next: z.string().optional(),
  isStopped: z.literal(true).optional(),
  last: jobRunView.optional(),
}).meta({
  id: "Job",
  description: "An instance that runs to completion: once, on a schedule or on request",
});
export type JobView = Infer<typeof jobView>;

export const jobAnswer = z.strictObject({
  job: z.string(),
  host: z.string(),
  request: z.string(),
}).meta({ id: "JobAnswer" });
export type JobAnswer = Infer<typeof jobAnswer>;
