/** Schemas of the requests that change a service, and of their plans. */

import * as z from "zod";
import { type ProblemCode, problemCodes } from "../../../base/mod.ts";
import {
  type HostPlan,
  type ImpactEntry,
  impactKinds,
  type ResourceId,
  type ServicePlan,
} from "../../../plan/mod.ts";
import {
  dnsLabel,
  type Infer,
  instanceSchema,
  jsonObject,
  problems,
  reasonCode,
  repeatable,
  secretValue,
  serviceRef,
  texts,
} from "../../runtime/api/schemas.ts";
import { upload } from "../../services/packages/views.ts";

const template = z.union([
  z.strictObject({ name: z.string() }),
  z.strictObject({ upload }),
]);

const count = z.number().int().min(0).max(1_000_000);

const turns = z.strictObject({
  parallel: z.number().int().min(1).max(1_000_000).optional(),
  pauseMs: z.number().int().min(0).optional(),
  minUptimeMs: z.number().int().min(0).optional(),
  rollback: z.boolean().optional(),
});

const requestFields = {
  /** The template to deploy. If omitted, the service keeps its current template. */
  template: template.optional(),
  inputs: jsonObject.optional(),
  /** Instance counts by node template. They override the template. */
  scale: z.record(z.string(), count).optional(),
  /** Marks an update, which keeps earlier inputs and counts. Overrides the template's Update policies. */
  update: turns.optional(),
  /** Overrides the Update policies and `update`, without keeping earlier inputs and counts. */
  turns: turns.optional(),
  /** Pauses the update after the first replica of the new version, until the update is continued or rolled back. */
  hold: z.boolean().optional(),
  /** Builds the images again, on newer base images if there are any. */
  rebuild: z.boolean().optional(),
  /** Secrets of the service's namespace that the deploy stores first: name to value in base64. */
  secrets: z.record(dnsLabel, secretValue).optional(),
};

const messageLengthMax = 10_000;

/** Describes a deploy in the service's history. */
export const releaseNote = z.strictObject({
  message: z.string().max(messageLengthMax).optional(),
  /** The Git commit of the deployed files. */
  commit: z.string().regex(/^[0-9a-f]{7,64}$/).optional(),
  /** Whether the work tree differed from the commit. */
  isModified: z.boolean().optional(),
});

export const deployBody = z.strictObject(requestFields);

export const deployRequest = z.strictObject({ ref: serviceRef, ...requestFields });

export const savedPlan = z.strictObject({
  ref: serviceRef,
  baseGeneration: z.number(),
  request: deployRequest,
  /** A digest of the plan's instances, claims and steps. A change is rejected if its plan has a different digest. */
  digest: z.string(),
}).meta({ id: "SavedPlan" });
export type SavedPlan = Infer<typeof savedPlan>;

const servicePlan: z.ZodType<ServicePlan> = z.strictObject({
  ref: serviceRef,
  baseGeneration: z.number(),
  instances: z.array(instanceSchema),
  changes: z.array(z.strictObject({
    id: z.string(),
    change: z.enum(["create", "update", "move", "remove", "unchanged"]),
    host: z.string(),
    reasons: texts,
    away: z.enum(["only", "together"]).optional(),
    interrupts: z.array(z.strictObject({
      client: z.string(),
      cause: z.enum(["address", "no-reload", "watch"]),
    })).optional(),
  })),
  problems,
}).meta({ id: "ServicePlan" });

const artifactSource = z.strictObject({ path: z.string(), digest: z.string() });

const environment = z.record(z.string(), z.string());

const effect = z.union([
  z.strictObject({
    exec: z.strictObject({
      argv: texts,
      env: environment.optional(),
      cwd: z.string().optional(),
      stdin: z.string().optional(),
      okExit: z.array(z.number()).optional(),
      joinable: z.boolean().optional(),
      lasting: z.boolean().optional(),
      whole: z.boolean().optional(),
    }),
  }),
  z.strictObject({
    write: z.strictObject({
      path: z.string(),
      mode: z.string(),
      owner: z.string().optional(),
      text: z.string().optional(),
      artifact: artifactSource.optional(),
      secret: z.strictObject({
        namespace: z.string(),
        name: z.string(),
        through: texts.optional(),
      }).optional(),
      check: texts.optional(),
    }),
  }),
  z.strictObject({
    remove: z.strictObject({
      path: z.string(),
      recursive: z.boolean().optional(),
      aside: z.string().optional(),
      brought: texts.optional(),
    }),
  }),
  z.strictObject({
    spawn: z.strictObject({
      argv: texts,
      env: environment,
      cwd: z.string().optional(),
      logPath: z.string(),
      pidPath: z.string(),
      revision: z.string(),
    }),
  }),
  z.strictObject({ end: z.strictObject({ pidPath: z.string(), graceMs: z.number() }) }),
]).meta({ id: "Effect", description: "One effect on a host" });

const resource = z.custom<ResourceId>((value) => typeof value === "string")
  .meta({ type: "string" });

const stepFields = {
  key: z.string(),
  item: z.string(),
  why: z.string(),
  needs: texts,
  owns: z.array(resource),
  gate: z.enum(["start", "stop"]).optional(),
  sole: resource.optional(),
  fix: z.string().optional(),
  besides: texts.optional(),
  timeoutMs: z.number(),
  do: effect,
};

const shownStep = z.strictObject({
  ...stepFields,
  /** The step as a command line or a sentence, without file content. */
  text: z.string().optional(),
  /** The current content of the file that the step writes, if it exists and may be shown. */
  before: z.string().optional(),
}).meta({ id: "Step" });

const hostPlanFields = {
  host: z.string(),
  ref: serviceRef,
  waits: z.array(
    z.strictObject({ item: z.string(), gate: z.enum(["start", "stop"]), for: texts }),
  ),
  later: z.array(
    z.strictObject({ item: z.string(), why: z.string(), code: reasonCode.optional() }),
  ),
  stays: z.array(z.strictObject({ item: z.string(), path: z.string(), why: z.string() }))
    .optional(),
  problems,
};

const shownHostPlan = z.strictObject({
  ...hostPlanFields,
  steps: z.array(shownStep),
}).meta({ id: "HostPlan" });
export type ShownHostPlan = Infer<typeof shownHostPlan>;

/** The plan that one agent returns to another. */
export const hostPlan: z.ZodType<HostPlan> = z.strictObject({
  ...hostPlanFields,
  steps: z.array(z.strictObject(stepFields)),
  files: z.record(z.string(), z.string()).optional(),
});

const impactEntry: z.ZodType<ImpactEntry> = z.strictObject({
  level: z.enum(["harm", "warning"]),
  kind: z.enum(impactKinds),
  message: z.string(),
  code: z.enum(Object.keys(problemCodes) as [ProblemCode]).optional(),
  instances: texts.optional(),
  path: z.string().optional(),
  site: z.string().optional(),
  client: z.string().optional(),
  account: z.string().optional(),
  node: z.string().optional(),
}).meta({ id: "ImpactEntry", description: "A consequence of a change. A harm needs confirmation" });

export const impact = z.array(impactEntry);

export const planView = z.strictObject({
  /** Absent if the plan has errors, or comes from an older agent. */
  impact: impact.optional(),
  /** The inputs that the deployed request sets, and that return to a different default. */
  defaultedInputs: texts.optional(),
  service: servicePlan,
  hosts: z.array(shownHostPlan),
  problems,
  isUpToDate: z.literal(true).optional(),
  /** The compiled template differs from the deployed one, even if no instance changes. */
  changesGraph: z.literal(true).optional(),
  /** The service has secret inputs. Their values are redacted, except those that `saved` repeats from the request. */
  hasSecretInputs: z.literal(true).optional(),
  /** The process nodes that run as root although their template does not say `user: root`. */
  asRoot: z.object({ nodes: z.array(z.string()), fix: z.string() }).optional(),
  /** The secrets of the request that the deploy creates or changes. */
  secrets: z.array(z.strictObject({ name: z.string(), change: z.enum(["create", "update"]) }))
    .optional(),
  saved: savedPlan,
}).meta({ id: "Plan" });
export type PlanView = Infer<typeof planView>;

const answerFields = {
  generation: z.number(),
  changed: z.boolean(),
  /** A restore is still reading the backup, and nothing has changed yet. */
  underway: z.literal(true).optional(),
  /** The earlier request that a rollback deploys. */
  request: z.number().optional(),
  /** Absent if the change has no impact. */
  impact: impact.optional(),
};

export const deployAnswer = z.strictObject({
  ...answerFields,
  plan: planView.optional(),
  /** For a deploy: the URLs of the service's sites. */
  urls: texts.optional(),
  problems,
}).meta({ id: "DeployAnswer" });
export type DeployAnswer = Infer<typeof deployAnswer>;

export const ejectAnswer = z.strictObject({
  ...answerFields,
  problems,
  left: z.array(z.strictObject({
    host: z.string(),
    /** The host is down, and releases the service when it returns. */
    isAway: z.boolean(),
    units: texts,
    paths: texts,
    ports: texts,
  })),
}).meta({ id: "EjectAnswer" });
export type EjectAnswer = Infer<typeof ejectAnswer>;

const plannedFields = { dryRun: z.boolean().optional(), plan: savedPlan.optional() };

/** The instances to change. The default is all instances. */
const instances = z.array(z.string().min(1)).optional();

export const restartOptions = z.strictObject({
  instances: z.array(z.string()).optional(),
  ...plannedFields,
});

export const continueOptions = z.strictObject(plannedFields);

export const stopOptions = z.strictObject({ instances, ...plannedFields })
  .meta({ id: "StopOptions" });
export type StopOptions = Infer<typeof stopOptions>;

export const rollbackOptions = z.strictObject({
  /** The request to restore. Defaults to the newest request that differs from the current request. */
  to: z.number().int().min(1).optional(),
  /** Also restores the secrets with which that request was deployed. */
  restoreSecrets: z.boolean().optional(),
  /** Makes the change even if its impact has a harm. */
  confirm: z.boolean().optional(),
  ...plannedFields,
});
export type RollbackOptions = Infer<typeof rollbackOptions>;

/** A saved plan as JSON, for a request that has no body. */
const planInQuery: z.ZodType<SavedPlan> = z.preprocess((value, context) => {
  try {
    return typeof value === "string" ? JSON.parse(value) : value;
  } catch {
    context.addIssue("is not JSON");
    return z.NEVER;
  }
}, savedPlan).meta({ type: "string", description: "A SavedPlan, as JSON" });

export const deleteQuery = z.strictObject({
  /** Hosts that will not return and are not waited for. */
  forget: repeatable.optional(),
  /** Also deletes the service's data. */
  purge: z.stringbool().optional(),
  /** Like `purge`, and also deletes the directories with `keep: true` and the set-aside data. */
  volumes: z.stringbool().optional(),
  /** Deletes the service even if the impact has a harm. */
  confirm: z.stringbool().optional(),
  dryRun: z.stringbool().optional(),
  plan: planInQuery.optional(),
});

export const generationView = z.strictObject({
  generation: z.number(),
  at: z.string(),
  by: z.string(),
  why: z.string().optional(),
  template: z.strictObject({ name: z.string(), digest: z.string() }),
  inputs: jsonObject,
  /** Differences from the previous generation, one sentence each. */
  changes: texts,
  /** Like `changes`, but names the changed images, variables and nodes instead of the template's digest. */
  summary: texts.optional(),
  ...releaseNote.shape,
  isCurrent: z.boolean(),
  deleting: z.boolean().optional(),
}).meta({ id: "Generation", description: "A request for a service" });
export type GenerationView = Infer<typeof generationView>;

export type DeployRequest = Infer<typeof deployRequest>;
export type PlannedChange = Pick<StopOptions, "dryRun" | "plan">;
export type Confirmation = Pick<RollbackOptions, "confirm">;
export type DeleteOptions = Infer<typeof deleteQuery>;
export type EjectOptions = Pick<RollbackOptions, "confirm" | "dryRun">;
export type LeftView = EjectAnswer["left"][number];
