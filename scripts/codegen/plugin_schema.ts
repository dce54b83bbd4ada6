/**
 * Generates the JSON schema of the plugin contract, `plugin-pdk/contract/schema.json`, from `core/plugin/contract.ts`.
 *
 *     deno run -A scripts/codegen/plugin_schema.ts
 *
 * The kits' types are generated from the schema. A test checks that the schema is up to date.
 */
import { createGenerator } from "ts-json-schema-generator";

const root = new URL("../..", import.meta.url).pathname;
export const schemaPath = `${root}plugin-pdk/contract/schema.json`;

/** The top-level message types. All other contract types are reachable from these types. */
const roots = ["Request", "Response", "HostFunctionInputs", "HostFunctionOutputs"];

/** Returns the contents of the schema file. */
export function contractSchema(): string {
  const path = `${root}core/plugin/contract.ts`;
  const generator = createGenerator({
    path,
    skipTypeCheck: true,
    additionalProperties: true,
    jsDoc: "extended",
  });
  const definitions = Object.assign(
    {},
    ...roots.map((type) => generator.createSchema(type).definitions),
  ) as Record<string, unknown>;
  const names = Object.keys(definitions).sort();
  const schema = {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "The contract between Khutulun and its plugins",
    definitions: Object.fromEntries(
      names.map((name) => [name, withIntegers(name, definitions[name])]),
    ),
  };
  return `${JSON.stringify(schema, undefined, 2)}\n`;
}

/**
 * Replaces `number` with `integer`, because TypeScript has no integer type. Only user values (`Json`) can be
 * fractional.
 */
function withIntegers(name: string, definition: unknown): unknown {
  if (name === "Json") return definition;
  const integer = (key: string, value: unknown) =>
    key === "type" && value === "number" ? "integer" : value;
  return JSON.parse(JSON.stringify(definition, integer));
}

if (import.meta.main) await Deno.writeTextFile(schemaPath, contractSchema());
