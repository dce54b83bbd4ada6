import * as z from "zod";
import type { TypeDetail, TypeSummary, ValueDefinition } from "../../../tosca/mod.ts";
import {
  type Infer,
  json,
  jsonObject,
  namespaceQuery,
  packageFields,
  problems,
  texts,
} from "../../runtime/api/schemas.ts";

const typeKind = z.enum([
  "node",
  "capability",
  "relationship",
  "policy",
  "group",
  "data",
  "interface",
  "artifact",
]);

export const fileDigest = z.string().regex(/^sha256:[0-9a-f]{64}$/);

const byteCount = z.number().int().min(0);

export const filePart = z.strictObject({
  executable: z.boolean(),
  sizeBytes: byteCount,
  attempt: z.uuid(),
  offset: byteCount,
  base64: z.base64(),
}).meta({
  id: "FilePart",
  description: "A part of a large file; an empty part asks how many bytes the agent has",
});

export const upload = z.strictObject({
  /** By path in the package: the content, or the digest of a file that was uploaded with `sendFile`. */
  files: z.record(
    z.string(),
    z.union([
      z.strictObject({ base64: z.base64(), executable: z.boolean() }),
      z.strictObject({ digest: fileDigest, executable: z.boolean() }),
    ]),
  ),
  /** The main template file. Optional if there is only one. */
  entry: z.string().optional(),
}).meta({ id: "Upload", description: "Files of a template, profile or plugin" });
export type Upload = Infer<typeof upload>;

export const registerAnswer = z.strictObject({
  package: z.strictObject(packageFields),
  changed: z.boolean(),
  problems,
  /** Permissions that the plugin has gained: commands, paths, plugins and hosts. */
  reach: texts.optional(),
}).meta({ id: "RegisterAnswer" });
export type RegisterAnswer = Infer<typeof registerAnswer>;

const packageViewFields = {
  ...packageFields,
  registered: z.string(),
  description: z.string().optional(),
  usedBy: texts,
};

export const packageView = z.strictObject(packageViewFields)
  .meta({ id: "Package" });
export type PackageView = Infer<typeof packageView>;

export const packageDetail = z.strictObject({
  ...packageViewFields,
  files: z.array(z.strictObject({ path: z.string(), sizeBytes: z.number() })),
  facts: jsonObject,
}).meta({ id: "PackageDetail" });
export type PackageDetail = Infer<typeof packageDetail>;

export const registeredProfile = z.strictObject({
  name: z.string(),
  files: z.record(z.string(), z.base64()),
}).meta({ id: "RegisteredProfile" });
export type RegisteredProfile = Infer<typeof registeredProfile>;

const described = { name: z.string(), description: z.string().optional() };

const cardinality = z.number().int().min(0);

const summaryFields = {
  ...described,
  kind: typeKind,
  profile: z.string(),
  derivedFrom: z.string().optional(),
};

export const typeSummary: z.ZodType<TypeSummary> = z.strictObject(summaryFields)
  .meta({ id: "Type" });

export const valueFields = {
  ...described,
  type: z.string(),
  required: z.boolean().optional(),
  default: json.optional(),
  fixed: json.optional(),
  constraints: texts,
};

const valueDefinition: z.ZodType<ValueDefinition> = z.strictObject(valueFields)
  .meta({ id: "ValueDefinition" });

export const typeDetail: z.ZodType<TypeDetail> = z.strictObject({
  ...summaryFields,
  ancestors: texts,
  properties: z.array(valueDefinition),
  attributes: z.array(valueDefinition),
  capabilities: z.array(z.strictObject({ ...described, type: z.string() })),
  requirements: z.array(z.strictObject({
    ...described,
    node: z.string().optional(),
    capability: z.string().optional(),
    relationship: z.string().optional(),
    min: cardinality,
    max: cardinality.optional(),
  })),
  interfaces: z.array(z.strictObject({
    name: z.string(),
    type: z.string(),
    operations: z.array(z.strictObject(described)),
  })),
  constraints: texts,
  units: texts.optional(),
  example: z.string().optional(),
}).meta({ id: "TypeDetail" });

export const typeFilter = namespaceQuery.extend({ kind: typeKind.optional() });

export type TypeFilter = Infer<typeof typeFilter>;

export interface RegisterOptions {
  readonly namespace: string;
  readonly name?: string;
}
