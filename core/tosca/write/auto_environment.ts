/**
 * Compiles the property `auto_environment` of the profile 1.1 to ordinary `$get_attribute` calls in `environment`,
 * `command` and similar properties. Agents and plugins therefore treat the short form exactly like the long form.
 *
 * The property itself is removed from the graph. A plugin that still receives it knows that an older compiler has
 * ignored it, and rejects the instance.
 */
import { nearest } from "../../base/mod.ts";
import { Call, type Value, type ValueMap } from "../../clout/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { formatNames } from "../read/grammar.ts";
import { type Finding, placeOf, type Report } from "../read/report.ts";
import { type AutomaticVariable, automaticVariables, portNameOf } from "./automatic_variables.ts";
import { ReferenceResolver, withReferences } from "./variable_references.ts";

const flag = "auto_environment";
/** The properties, besides `environment`, that may contain references. */
const expandedProperties = ["command", "entrypoint", "working_directory"];

/** Returns a node's properties with its automatic variables added and its references expanded. */
export function withAutoEnvironment(
  service: Instantiation,
  node: GraphNode,
  written: ValueMap,
  isOnByDefault: boolean,
): ValueMap {
  if (!written.has(flag) && !isOnByDefault || !isProfileProperty(node, flag)) return written;
  const properties = new Map(written);
  properties.delete(flag);
  if (written.get(flag) === false) return properties;
  const { report } = service.model;
  const unknown = [flag, "environment"].find((name) => written.get(name) instanceof Call);
  if (unknown !== undefined) {
    // Validation has no values for required inputs, so the value may still be known at the deploy.
    if (!service.isLenient) reportUnknownValue(report, node, unknown);
    return properties;
  }
  const explicit = withReferences(node.properties.get("environment"));
  if (!(explicit instanceof Map)) return properties; // The invalid value was already reported.

  const secrets = new Set(["secrets", "secret_values"].flatMap((name) => {
    const value = written.get(name);
    return value instanceof Map ? [...value.keys()] : [];
  }));
  const automatic = distinctVariables(report, node, (name) => explicit.has(name), secrets);
  const variables = new Map(automatic);
  const pending = new Set<string>(explicit.keys());
  const mayLackVariables = (service.isLenient || report.errorCount > 0) &&
    hasUnknownTargets(service, node);
  const lookup = (name: string, at: YamlNode): Value | undefined => {
    if (variables.has(name) && !pending.has(name) && !secrets.has(name)) return variables.get(name);
    if (mayLackVariables && !pending.has(name) && !secrets.has(name)) return undefined;
    const finding = explainReference(name, { pending, secrets, names: [...variables.keys()] });
    const what = `Cannot expand {{${name}}} in node template "${node.template.name}"`;
    report.error("TOSCA_VARIABLE", at, { what, ...finding, topic: name });
  };

  const resolver = new ReferenceResolver(report);
  for (const [name, value] of explicit) {
    // A variable that refers to its own name gets the automatic value.
    pending.delete(name);
    variables.set(name, resolver.resolve(value, lookup));
  }
  properties.set("environment", variables);
  for (const name of expandedProperties.filter((each) => isProfileProperty(node, each))) {
    const value = withReferences(node.properties.get(name));
    if (value !== undefined) properties.set(name, resolver.resolve(value, lookup));
  }
  return properties;
}

/** Whether a property comes from the profile 1.1, and not from a template's own type. */
function isProfileProperty({ type }: GraphNode, name: string): boolean {
  if (type.own.includes(name)) return false;
  for (let each: typeof type | undefined = type; each; each = each.parent as typeof each) {
    if (each.fullName.startsWith("org.khutulun:1.1::")) return each.properties.has(name);
  }
  return false;
}

/** Returns the automatic variables by name, and reports a name that stands for two different targets. */
function distinctVariables(
  report: Report,
  node: GraphNode,
  isExplicit: (name: string) => boolean,
  secrets: ReadonlySet<string>,
): ValueMap {
  const found = new Map<string, AutomaticVariable>();
  for (const variable of automaticVariables(node)) {
    const { name, edge } = variable;
    if (secrets.has(name)) continue;
    const first = found.get(name)?.edge;
    if (first === undefined) found.set(name, variable);
    else if (first.target !== edge.target && !isExplicit(name)) {
      report.error("TOSCA_VARIABLE", edge.at, {
        what: `Cannot give node template "${node.template.name}" the variable ${name} twice`,
        why: `The nodes "${first.target.id}" (required at ${placeOf(first.at)}) and ` +
          `"${edge.target.id}" map to the same variable name`,
        fix: `Rename one of the two nodes, or remove "${flag}"`,
        topic: flag,
      });
    }
  }
  return new Map([...found].map(([name, { value }]) => [name, value]));
}

/** Whether a relationship may be missing or get another name, because of a missing input, an outer service or an error. */
function hasUnknownTargets(service: Instantiation, { edges, template }: GraphNode): boolean {
  const all = [...edges.values()].flat();
  const prefix = `${template.name}/`;
  return [...service.options.externallyFulfilled].some((key) => key.startsWith(prefix)) ||
    all.some((edge) => edge.target.isExternal || portNameOf(edge) instanceof Call) ||
    (template.definition.requirements ?? []).some(({ key, value }) =>
      value.count !== undefined || !all.some(({ at }) => at === key)
    );
}

interface Variables {
  readonly names: readonly string[];
  /** The entries of `environment` that follow the current entry. */
  readonly pending: ReadonlySet<string>;
  readonly secrets: ReadonlySet<string>;
}

function explainReference(
  name: string,
  { names, pending, secrets }: Variables,
): Pick<Finding, "why" | "fix"> {
  if (secrets.has(name)) {
    return {
      why: `${name} is the variable of a secret, which only the running program can read`,
      fix: "Read the variable in the program, or write { $secret: NAME } in the command",
    };
  }
  if (pending.has(name)) {
    return {
      why: `${name} is set further down in "environment"`,
      fix: `Move ${name} above this entry`,
    };
  }
  const near = nearest(name.toUpperCase(), names);
  const advice = near === undefined
    ? "Add the missing requirement or variable."
    : `Did you mean {{${near}}}?`;
  return {
    why: `The node has no variable ${name}. Its variables are: ${formatNames(names)}`,
    fix: `${advice} For the literal text, write {{!${name}}}`,
  };
}

function reportUnknownValue(report: Report, node: GraphNode, name: string): void {
  const at = node.properties.get(name)?.expression?.at ?? node.template.key;
  report.error("TOSCA_VARIABLE", at, {
    what: `Cannot set the automatic variables of node template "${node.template.name}"`,
    why: `The property "${name}" is known only at run time`,
    fix: name === flag
      ? "Write true or false, or use an input"
      : "Write the map's keys in the template. The values may be attributes",
  });
}
