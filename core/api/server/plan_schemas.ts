import { z } from "zod";
import type {
  DeployAnswer,
  EjectAnswer,
  HostPlanRequest,
  PeerUseCases,
  PlanView,
  SavedPlan,
  ShownHostPlan,
  ShownStep,
} from "../../agent/mod.ts";
import { packageRef, upload } from "./package_schemas.ts";
import { json, jsonObject, problems, reasonCode, serviceRef, texts } from "./schemas.ts";

/** The forms of requests for a service, and of the plans that they lead to. */

type HostPlan = Awaited<ReturnType<PeerUseCases["hostPlan"]>>;
type ResourceId = ShownStep["owns"][number];
type Instance = PlanView["service"]["instances"][number];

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
  template: template.optional(),
  inputs: jsonObject.optional(),
  scale: z.record(z.string(), count).optional(),
  update: turns.optional(),
  turns: turns.optional(),
};

/** What `plan`, `script` and `deploy` take; the service is named by the address. */
export const deployBody = z.strictObject(requestFields);

/** The same with the service. */
export const deployRequest = z.strictObject({ ref: serviceRef, ...requestFields });

export const savedPlan: z.ZodType<SavedPlan> = z.strictObject({
  ref: serviceRef,
  baseGeneration: z.number(),
  request: deployRequest,
  digest: z.string(),
}).meta({ id: "SavedPlan" });

/** A property for each of a type's, also for those that may be absent: a strict object refuses what it does not name. */
type ShapeOf<T> = { readonly [Key in keyof Required<T>]: z.ZodType<T[Key]> };

const instance = z.strictObject(
  {
    id: z.string(),
    vertex: z.string(),
    index: z.number(),
    host: z.string(),
    epoch: z.number(),
    want: z.enum(["running", "stopped", "absent"]),
    revision: z.number(),
    plugin: z.string(),
    pluginDigest: z.string(),
    claims: z.array(z.strictObject({ kind: z.string(), key: z.string(), name: z.string() })),
    links: z.record(z.string(), z.string()).optional(),
    handsOver: z.literal(true).optional(),
    purges: z.literal(true).optional(),
    ejected: z.literal(true).optional(),
    rests: z.literal(true).optional(),
    restores: z.string().optional(),
    moves: z.strictObject(
      {
        id: z.string(),
        to: z.string(),
        bytesPerSecond: z.number().optional(),
        isThorough: z.literal(true).optional(),
      } satisfies ShapeOf<NonNullable<Instance["moves"]>>,
    ).optional(),
    stopped: z.strictObject(
      {
        at: z.string(),
        by: z.string(),
        hold: z.string().optional(),
      } satisfies ShapeOf<NonNullable<Instance["stopped"]>>,
    ).optional(),
    stranded: z.literal(true).optional(),
  } satisfies ShapeOf<Instance>,
).meta({ id: "Instance" });

const servicePlan: z.ZodType<PlanView["service"]> = z.strictObject({
  ref: serviceRef,
  baseGeneration: z.number(),
  instances: z.array(instance),
  changes: z.array(z.strictObject({
    id: z.string(),
    change: z.enum(["create", "update", "move", "remove", "unchanged"]),
    host: z.string(),
    reasons: texts,
    away: z.enum(["only", "together"]).optional(),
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

const shownStep: z.ZodType<ShownStep> = z.strictObject({
  ...stepFields,
  text: z.string().optional(),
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

const shownHostPlan: z.ZodType<ShownHostPlan> = z.strictObject({
  ...hostPlanFields,
  steps: z.array(shownStep),
}).meta({ id: "HostPlan" });

/** What agents answer each other. */
export const hostPlan: z.ZodType<HostPlan> = z.strictObject({
  ...hostPlanFields,
  steps: z.array(z.strictObject(stepFields)),
  files: z.record(z.string(), z.string()).optional(),
});

export const planView: z.ZodType<PlanView> = z.strictObject({
  service: servicePlan,
  hosts: z.array(shownHostPlan),
  problems,
  isUpToDate: z.literal(true).optional(),
  saved: savedPlan,
}).meta({ id: "Plan" });

export const deployAnswer: z.ZodType<DeployAnswer> = z.strictObject({
  generation: z.number(),
  changed: z.boolean(),
  underway: z.literal(true).optional(),
  request: z.number().optional(),
  plan: planView.optional(),
  problems,
}).meta({ id: "DeployAnswer" });

export const ejectAnswer: z.ZodType<EjectAnswer> = z.strictObject({
  generation: z.number(),
  changed: z.boolean(),
  underway: z.literal(true).optional(),
  request: z.number().optional(),
  problems,
  left: z.array(z.strictObject({
    host: z.string(),
    isAway: z.boolean(),
    units: texts,
    paths: texts,
    ports: texts,
  })),
}).meta({ id: "EjectAnswer" });

export const hostPlanRequest: z.ZodType<HostPlanRequest> = z.strictObject({
  ref: serviceRef,
  clout: json,
  instances: z.array(instance),
  plugins: z.record(z.string(), z.string()),
  template: packageRef,
  artifacts: z.record(z.string(), z.string()),
  jinja: z.record(z.string(), z.string()).optional(),
  isFresh: z.boolean().optional(),
});
