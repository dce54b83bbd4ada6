import * as z from "zod";
import { instancePhases, servicePhases } from "../../../base/mod.ts";
import {
  type Infer,
  jsonObject,
  messageParts,
  serviceRef,
  texts,
} from "../../runtime/api/schemas.ts";
import { serviceCause } from "../status/service_cause.ts";

export const serviceFields = {
  ref: serviceRef,
  template: z.string(),
  generation: z.number(),
  phase: z.enum(servicePhases),
  ready: z.number(),
  wanted: z.number(),
  changed: z.string(),
  /** The parent service, and its instance that deployed this service. */
  parent: z.strictObject({ service: z.string(), by: z.string() }).optional(),
  stopped: z.array(z.strictObject({ instance: z.string(), at: z.string(), by: z.string() }))
    .optional(),
  eachHost: z.array(z.strictObject({ node: z.string(), ready: z.number(), wanted: z.number() }))
    .optional(),
  /** The URLs of the service's sites. */
  urls: texts.optional(),
  /** Set while an update is held: the programs that run the new version, and those that wait for the update to continue. */
  held: z.strictObject({ canaries: texts, waiting: texts }).optional(),
  /** The reason that the service is not ready. */
  why: z.string().optional(),
  causes: z.array(serviceCause).optional(),
};

export const serviceView = z.strictObject(serviceFields)
  .meta({ id: "Service" });
export type ServiceView = Infer<typeof serviceView>;
/** A view without the status, which `viewService` adds. `why` describes only a held update. */
export type ServiceFacts = Omit<ServiceView, "phase" | "causes">;

export const failureParts = {
  reason: z.string().optional(),
  exitCode: z.number().optional(),
  /** The last log lines before the failure, oldest first. */
  log: texts.optional(),
  fix: z.string().optional(),
  parts: messageParts.optional(),
};

export const instanceView = z.strictObject({
  ref: serviceRef,
  id: z.string(),
  node: z.string().optional(),
  /** The instance is a program, not a resource such as a port. */
  runs: z.literal(true).optional(),
  /** The instance is the temporary replica of a start-first update, or belongs to that replica. */
  isSurge: z.literal(true).optional(),
  isJob: z.literal(true).optional(),
  /** The image that the template names, or the name of the built image. */
  image: z.string().optional(),
  type: z.string(),
  host: z.string(),
  want: z.string(),
  phase: z.enum([...instancePhases, "removing"]),
  state: z.enum(["ready", "waits", "failed", "stopped", "moved"]),
  why: z.string().optional(),
  ...failureParts,
  restarts: z.number().optional(),
  /** A problem code, possibly of a newer version. */
  code: z.string().optional(),
  since: z.string().optional(),
  plugin: z.string(),
  claims: texts,
  owned: texts,
  attributes: jsonObject,
}).meta({ id: "InstanceView" });
export type InstanceView = Infer<typeof instanceView>;

export const connectionView = z.strictObject({
  ref: serviceRef,
  id: z.string(),
  type: z.string(),
  source: z.string(),
  target: z.string(),
  /** The target's phase, or the connection's own phase if the target is ready. */
  phase: z.enum(instancePhases),
  since: z.string().optional(),
  why: z.string().optional(),
  attributes: jsonObject,
}).meta({ id: "Connection" });
export type ConnectionView = Infer<typeof connectionView>;

export type State = InstanceView["state"];
export type FailureParts = Pick<InstanceView, keyof typeof failureParts>;
export type EachHostView = NonNullable<ServiceView["eachHost"]>[number];
