import type { Json } from "../../base/mod.ts";
import { toJson } from "../../yaml/mod.ts";
import { analyze, type CompileRequest } from "../compile/run.ts";
import { comparisonsIn, constraintsOf, describeSchema } from "../functions/describe_schema.ts";
import type { Parameter, Schema } from "../resolve/model.ts";
import type { InputDefinition } from "./views.ts";

/** Describes a service template's inputs in source order. Returns an empty list if the template cannot be read. */
export async function describeInputs(request: CompileRequest): Promise<InputDefinition[]> {
  const { parts } = (await analyze(request)).value ?? {};
  const written = parts?.definition.inputs;
  return [...parts?.parameters.values() ?? []].map((each) =>
    inputView(each, written?.get(each.name)?.value.description?.value)
  );
}

function inputView(parameter: Parameter, description: string | undefined): InputDefinition {
  const { name, schema, isRequired, default: standard } = parameter;
  const allowed = schema && allowedBy(schema);
  return {
    name,
    type: schema ? describeSchema(schema) : "?",
    ...(description !== undefined && { description: description.trim() }),
    required: isRequired && !standard,
    ...(standard && { default: toJson(standard.node) }),
    constraints: schema ? constraintsOf(schema) : [],
    ...(allowed && { allowed }),
  };
}

/** Returns the values of a schema's `$valid_values` clause, if any, so that a form can offer them as choices. */
function allowedBy({ type, clauses }: Schema): Json[] | undefined {
  const lists = [...type.clauses, ...clauses]
    .flatMap(({ expression }) => comparisonsIn(expression) ?? [])
    .flatMap(({ name, of, operand }) =>
      name === "valid_values" && of === "value" && operand.kind === "list" ? [operand.items] : []
    );
  return lists.at(-1)?.map((each) => toJson(each.at));
}
