import type { YamlNode } from "../../yaml/mod.ts";
import type { Entries, Entry } from "../read/grammar.ts";
import { type ParameterDefinition, readAsLongParameter } from "../read/parameter_definition.ts";
import { placeOf } from "../read/report.ts";
import type { Model, Parameter, ScopedValue, ToscaFile } from "./model.ts";
import { optionalDefaultFix } from "./properties.ts";
import { resolveSchema } from "./schema.ts";

/**
 * An `outgoing` parameter gets its value from the template. An `incoming` parameter gets its value from outside and may
 * be mapped to an attribute.
 */
export type Direction = "outgoing" | "incoming";

/** Resolves parameter definitions: the inherited parameters first, refined and extended by `own`. */
export function resolveParameters(
  model: Model,
  toscaFile: ToscaFile,
  own: Entries<ParameterDefinition> | undefined,
  options: {
    readonly noun: "input" | "output";
    readonly direction: Direction;
    readonly owner: string;
    readonly inherited?: ReadonlyMap<string, Parameter>;
    /** Whether the `type` keyname is mandatory. */
    readonly isTyped?: boolean;
  },
): ReadonlyMap<string, Parameter> {
  const parameters = new Map(options.inherited);
  for (const entry of own?.values() ?? []) {
    const label = `${options.noun} "${entry.name}" of ${options.owner}`;
    const inherited = parameters.get(entry.name);
    const result = resolveParameter(model, toscaFile, entry, inherited, options, label);
    if (result) parameters.set(entry.name, result);
  }
  return parameters;
}

function resolveParameter(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<ParameterDefinition>,
  inherited: Parameter | undefined,
  options: { direction: Direction; owner: string; isTyped?: boolean },
  label: string,
): Parameter | undefined {
  const definition = longForm(model, entry.value, options.direction, label);
  if (!definition) {
    return inherited ??
      {
        name: entry.name,
        key: entry.key,
        owner: options.owner,
        schema: undefined,
        isRequired: false,
      };
  }
  if (!checkForm(model, definition, inherited, options.direction, label, entry)) return inherited;
  const schema = definition.type || inherited?.schema
    ? resolveSchema(model, toscaFile, definition, label, inherited?.schema)
    : undefined;
  if (
    options.isTyped && !definition.isPartial && !definition.type && !inherited && !definition.value
  ) {
    model.report.error("TOSCA_KEYNAME_MISSING", entry.key, {
      what: `Cannot read ${label}: the mandatory keyname "type" is missing`,
      fix: 'Add "type"',
    });
  }
  const isRequired = definition.required?.value ?? inherited?.isRequired ?? true;
  if (inherited?.isRequired && !isRequired) {
    model.report.error("TOSCA_REQUIRED_REFINED", definition.required!.node, {
      what: `Cannot make ${label} optional: the refined definition requires it`,
      why: `It is required by ${inherited.owner} (${placeOf(inherited.key)})`,
      fix: 'Remove "required: false"',
    });
  }
  if (definition.default && !isRequired) {
    model.report.error("TOSCA_DEFAULT_OPTIONAL", definition.default.site ?? definition.default, {
      what: `Cannot give ${label} a default: it is not required`,
      why: "A parameter that is not required stays undefined without a value",
      fix: optionalDefaultFix(inherited),
    });
  }
  const scoped = (node: YamlNode | undefined, known: ScopedValue | undefined) =>
    node ? { node, toscaFile } : known;
  const result: Parameter = {
    name: entry.name,
    key: entry.key,
    owner: options.owner,
    schema,
    isRequired,
    ...optional("default", isRequired ? scoped(definition.default, inherited?.default) : undefined),
    ...optional("fixed", scoped(definition.value, inherited?.fixed)),
    ...optional("mapping", scoped(definition.mapping, inherited?.mapping)),
    ...(isMarkedSecret(definition) && { isSecret: true }),
  };
  if (schema && result.default) {
    const { default: value } = result;
    model.defer(() => model.checkTypeValue(value, schema, `the default of ${label}`));
  }
  return result;
}

/** The metadata key that marks a service's input as secret. */
export const secretMark = "khutulun.secret";

function isMarkedSecret({ metadata }: ParameterDefinition): boolean {
  const mark = metadata?.kind === "map" ? metadata.entry(secretMark)?.value : undefined;
  return mark?.kind === "scalar" && mark.value === true;
}

/** Checks that a parameter's value and mapping suit its direction and do not override a fixed value. */
function checkForm(
  model: Model,
  definition: ParameterDefinition,
  inherited: Parameter | undefined,
  direction: Direction,
  label: string,
  entry: Entry<ParameterDefinition>,
): boolean {
  const { value, mapping } = definition;
  const complain = (at: YamlNode, what: string, why: string, fix: string) => {
    model.report.error("TOSCA_PARAMETER", at.site ?? at, { what, why, fix });
    return false;
  };
  if (value && mapping) {
    return complain(
      mapping,
      `Cannot give ${label} both a value and a mapping`,
      "A value is only for outgoing parameters, and a mapping is only for incoming parameters",
      'Remove "value" or "mapping"',
    );
  }
  if (value && direction === "incoming") {
    return complain(
      value,
      `Cannot give ${label} a value: it is an incoming parameter`,
      "Incoming parameters may be mapped to an attribute, not given a value",
      'Write "default", or "mapping: [ SELF, ATTRIBUTE ]"',
    );
  }
  if (mapping && direction === "outgoing") {
    return complain(
      mapping,
      `Cannot map ${label}: it is an outgoing parameter`,
      "Outgoing parameters are given a value, not mapped to an attribute",
      'Give it a "value" in place of the mapping',
    );
  }
  const fixed = inherited?.fixed ?? inherited?.mapping;
  if (fixed && (value || mapping || definition.default)) {
    model.report.error("TOSCA_FIXED", entry.key, {
      what: `Cannot refine ${label}: its ${inherited?.fixed ? "value" : "mapping"} is fixed`,
      why: `It is fixed at ${placeOf(fixed.node)}`,
      fix: "Remove it here",
    });
    return false;
  }
  return true;
}

function longForm(
  model: Model,
  definition: ParameterDefinition,
  direction: Direction,
  label: string,
): ParameterDefinition | undefined {
  if (!definition.isShort) return definition;
  const { at } = definition;
  // The short notation of an incoming parameter is an attribute selection, which must be a list.
  if (direction === "incoming" && at.kind !== "list") {
    return readAsLongParameter(definition, model.report, label);
  }
  return direction === "outgoing" ? { at, value: at } : { at, mapping: at };
}

function optional<K extends string, V>(key: K, value: V | undefined): { [P in K]?: V } {
  return (value === undefined ? {} : { [key]: value }) as { [P in K]?: V };
}
