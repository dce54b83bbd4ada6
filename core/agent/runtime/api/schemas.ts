/** Schemas that several API operations share. */

import * as z from "zod";
import {
  instancePhases,
  type Json,
  type MessagePart,
  type Problem,
  type ProblemCode,
  problemCodes,
  servicePhases,
  type ServiceRef,
  type WaitCode,
  waitCodes,
} from "../../../base/mod.ts";
import type { Handover, HandoverPort, Instance } from "../../../plan/mod.ts";

/** Like `z.infer`, but deeply readonly. */
export type Infer<Schema> = DeepReadonly<z.output<Schema>>;

type DeepReadonly<T> = Json extends T ? T
  : T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> }
  : T;

export const json: z.ZodType<Json> = z.lazy(() =>
  z.union([
    z.null(),
    z.boolean(),
    z.number(),
    z.string(),
    z.array(json),
    z.record(z.string(), json),
  ])
).meta({ id: "Json" });

export const jsonObject = z.record(z.string(), json);

export const texts = z.array(z.string());

export const dnsLabel = z.string().regex(
  /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/,
  "is not a DNS label (lower-case letters, digits and dashes)",
);

export const serviceRef: z.ZodType<ServiceRef> = z.strictObject({
  namespace: dnsLabel,
  service: dnsLabel,
}).meta({ id: "ServiceRef" });

const where = z.strictObject({
  position: z.strictObject({
    file: z.string(),
    line: z.number(),
    column: z.number(),
    endLine: z.number().optional(),
    endColumn: z.number().optional(),
  }).optional(),
  path: z.string().optional(),
  host: z.string().optional(),
  subject: z.string().optional(),
  subjects: z.array(z.string()).optional(),
}).meta({ id: "Where" });

const messagePart: z.ZodType<MessagePart> = z.union([
  z.string(),
  z.strictObject({
    command: z.string(),
    target: z.enum(["host", "administrator", "defaultNamespace"]).optional(),
  }),
  z.strictObject({ template: z.string(), compose: z.string() }),
]);

export const messageParts = z.record(z.string(), z.array(messagePart).readonly()).meta({
  id: "MessageParts",
  description: "The text, suggested commands and settings of which a message field consists",
});

export const problem: z.ZodType<Problem> = z.strictObject({
  code: z.enum(Object.keys(problemCodes) as [ProblemCode, ...ProblemCode[]]),
  severity: z.enum(["error", "warning"]),
  what: z.string(),
  where: where.optional(),
  why: z.string().optional(),
  fix: z.string().optional(),
  parts: messageParts.optional(),
  replacement: z.string().optional(),
  get cause(): z.ZodOptional<z.ZodType<Problem>> {
    return problem.optional();
  },
}).meta({ id: "Problem", description: "What went wrong, where, why, and how to fix it" });

export const problems = z.array(problem);

export const reasonCode = z.enum(
  Object.keys({ ...problemCodes, ...waitCodes }) as [WaitCode | ProblemCode],
);

/** The body of every error response. */
export const failure: z.ZodType<{ problems: readonly Problem[] }> = z.strictObject({ problems })
  .meta({ id: "Failure" });

export const packageKind = z.enum(["template", "profile", "plugin"]);

export const packageFields = {
  namespace: z.string(),
  kind: packageKind,
  name: z.string(),
  digest: z.string(),
};

export const packageRef = z.strictObject(packageFields);

/** Requires a schema for every property, including optional ones, because a strict object rejects unknown properties. */
type ShapeOf<T> = { readonly [Key in keyof Required<T>]: z.ZodType<T[Key]> };

const handoverSchema = z.strictObject(
  {
    successors: z.array(z.string()),
    clients: z.array(z.string()),
    ports: z.array(z.strictObject(
      {
        id: z.string(),
        formerId: z.string().optional(),
        kind: z.string(),
        number: z.number(),
        inside: z.number().optional(),
        sites: z.array(z.string()),
      } satisfies ShapeOf<HandoverPort>,
    )),
    aliases: z.array(z.string()).optional(),
    uses: z.array(z.string()),
    hasTeardown: z.literal(true).optional(),
    outlastsTeardown: z.literal(true).optional(),
    precedes: z.array(z.string()),
  } satisfies ShapeOf<Handover>,
);

export const instanceSchema = z.strictObject(
  {
    id: z.string(),
    vertex: z.string(),
    index: z.number(),
    host: z.string(),
    epoch: z.number(),
    want: z.enum(["running", "stopped", "absent"]),
    revision: z.number(),
    imageRevision: z.number().optional(),
    plugin: z.string(),
    pluginDigest: z.string(),
    claims: z.array(z.strictObject({ kind: z.string(), key: z.string(), name: z.string() })),
    links: z.record(z.string(), z.string()).optional(),
    handsOver: z.literal(true).optional(),
    handover: handoverSchema.optional(),
    purges: z.literal(true).optional(),
    purgesKept: z.literal(true).optional(),
    ejected: z.literal(true).optional(),
    rests: z.literal(true).optional(),
    restores: z.string().optional(),
    restoring: z.string().optional(),
    restoreCount: z.number().optional(),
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
    surge: z.string().optional(),
    replaces: z.string().optional(),
    slot: z.string().optional(),
    onHold: z.literal(true).optional(),
    placedByUser: z.literal(true).optional(),
  } satisfies ShapeOf<Instance>,
).meta({ id: "Instance" });

/** A query parameter that may be repeated. */
export const repeatable = z.union([z.string().transform((text) => [text]), z.array(z.string())]);

export const shortText = z.string().min(1).max(255);

export const servicePath = z.strictObject({ namespace: dnsLabel, name: dnsLabel });

export const namePath = z.strictObject({ name: dnsLabel });

export const namespaceQuery = z.strictObject({ namespace: dnsLabel.optional() });

export const serviceQuery = namespaceQuery.extend({ service: dnsLabel.optional() });
export type ServiceFilter = Infer<typeof serviceQuery>;

/** The value of a secret, in base64. */
export const secretValue = z.base64().max(128 * 1_024);

/** The phase of a service or of an instance. */
export const anyPhase = z.enum([...servicePhases, ...instancePhases]);
