/**
 * Checks a graph against the allow-list of confined namespaces. The check reads the compiled graph instead of the template, so
 * defaults, inputs, derived types and substitutions are already resolved. See `docs/design/confinement.md`.
 */

import {
  commonNamespace,
  type JsonObject,
  message,
  type Problem,
  problem,
  sameJson,
  type ServiceRef,
  type SourcePosition,
  suggest,
  theTemplate,
} from "../../../base/mod.ts";
import {
  type Artifact,
  type Clout,
  CloutIndex,
  type Edge,
  hasType,
  isDeferred,
  ownNames,
  type OwnValues,
  type Value,
  type ValueMap,
  valueToJson,
  type Vertex,
} from "../../../clout/mod.ts";
import type { ConfinementGrants } from "../../../store/mod.ts";
import { jobSecretsProperty } from "../../services/state/job_secrets.ts";
import { fileNameOf, isFolder } from "../../services/items/artifact_names.ts";
import type { PinnedPlugin, PluginResolver } from "../../services/packages/plugin_resolver.ts";
import { profileFile } from "../../services/packages/profile_files.ts";
import { substituteFile } from "../../services/packages/substitutes.ts";
import { jsonToValue } from "../../services/state/values.ts";
import { hasServiceIds } from "../../services/users/run_as.ts";
import {
  type ClassifiedKind,
  isBuiltIn,
  type PropertyRule,
  ruleFor,
  type TypeRule,
} from "./allow_list.ts";
import { type CheckContext, hasUserNamespace, valueChecks } from "./value_checks.ts";
import { refusedArguments } from "./container_options.ts";
import { imageTraitOf } from "../../../plugin/mod.ts";

export interface Confined {
  readonly ref: ServiceRef;
  readonly grants: ConfinementGrants;
  readonly resolver: Pick<PluginResolver, "forNode" | "forEdge">;
}

/** A refused part of an element, such as `the property "user"`, with the reason, and the part's path in the element. */
type Violation = readonly [part: string, why: string, path?: string];

interface Element {
  readonly types: readonly string[];
  readonly properties: ValueMap;
  readonly attributes?: ValueMap;
  readonly own?: OwnValues;
}

/** Names become parts of paths, unit names and arguments. */
const plainName = /^\w[\w.-]*$/;

/** The metadata keys that affect only placement and messages. */
const harmlessMetadata = [
  "follows",
  "content",
  "hosts",
  "leads_to",
  "optional_replicas",
  "secret_commands",
].map((
  each,
) => `khutulun.${each}`);

/** The agent adds these properties for `--rebuild` and `--with-images`. */
const addedArtifactProperties = ["khutulun.rebuild", "architecture"];
const privateFileType = "org.khutulun:1.0::PrivateFile";

/** Returns one problem for each violation in a graph. */
export function confinementProblems(clout: Clout, confined: Confined): Problem[] {
  const { grants, ref: { namespace } } = confined;
  const { groups, policies, workflows = [] } = clout.service;
  const found = new Map<string, Problem>();
  const report = (
    kind: string,
    { name, source }: { readonly name: string; readonly source?: SourcePosition },
    violations: Iterable<Violation>,
  ): void => {
    for (const [part, why, path] of violations) {
      const what = `${kind} "${name}" cannot have ${part} in the confined namespace "${namespace}"`;
      const where = { subject: name, ...(source && { position: source }), ...(path && { path }) };
      const fix = message(
        "Change ",
        theTemplate,
        ". To see the namespace's limits: ",
        suggest(`namespace show ${namespace}`),
      );
      // The vertexes of one node template have the same violations.
      found.set(`${what} ${why} ${path}`, problem("PLAN_CONFINED", { what, where, why, fix }));
    }
  };
  for (const vertex of clout.vertexes.values()) {
    report("Node", vertex, nodeViolations(vertex, confined));
    for (const edge of vertex.edges) {
      const violations = edgeViolations(vertex, edge, clout, confined);
      const where = { name: vertex.name, source: edge.source ?? vertex.source };
      report("Node", where, within(`requirement "${edge.name}"`, violations));
    }
  }
  const index = new CloutIndex(clout);
  for (const policy of policies) {
    const targets = index.templatesOf(policy).flatMap((name) => index.ofTemplate(name));
    report("Policy", policy, elementViolations("policy", policy, { grants, targets }));
    if (policy.triggers?.length) report("Policy", policy, [["triggers", "Scripts run as root"]]);
  }
  // A group of a template's own type only lists nodes.
  for (const group of groups.filter(({ types }) => types.some(isBuiltIn))) {
    report("Group", group, elementViolations("group", group, { grants }));
  }
  for (const workflow of workflows) {
    report("Workflow", workflow, [["activities", "Scripts run as root"]]);
  }
  return [...found.values()];
}

/** Checks the final values of a node's restricted properties, as its plugin receives them. Returns the first violation. */
export function finalValueViolation(
  { artifacts, types }: { readonly types: readonly string[]; readonly artifacts: object },
  values: JsonObject,
  grants: ConfinementGrants,
): string | undefined {
  const { isCheckedOnHost, properties: rules = {} } = ruleFor("node", types);
  if (!isCheckedOnHost) return undefined;
  if (!hasServiceIds({ types, properties: values })) {
    return "The namespace is confined, and this host cannot run the program as the user of its service";
  }
  const properties = jsonToValue(values) as ValueMap;
  const context = { grants, properties, artifacts: Object.keys(artifacts) };
  for (const [name, value] of properties) {
    const rule = effectiveRule(rules[name], context);
    if (typeof rule !== "object" || !("restricted" in rule)) continue;
    const why = valueChecks[rule.restricted](value, context);
    if (why !== undefined) return `The namespace is confined, and refuses "${name}": ${why}`;
  }
}

function* nodeViolations(vertex: Vertex, confined: Confined): Iterable<Violation> {
  const { grants, ref, resolver } = confined;
  yield* nameViolations(vertex.name);
  yield* metadataViolations(vertex);
  yield* scriptViolations(vertex);
  const plugin = resolver.forNode(vertex.types);
  // An abstract node has no instances. The nodes that substitute for it are vertexes of the same graph.
  if (vertex.substitution && !vertex.types.some(isBuiltIn)) return;
  const rule = ruleFor("node", vertex.types);
  // The agent adds this property, and no plugin reads it.
  const properties = new Map(
    [...vertex.properties].filter(([name]) => name !== jobSecretsProperty),
  );
  yield* elementViolations("node", { ...vertex, properties }, {
    grants,
    ref,
    artifacts: [...vertex.artifacts.keys()],
  });
  if (rule.refused !== undefined) return;
  yield* pluginViolations(rule, [plugin]);
  for (const [name, capability] of vertex.capabilities) {
    yield* within(`capability "${name}"`, elementViolations("capability", capability, { grants }));
  }
  for (const [name, artifact] of vertex.artifacts) {
    const why = imageViolation(vertex, name, artifact);
    if (why !== undefined) {
      yield [`the artifact "${name}"`, why, `artifacts.${name}`];
    } else yield* within(`artifact "${name}"`, artifactViolations(artifact, confined));
  }
}

function imageViolation(vertex: Vertex, name: string, artifact: Artifact): string | undefined {
  const { context, recipe, shipped } = imageTraitOf(vertex) ?? {};
  if (name === shipped && !isFolder(artifact)) {
    return "An archive could replace images of other services. Use --with-images";
  }
  const isBuild = name === recipe || name === context && isFolder(artifact);
  return isBuild && !hasUserNamespace(vertex)
    ? 'Root would build the image. Set "user_namespace" to true'
    : undefined;
}

function* edgeViolations(
  source: Vertex,
  edge: Edge,
  { vertexes }: Clout,
  { grants, resolver }: Confined,
): Iterable<Violation> {
  const rule = ruleFor("relationship", edge.types);
  yield* nameViolations(edge.name);
  yield* metadataViolations(edge);
  yield* scriptViolations(edge);
  yield* elementViolations("relationship", edge, { grants });
  if (rule.refused !== undefined) return;
  const sides = ["source", "target"] as const;
  yield* pluginViolations(rule, sides.map((side) => resolver.forEdge(edge.types, side)));
  const ends = [["source", source, rule.sources], [
    "target",
    vertexes.get(edge.target),
    rule.targets,
  ]] as const;
  for (const [side, vertex, types] of ends) {
    if (types === undefined || types.some((type) => vertex && hasType(vertex, type))) continue;
    const names = types.map((type) => type.slice(type.indexOf("::") + 2));
    yield [`this ${side}`, `The ${side} must be a ${names.join(" or a ")}`];
  }
}

function* artifactViolations(
  artifact: Artifact,
  { grants, ref: { namespace } }: Confined,
): Iterable<Violation> {
  // The compiler appends PrivateFile to the types of an artifact whose source file is private.
  const { types } = artifact;
  const isMarked = types.at(-1) === privateFileType;
  const declared = isMarked ? ruleFor("artifact", types.slice(0, -1)) : undefined;
  const rule = declared && declared.refused === undefined
    ? { properties: { ...declared.properties, mode: { restricted: "mode" } } }
    : declared;
  const properties = new Map(
    [...artifact.properties].filter(([name]) => !addedArtifactProperties.includes(name)),
  );
  yield* elementViolations("artifact", { ...artifact, properties }, { grants }, rule);
  const owner = (substituteFile(artifact.file) ?? profileFile(artifact.file))?.ref.namespace;
  if (owner !== undefined && owner !== namespace && owner !== commonNamespace) {
    yield ["this file", "The path names a package of another namespace"];
  }
  if (!/^(?!\.\.?$)[\w.][\w .@+=~-]*$/.test(fileNameOf(artifact))) {
    yield ["this file", "The file's name has special characters"];
  }
}

function* elementViolations(
  kind: ClassifiedKind,
  element: Element,
  given: Omit<CheckContext, "properties">,
  rule: TypeRule = ruleFor(kind, element.types),
): Iterable<Violation> {
  const { attributes = new Map<string, Value>(), properties, types } = element;
  if (rule.refused !== undefined) return yield [`the type "${types[0] ?? ""}"`, rule.refused];
  for (const name of rule.required ?? []) {
    if (!properties.has(name)) yield [`"${name}" unset`, `The property is required`];
  }
  for (const [name, value] of properties) {
    const why = propertyViolation(rule, name, value, { ...given, properties });
    if (why === undefined) continue;
    const [part, path] = [`this value of "${name}"`, `properties.${name}`];
    // Each option comes from another line of a compose file.
    if (
      sameJson(effectiveRule(rule.properties?.[name], element), { restricted: "engineArguments" })
    ) {
      for (const each of refusedArguments(value, given.grants)) {
        yield [part, each.why, `${path}[${each.index}]`];
      }
    } else yield [part, why, path];
  }
  for (const name of ownNames(element)) yield [`this value of "${name}"`, unclassified];
  // Plugins trust attributes such as `path`, `unit` and `enter`. Each property has an attribute with the same value.
  for (const [name, value] of attributes) {
    const property = properties.get(name);
    if (property !== undefined && sameJson(valueToJson(property), valueToJson(value))) continue;
    yield [`a value for the attribute "${name}"`, "Only plugins may set attributes"];
  }
}

const unclassified = "The property is not on the allow-list, and a plugin might interpret it";

function propertyViolation(
  { isCheckedOnHost, properties = {} }: TypeRule,
  name: string,
  value: Value,
  context: CheckContext,
): string | undefined {
  const rule = Object.hasOwn(properties, name)
    ? effectiveRule(properties[name], context)
    : undefined;
  if (rule === undefined) return unclassified;
  if (rule === "allowed") return undefined;
  if ("refused" in rule) return isEmpty(value) ? undefined : rule.refused;
  if (isDeferred(value) && !isCheckedOnHost && !rule.mayBeUnknown) {
    return "The value must be known before the service runs: use a literal value or an input";
  }
  return valueChecks[rule.restricted](value, context);
}

function effectiveRule(
  rule: PropertyRule | undefined,
  element: Pick<Element, "properties">,
): PropertyRule | undefined {
  const restricted = typeof rule === "object" && "refused" in rule && rule.inUserNamespace;
  return restricted && hasUserNamespace(element) ? { restricted } : rule;
}

/** The defaults of refused properties are empty, and have no effect. */
function isEmpty(value: Value): boolean {
  return value === false || Array.isArray(value) && value.length === 0 ||
    value instanceof Map && value.size === 0;
}

function* pluginViolations(
  rule: TypeRule,
  plugins: readonly (PinnedPlugin | undefined)[],
): Iterable<Violation> {
  for (const name of plugins.map((each) => each?.manifest.name)) {
    if (name === undefined || name === rule.plugin) continue;
    yield [`the plugin "${name}"`, "The allow-list describes only the built-in plugins"];
  }
}

function* scriptViolations({ interfaces }: Pick<Vertex, "interfaces">): Iterable<Violation> {
  for (const [name, { operations }] of interfaces) {
    for (const [operation, { implementation }] of operations) {
      if (implementation) yield [`a script for "${name}.${operation}"`, "Scripts run as root"];
    }
  }
}

function* metadataViolations({ metadata }: Pick<Vertex, "metadata">): Iterable<Violation> {
  for (const key of metadata.keys()) {
    if (!key.startsWith("khutulun.") || harmlessMetadata.includes(key)) continue;
    yield [`the metadata "${key}"`, "The key is not on the allow-list"];
  }
}

function* nameViolations(name: string): Iterable<Violation> {
  if (plainName.test(name)) return;
  yield ["this name", 'A name may have only letters, digits, "_", "." and "-"'];
}

function* within(owner: string, violations: Iterable<Violation>): Iterable<Violation> {
  for (const [part, why] of violations) yield [`${part} in its ${owner}`, why];
}
