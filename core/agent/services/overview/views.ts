import * as z from "zod";
import { servicePhases } from "../../../base/mod.ts";
import { callerContext } from "../../runtime/api/access.ts";
import { type Infer, messageParts, problem, serviceRef, texts } from "../../runtime/api/schemas.ts";
import { serviceCauseKinds } from "../status/service_cause.ts";

/** A problem that needs an operator, with the instances that the problem affects. */
export const causeView = z.strictObject({
  /** An id that does not change while the cause persists. */
  id: z.string(),
  /** `change`: an update was rolled back. `place`: instances cannot be placed. `cluster`: no change is possible. `connection`: an account or server is gone. */
  kind: z.enum([
    ...serviceCauseKinds,
    "place",
    "cluster",
    "backup",
    "reboot",
    "heal",
    "memory",
    "tasks",
    "data",
  ]),
  title: z.string(),
  since: z.string().optional(),
  reason: z.string(),
  fix: z.string().optional(),
  parts: messageParts.optional(),
  log: texts,
  /** The failed instances. A long list is truncated; `count` is the total. */
  failed: z.array(
    z.strictObject({ ref: serviceRef, id: z.string(), host: z.string().optional() }),
  ),
  count: z.number(),
  /** The nodes of all failed instances, as `SERVICE/NODE`. Present only if `failed` is truncated. */
  nodes: texts.optional(),
  waiting: z.array(z.strictObject({ ref: serviceRef, node: z.string() })),
  host: z.string().optional(),
  /** The command that shows details. */
  command: z.string().optional(),
  /** The cause leaves the cluster ready. */
  isWarning: z.literal(true).optional(),
}).meta({
  id: "Cause",
  description: "A problem that an operator must fix, and the instances that it blocks",
});
export type CauseView = Infer<typeof causeView>;

/** For each node, the hosts of its instances as indexes into `ClusterOverview.hosts`; -1 means not placed. */
const copies = z.record(z.string(), z.array(z.number())).optional();

/** The cluster overview. To keep it small, it omits defaults: a live host, the default namespace, the phase `ready`. */
export const clusterOverview = z.strictObject({
  cluster: z.strictObject({ id: z.string(), name: z.string(), mode: z.enum(["system", "user"]) }),
  agent: z.strictObject({ host: z.string(), version: z.string() }),
  at: z.string(),
  role: z.enum(["administrator", "reader"]),
  context: callerContext.optional(),
  /** Set while shared storage is unreachable; the other fields then hold the last known state. */
  isolated: problem.optional(),
  /** The number of ready instances. Counts programs only, not ports or directories. */
  ready: z.number(),
  wanted: z.number(),
  hosts: z.array(z.strictObject({
    name: z.string(),
    id: z.string().optional(),
    address: z.string(),
    liveness: z.enum(["suspect", "dead", "left"]).optional(),
    restarting: z.literal(true).optional(),
    cordoned: z.literal(true).optional(),
    drained: z.literal(true).optional(),
    lost: z.literal(true).optional(),
    labels: z.record(z.string(), z.string()).optional(),
    /** Fractions of 1; `disk` is the fullest file system. */
    load: z.strictObject({ cpu: z.number(), memory: z.number(), disk: z.number() }).optional(),
  })),
  /** Unhealthy services first, then the most recently changed. */
  services: z.array(z.strictObject({
    name: z.string(),
    namespace: z.string().optional(),
    phase: z.enum(servicePhases).optional(),
    ...{ ready: copies, waits: copies, failed: copies, stopped: copies, moved: copies },
  })),
  /** Sites of one service that have the same verdict. `ready` is served, `degraded` may be served, and all but `ready` have a `cause`. */
  sites: z.array(z.strictObject({
    ref: serviceRef,
    urls: texts,
    state: z.enum(["ready", "degraded", "waits", "failed", "stopped"]),
    cause: z.string().optional(),
  })).optional(),
  causes: z.array(causeView),
}).meta({ id: "Board" });
export type ClusterOverview = Infer<typeof clusterOverview>;

export const doctorFinding = z.strictObject({
  check: z.string(),
  status: z.enum(["ok", "warning", "failed", "skipped"]),
  message: z.string(),
  fix: z.string().optional(),
  parts: messageParts.optional(),
}).meta({ id: "DoctorFinding" });
export type DoctorFinding = Infer<typeof doctorFinding>;

export type OverviewHost = ClusterOverview["hosts"][number];
export type OverviewReplicas = NonNullable<Infer<typeof copies>>;
export type OverviewSites = NonNullable<ClusterOverview["sites"]>[number];
export type OverviewService = ClusterOverview["services"][number];
