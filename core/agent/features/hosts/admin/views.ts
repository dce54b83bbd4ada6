/** Schemas of hosts and of the cluster status. */

import * as z from "zod";
import { impact, planView, savedPlan } from "../../../engine/deploy/requests.ts";
import {
  type Infer,
  jsonObject,
  problems,
  serviceRef,
  texts,
} from "../../../runtime/api/schemas.ts";
import { causeView } from "../../../services/overview/views.ts";
import { instanceView, serviceView } from "../../../services/state/views.ts";

const hostFields = {
  id: z.string(),
  name: z.string(),
  address: z.string(),
  gossip: z.string(),
  api: z.string(),
  mode: z.enum(["system", "user"]),
  systemd: z.enum(["system", "user", "none"]),
  version: z.string(),
  formats: z.array(z.number()),
  boot: z.string(),
  facts: jsonObject,
  liveness: z.enum(["alive", "suspect", "dead", "left"]),
  /** The agent announced a restart; its instances keep running. */
  restarting: z.boolean().optional(),
  instances: z.number(),
  claims: z.array(z.strictObject({ claim: z.string(), holder: z.string() })),
  reservations: z.array(
    z.strictObject({ holder: z.string(), cpus: z.number(), memoryBytes: z.number() }),
  ).optional(),
  labels: z.record(z.string(), z.string()),
  cordoned: z.boolean(),
  drained: z.boolean(),
  lost: z.boolean().optional(),
  /** Absent if the host is down or runs an older version. */
  load: z.strictObject({
    cpu: z.number(),
    memory: z.number(),
    disk: z.number(),
    at: z.string(),
  }).optional(),
};

export const hostView = z.strictObject(hostFields).meta({ id: "Host" });
export type HostView = Infer<typeof hostView>;

export const hostDetail = z.strictObject({
  ...hostFields,
  placed: z.array(instanceView),
}).meta({ id: "HostDetail" });
export type HostDetail = Infer<typeof hostDetail>;

export const hostLabel = z.string()
  .regex(/^[A-Za-z0-9]([A-Za-z0-9._/-]{0,62})$/, "is not the name of a label");

/** Absent fields stay unchanged. A `null` label is removed. */
export const hostChange = z.strictObject({
  labels: z.record(
    hostLabel,
    z.string().max(253).nullable(),
  ).optional(),
  cordoned: z.boolean().optional(),
  drained: z.boolean().optional(),
  /** Whether a drain moves instances with their data. By default they stay. */
  data: z.enum(["move", "leave"]).optional(),
  dryRun: z.boolean().optional(),
  /** Plans from a dry run. The change is rejected if its plans differ. */
  plans: z.array(savedPlan).optional(),
}).meta({ id: "HostChange" });
export type HostChange = Infer<typeof hostChange>;

export const hostAnswer = z.strictObject({
  changed: z.boolean(),
  host: hostView,
  /** The services that were placed again. */
  services: z.array(z.strictObject({
    ref: serviceRef,
    generation: z.number(),
    changed: z.boolean(),
    problems,
    impact: impact.optional(),
    /** The ids of the data moves that a drain has started. The events of a move have its id. */
    moves: z.array(z.string()).optional(),
  })),
  plans: z.array(planView).optional(),
}).meta({ id: "HostAnswer" });
export type HostAnswer = Infer<typeof hostAnswer>;

export const clusterStatus = z.strictObject({
  id: z.string(),
  name: z.string(),
  mode: z.enum(["system", "user"]),
  created: z.string(),
  phase: z.enum(["ready", "degraded"]),
  hosts: z.array(hostView),
  services: z.array(serviceView),
  notes: texts,
  causes: z.array(causeView),
  /** The notes that no cause explains. */
  remarks: texts,
}).meta({ id: "ClusterStatus" });
export type ClusterStatus = Infer<typeof clusterStatus>;
