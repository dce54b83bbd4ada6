/** Schemas of status, events, logs and `why`. */

import * as z from "zod";
import type { Message, ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import { callerContext } from "../../../runtime/api/access.ts";
import {
  anyPhase,
  type Infer,
  json,
  jsonObject,
  problem,
  problems,
  serviceRef,
  texts,
} from "../../../runtime/api/schemas.ts";
import { valueFields } from "../../../services/packages/views.ts";
import {
  connectionView,
  failureParts,
  instanceView,
  serviceFields,
} from "../../../services/state/views.ts";

export const serviceOptions = z.strictObject({
  inputs: z.array(
    z.strictObject({
      ...valueFields,
      allowed: z.array(json).optional(),
      value: json.optional(),
      /** The input is marked as secret, so `value` and `default` are placeholders. */
      isSecret: z.literal(true).optional(),
    }),
  ),
  scalable: z.array(z.strictObject({
    node: z.string(),
    count: z.number(),
    min: z.number().optional(),
    why: z.string().optional(),
  })),
}).meta({ id: "ServiceOptions" });
export type ServiceOptions = Infer<typeof serviceOptions>;

export const serviceDetail = z.strictObject({
  ...serviceFields,
  /** The restricted sites among `urls`, with the settings that keep some clients out. */
  restricted: z.array(z.strictObject({ url: z.string(), by: z.array(z.enum(["allow", "login"])) }))
    .optional(),
  inputs: jsonObject,
  outputs: jsonObject,
  /** For each output without a value, the reason. */
  waitingOutputs: z.record(z.string(), z.string()).optional(),
  instances: z.array(instanceView),
  connections: z.array(connectionView),
  history: z.array(z.strictObject({ generation: z.number(), at: z.string(), by: z.string() })),
  problems,
}).meta({ id: "ServiceDetail" });
export type ServiceDetail = Infer<typeof serviceDetail>;

const eventFields = {
  id: z.string(),
  at: z.string(),
  host: z.string(),
  namespace: z.string().optional(),
  service: z.string().optional(),
  item: z.string().optional(),
  type: z.string(),
  message: z.string(),
  data: jsonObject.optional(),
};

export const stateEvent: z.ZodType<StateEvent> = z.strictObject(eventFields).meta({ id: "Event" });

/** A unit or container that belongs to no service. */
export const foundService = z.strictObject({
  host: z.string(),
  unit: z.string().optional(),
  container: z.string().optional(),
  /** The OS package that installed the unit. */
  package: z.string().optional(),
  pid: z.number(),
  since: z.string(),
  ports: texts,
}).meta({ id: "FoundService" });
export type FoundService = Infer<typeof foundService>;

export const explanation = z.strictObject({
  subject: z.string(),
  phase: anyPhase,
  lines: texts,
  ...failureParts,
  /** The chain of instances that the subject waits for, nearest first. */
  waitsFor: z.array(z.strictObject({ ref: serviceRef, id: z.string() })).optional(),
  events: z.array(z.strictObject({
    ...eventFields,
    /** The number of identical events that this entry represents, if more than one. */
    times: z.number().optional(),
    firstAt: z.string().optional(),
  })),
}).meta({ id: "Explanation" });
export type Explanation = Infer<typeof explanation>;

/** An explanation whose messages are not rendered yet. */
export interface ExplanationDraft extends Omit<Explanation, "lines" | "fix"> {
  readonly lines: readonly Message[];
  readonly fix?: Message;
}

export const logLine = z.strictObject({
  instance: z.string(),
  stream: z.enum(["stdout", "stderr"]),
  text: z.string(),
  at: z.string().optional(),
}).meta({ id: "LogLine" });

export const agentStatus = z.strictObject({
  version: z.string(),
  host: z.string(),
  cluster: z.strictObject({ id: z.string(), name: z.string(), mode: z.enum(["system", "user"]) }),
  /** The caller's role. Older agents omit it and accept only administrators. */
  role: z.enum(["administrator", "reader"]).optional(),
  context: callerContext.optional(),
  state: z.string(),
  systemd: z.enum(["system", "user", "none"]),
  /** Set while shared storage is unreachable. */
  isolated: problem.optional(),
  /** Set with `isolated`: the hosts as gossip reports them. */
  members: z.array(z.strictObject({
    name: z.string(),
    gossip: z.enum(["alive", "suspect", "dead", "left"]).optional(),
    storesState: z.boolean(),
  })).optional(),
  /** The hosts without any one of which the shared state is unreachable. */
  stateHosts: z.array(z.string()).optional(),
  plugins: z.array(
    z.strictObject({ name: z.string(), version: z.string(), digest: z.string() }),
  ),
}).meta({ id: "AgentStatus" });
export type AgentStatus = Infer<typeof agentStatus>;

export const namespaceView = z.strictObject({
  name: z.string(),
  services: z.number(),
  templates: z.number(),
  profiles: z.number(),
  plugins: z.number(),
}).meta({ id: "Namespace" });
export type NamespaceView = Infer<typeof namespaceView>;

export type ServiceInput = ServiceOptions["inputs"][number];
export type MergedEvent = Explanation["events"][number];

export interface EventFilter {
  readonly ref?: ServiceRef;
  readonly namespace?: string;
  /** The namespaces to which the caller is limited. */
  readonly namespaces?: readonly string[];
  /** Omits property values, which can come from inputs. */
  readonly hidesValues?: boolean;
  readonly item?: string;
  readonly limit?: number;
  readonly after?: string;
}
