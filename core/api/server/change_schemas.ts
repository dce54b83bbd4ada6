import { z } from "zod";
import type { RollbackOptions, SavedPlan, ServiceOptions, StopOptions } from "../../agent/mod.ts";
import { savedPlan } from "./plan_schemas.ts";
import { json } from "./schemas.ts";
import { valueFields } from "./type_schemas.ts";

/** The forms of changes to a service that is there, and of what can be changed. */

/** What every change takes to be looked at first. */
const plannedFields = { dryRun: z.boolean().optional(), plan: savedPlan.optional() };

const instances = z.array(z.string().min(1)).optional();

export const restartOptions = z.strictObject({
  instances: z.array(z.string()).optional(),
  ...plannedFields,
});

export const stopOptions: z.ZodType<StopOptions> = z.strictObject({ instances, ...plannedFields })
  .meta({ id: "StopOptions" });

export const rollbackOptions: z.ZodType<RollbackOptions> = z.strictObject({
  to: z.number().int().min(1).optional(),
  confirm: z.boolean().optional(),
  ...plannedFields,
});

/** A plan in the query of a request that has no body: as JSON. */
const planInQuery: z.ZodType<SavedPlan> = z.preprocess((value, context) => {
  try {
    return typeof value === "string" ? JSON.parse(value) : value;
  } catch {
    context.addIssue("is not JSON");
    return z.NEVER;
  }
}, savedPlan).meta({ type: "string", description: "A SavedPlan, as JSON" });

/** A parameter that may be given once or more often. */
export const many = z.union([z.string().transform((text) => [text]), z.array(z.string())]);

export const deleteQuery = z.strictObject({
  forget: many.optional(),
  purge: z.stringbool().optional(),
  confirm: z.stringbool().optional(),
  dryRun: z.stringbool().optional(),
  plan: planInQuery.optional(),
});

export const serviceOptions: z.ZodType<ServiceOptions> = z.strictObject({
  inputs: z.array(
    z.strictObject({ ...valueFields, allowed: z.array(json).optional(), value: json.optional() }),
  ),
  scalable: z.array(z.strictObject({
    node: z.string(),
    count: z.number(),
    min: z.number().optional(),
    why: z.string().optional(),
  })),
}).meta({ id: "ServiceOptions" });
