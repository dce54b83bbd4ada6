import * as z from "zod";
import { type AnyOperation, declarations, failure } from "../../agent/mod.ts";
import {
  type OperationKind,
  type OperationName,
  operations,
  type OperationShape,
} from "../operations.ts";

/** Generates the API's OpenAPI 3.1 document from the server's validation schemas. */
export function openApi(version: string): Record<string, unknown> {
  const components: Record<string, unknown> = {};
  const paths: Record<string, Record<string, unknown>> = {};
  for (const [name, shape] of Object.entries(operations) as [OperationName, OperationShape][]) {
    (paths[shape.path] ??= {})[shape.method.toLowerCase()] = describe(
      name,
      shape,
      declarations[name],
      components,
    );
  }
  return {
    openapi: "3.1.0",
    info: { title: "Khutulun", version },
    paths,
    components: { schemas: components },
  };
}

const mediaTypes: Partial<Record<OperationKind, string>> = {
  text: "text/plain",
  events: "text/event-stream",
};

function describe(
  name: string,
  shape: OperationShape,
  schemas: AnyOperation,
  components: Record<string, unknown>,
): Record<string, unknown> {
  const mediaType = mediaTypes[shape.kind] ?? "application/json";
  const answer = shape.kind === "duplex"
    ? { "101": { description: "A bidirectional byte stream over a WebSocket" } }
    : {
      "200": {
        description: shape.kind === "events" ? "Server-sent events with JSON data" : "Success",
        content: { [mediaType]: { schema: jsonSchema(schemas.response, "output", components) } },
      },
    };
  return {
    operationId: name,
    summary: shape.summary,
    "x-access": schemas.access,
    parameters: [
      ...parameters(schemas.path, "path", components),
      ...parameters(schemas.query, "query", components),
    ],
    ...(schemas.body && {
      requestBody: {
        required: true,
        content: { "application/json": { schema: jsonSchema(schemas.body, "input", components) } },
      },
    }),
    responses: {
      ...answer,
      default: {
        description: "Failure: each problem describes a cause and its fix",
        content: { "application/json": { schema: jsonSchema(failure, "output", components) } },
      },
    },
  };
}

function parameters(
  schema: z.ZodType | undefined,
  place: "path" | "query",
  components: Record<string, unknown>,
): unknown[] {
  if (!schema) return [];
  const object = jsonSchema(schema, "input", components) as {
    properties?: Record<string, unknown>;
    required?: string[];
  };
  return Object.entries(object.properties ?? {}).map(([name, schema]) => ({
    name,
    in: place,
    required: object.required?.includes(name) ?? false,
    schema,
  }));
}

/** Converts a schema to JSON Schema. Named subschemas become components. */
function jsonSchema(
  schema: z.ZodType,
  io: "input" | "output",
  components: Record<string, unknown>,
): Record<string, unknown> {
  const generated = z.toJSONSchema(schema, { io, unrepresentable: "any" }) as Record<
    string,
    unknown
  >;
  delete generated.$schema;
  const id = schema.meta()?.id;
  const moved = moveReferences(generated, id) as Record<string, unknown>;
  const definitions = (moved.$defs ?? {}) as Record<string, unknown>;
  delete moved.$defs;
  Object.assign(components, definitions);
  if (!id || moved.$ref) return moved;
  components[id] = moved;
  return { $ref: `#/components/schemas/${id}` };
}

/**
 * Rewrites a schema's `$ref`s to point to the OpenAPI document's components. `root` is the schema's own component name.
 */
function moveReferences(value: unknown, root: string | undefined): unknown {
  if (Array.isArray(value)) return value.map((each) => moveReferences(each, root));
  if (typeof value !== "object" || value === null) return value;
  const isName = ([key, each]: [string, unknown]) => key === "id" && typeof each === "string";
  return Object.fromEntries(
    Object.entries(value).filter((entry) => !isName(entry)).map(([key, each]) => [
      key,
      key === "$ref" && typeof each === "string"
        ? `#/components/schemas/${each === "#" ? root : each.replace("#/$defs/", "")}`
        : moveReferences(each, root),
    ]),
  );
}
