/** Schemas of runs of operations and workflows. */

import * as z from "zod";
import { type Infer, json, jsonObject, problem, serviceRef } from "../../../runtime/api/schemas.ts";

const names = z.array(z.string().min(1).max(255)).max(10_000);

export const runRequest = z.strictObject({
  /** `INTERFACE.OPERATION`, or the name of a workflow. */
  name: z.string().min(1).max(255),
  instances: names.optional(),
  inputs: z.record(z.string(), json).optional(),
  parallel: z.number().int().min(1).optional(),
  /** Hosts, by id or name, that are not waited for. */
  forget: names.optional(),
  dryRun: z.boolean().optional(),
}).meta({ id: "RunRequest" });
export type RunRequest = Infer<typeof runRequest>;

export const runChange = z.strictObject({
  /** Hosts whose tasks are skipped. */
  forget: names.optional(),
  cancel: z.boolean().optional(),
}).meta({ id: "RunChange" });
export type RunChange = Infer<typeof runChange>;

const runTask = z.strictObject({
  id: z.string(),
  instance: z.string(),
  host: z.string(),
  what: z.string(),
  state: z.enum(["waiting", "running", "done", "failed", "skipped"]),
  at: z.string().optional(),
  tookMs: z.number().optional(),
  why: z.string().optional(),
  outputs: jsonObject.optional(),
  /** The end of the script's standard output and error. */
  log: z.string().optional(),
}).meta({ id: "RunTask" });

export const runView = z.strictObject({
  /** The run's id, which is empty for a dry run. */
  id: z.string(),
  ref: serviceRef,
  name: z.string(),
  state: z.enum(["planned", "running", "done", "failed", "cancelled"]),
  at: z.string(),
  by: z.string(),
  /** The trigger, if no user requested the run. */
  why: z.string().optional(),
  inputs: jsonObject,
  tasks: z.array(runTask),
  problem: problem.optional(),
}).meta({ id: "Run", description: "One execution of an operation or workflow" });
export type RunView = Infer<typeof runView>;

export type RunTaskView = Infer<typeof runTask>;
