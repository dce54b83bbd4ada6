import { sourceFolderType } from "../../base/mod.ts";
import {
  type Artifact,
  type Capability,
  type Clout,
  type Edge,
  type Group,
  inactiveRequirementsKey,
  type Interface,
  type Operation,
  type OutputTarget,
  type Policy,
  secretInputsKey,
  separateFirstReleaseValues,
  separateOwnValues,
  type Substitution,
  type Value,
  type ValueMap,
  type Vertex,
} from "../../clout/mod.ts";
import { positionOf, stringOf, type YamlNode } from "../../yaml/mod.ts";
import { conform } from "../functions/conform.ts";
import { toValue } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { type GraphCapability, type GraphEdge, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { type LazyValues, lazyValuesOf, noValues } from "../nodes/lazy_value.ts";
import { withoutOmittedInputs } from "../nodes/omitted_inputs.ts";
import type { ArtifactDefinition, ImplementationDefinition } from "../read/artifact.ts";
import { parseExpression } from "../read/expression.ts";
import type { Entries } from "../read/grammar.ts";
import type { InterfaceAssignment } from "../read/interface.ts";
import { runTimeFilter } from "../requirements/uncertain_targets.ts";
import type {
  ArtifactType,
  GroupType,
  InterfaceSlot,
  Operation as DefinedOperation,
  PolicyType,
  Property,
  ToscaFile,
} from "../resolve/model.ts";
import { joinPath } from "../resolve/source_files.ts";
import { withAutoEnvironment } from "./auto_environment.ts";
import { usesFirstRelease } from "./first_release.ts";
import { withSourceFolder } from "./source_folder.ts";
import { toTriggers, workflowsOf } from "./workflows_to_clout.ts";

/** Converts a representation graph to a Clout. Evaluates every value and reports evaluation errors. */
export function toClout(service: Instantiation): Clout {
  const vertexes = new Map<string, Vertex>();
  for (const node of service.allNodes()) {
    if (!node.isExternal) vertexes.set(node.id, toVertex(service, node));
  }
  const { definition } = service.parts;
  const clout = {
    service: {
      ...(definition.description ? { description: definition.description.value } : {}),
      metadata: serviceMetadata(service),
      inputs: new Map([...service.inputs].flatMap(([name, lazyValue]) => {
        const value = lazyValue?.value;
        return value ? [[name, toValue(value)] as const] : [];
      })),
      outputs: outputsOf(service),
      groups: groupsOf(service),
      policies: policiesOf(service),
      ...(definition.workflows?.size ? { workflows: workflowsOf(service.parts) } : {}),
    },
    vertexes,
  };
  return usesFirstRelease(service.parts.toscaFile) ? separateFirstReleaseValues(clout) : clout;
}

/** Lists the secret inputs and the inactive requirements in the metadata, which agents of earlier versions preserve. */
function serviceMetadata(service: Instantiation): ValueMap {
  const { parts } = service;
  const metadata = new Map(metadataOf(parts.definition.metadata));
  const names = [...parts.parameters.values()].filter((each) => each.isSecret).map(({ name }) =>
    name
  );
  if (names.length > 0) metadata.set(secretInputsKey, names);
  const inactive = inactiveRequirementsOf(service);
  if (inactive.size > 0) metadata.set(inactiveRequirementsKey, inactive);
  return metadata;
}

function inactiveRequirementsOf(service: Instantiation): ValueMap {
  const found = new Map<string, string[]>();
  for (const { definition, name } of service.templates.values()) {
    const nodes = service.existingNodesOf(name);
    const targets = (definition.requirements ?? []).flatMap(({ key, name, value }) => {
      const target = value.node && stringOf(value.node);
      if (target === undefined || !service.templates.has(target)) return [];
      const isInactive = nodes.every(({ edges }) =>
        value.count !== undefined && !edges.get(name)?.some(({ at }) => at === key)
      );
      return isInactive ? [target] : [];
    });
    if (targets.length > 0) found.set(name, targets);
  }
  return found;
}

function outputsOf(service: Instantiation): ValueMap {
  const outputs = new Map<string, Value>();
  for (const parameter of service.parts.outputs.values()) {
    const sited = parameter.fixed ?? parameter.default;
    if (!sited) continue;
    const value = service.evaluateService(sited.node, parameter, `output "${parameter.name}"`);
    if (value) outputs.set(parameter.name, toValue(value));
  }
  return outputs;
}

function toVertex(service: Instantiation, node: GraphNode): Vertex {
  const { template, type } = node;
  const artifacts = artifactsOf(service, node);
  const hasSource = artifacts.values().some(({ types }) => types.includes(sourceFolderType));
  const properties = withAutoEnvironment(service, node, valuesOf(node.properties), hasSource);
  const vertex: Vertex = separateOwnValues({
    id: node.id,
    name: template.name,
    index: node.index,
    count: node.count,
    types: type.lineage,
    metadata: withMetadata(typeMetadata(type), template.definition.metadata),
    properties,
    attributes: initialAttributes(node.attributes, properties),
    capabilities: new Map([...node.capabilities].map(([name, each]) => {
      const directives = template.definition.capabilities?.get(name)?.value.directives ?? [];
      const isExternal = directives.some(({ value }) => value === "external");
      return [name, { ...toCapability(each), ...(isExternal && { isExternal }) }];
    })),
    artifacts,
    interfaces: interfacesOf(service, node, type.interfaces, template.definition.interfaces),
    edges: [...type.requirements.keys()].flatMap((name) =>
      (node.edges.get(name) ?? []).filter((each) => !each.target.isExternal).map((each) =>
        toEdge(service, each)
      )
    ),
    ...(node.substitution && { substitution: toSubstitution(node.substitution) }),
    source: positionOf(template.key),
  }, type.own);
  return hasSource ? withSourceFolder(service, node, vertex) : vertex;
}

function toSubstitution(
  { template, graph, capabilities }: NonNullable<GraphNode["substitution"]>,
): Substitution {
  const inner = graph as Instantiation;
  const service = toClout(inner);
  const interfaces = inner.parts.definition.substitution_mappings?.interfaces?.values() ?? [];
  const operations = new Map(
    [...interfaces].flatMap(({ name, value }) =>
      [...value.values()].map((each) => [`${name}.${each.name}`, each.value.value] as const)
    ),
  );
  const { inputs, policies, workflows } = service.service;
  const readsInputs = workflows !== undefined || policies.some(({ triggers }) => triggers) ||
    service.vertexes.values().some(hasView);
  return {
    template,
    service,
    capabilities: new Map(
      [...capabilities].map((
        [name, each],
      ) => [name, { vertex: each.node.id, capability: each.name }]),
    ),
    ...(operations.size > 0 && { operations }),
    ...(readsInputs && inputs.size > 0 && { inputs }),
  };
}

/** Whether a node can read its template's inputs from a rendered file or from its socket. */
function hasView({ artifacts, properties }: Vertex): boolean {
  return properties.get("mesh") === true ||
    artifacts.values().some(({ types }) => types.includes("org.khutulun:1.0::RenderedFile"));
}

function toCapability(capability: GraphCapability): Capability {
  const properties = valuesOf(capability.properties);
  return {
    types: capability.type?.lineage ?? [],
    properties,
    attributes: initialAttributes(capability.attributes, properties),
  };
}

function toEdge(service: Instantiation, edge: GraphEdge): Edge {
  const properties = valuesOf(edge.properties);
  const filter = edge.filters.length > 0 ? runTimeFilter(service, edge) : undefined;
  const written = edge.source.template.definition.requirements?.find((each) =>
    each.key === edge.at
  );
  const metadata = edge.type ? typeMetadata(edge.type) : emptyMap;
  // `isExact` matters only for relationship types that can cover several nodes. Otherwise the target id is sufficient.
  const isExact = metadata.has("khutulun.leads_to") && written?.value.node?.kind === "list";
  return separateOwnValues({
    name: edge.name,
    index: edge.index,
    types: edge.type?.lineage ?? [],
    metadata,
    target: edge.target.id,
    ...(isExact && { isExact }),
    capability: edge.capability.name,
    properties,
    attributes: initialAttributes(edge.attributes, properties),
    interfaces: interfacesOf(
      service,
      edge,
      edge.slot?.interfaces ?? edge.type?.interfaces ?? emptyMap,
      edge.interfaces,
    ),
    allocation: valuesOf(edge.allocation),
    ...(filter === undefined ? {} : { filter }),
    source: positionOf(edge.at),
  }, edge.type?.own ?? []);
}

/**
 * Returns the initial attribute values. Every property is reflected as an attribute of the same name (TOSCA 2.0,
 * section 9.7).
 */
function initialAttributes(slots: LazyValues, properties: ValueMap): ValueMap {
  return slots.size === 0 ? properties : new Map([...properties, ...valuesOf(slots)]);
}

/** A shared, immutable empty map, which saves memory because most maps in vertexes and edges are empty. */
const emptyMap: ReadonlyMap<string, never> = new Map<string, never>();

function valuesOf(slots: LazyValues): ValueMap {
  if (slots.size === 0) return emptyMap;
  const values = new Map<string, Value>();
  for (const [name, lazyValue] of slots) {
    const value = lazyValue.value;
    if (value) values.set(name, toValue(value));
  }
  return values;
}

interface WithMetadata {
  readonly parent: WithMetadata | undefined;
  readonly definition: { readonly metadata?: YamlNode };
}

function typeMetadata({ parent, definition }: WithMetadata): ValueMap {
  return withMetadata(parent ? typeMetadata(parent) : emptyMap, definition.metadata);
}

function withMetadata(below: ValueMap, own: YamlNode | undefined): ValueMap {
  return own ? new Map([...below, ...metadataOf(own)]) : below;
}

/** Converts metadata verbatim. Function calls in metadata are not evaluated. */
function metadataOf(node: YamlNode | undefined): ValueMap {
  return node?.kind === "map" ? plainValue(node) as ValueMap : emptyMap;
}

function plainValue(node: YamlNode): Value {
  if (node.kind === "scalar") return node.value;
  if (node.kind === "list") return node.items.map(plainValue);
  return new Map(node.entries.map(({ key, value }) => [
    key.kind === "scalar" ? String(key.value) : "",
    plainValue(value),
  ]));
}

function artifactsOf(service: Instantiation, node: GraphNode): ReadonlyMap<string, Artifact> {
  if (node.type.artifacts.size === 0 && !node.template.definition.artifacts) return emptyMap;
  const artifacts = new Map<string, Artifact>();
  for (const { name, definition, toscaFile } of node.type.artifacts.values()) {
    artifacts.set(name, toArtifact(service, node, name, definition, toscaFile));
  }
  for (const { name, value } of node.template.definition.artifacts?.values() ?? []) {
    artifacts.set(name, toArtifact(service, node, name, value, node.template.toscaFile));
  }
  return artifacts;
}

function toArtifact(
  service: Instantiation,
  node: GraphNode,
  name: string,
  definition: ArtifactDefinition,
  toscaFile: ToscaFile,
): Artifact {
  const { model } = service;
  const label = `artifact "${name}" of ${node.label}`;
  const type = definition.type &&
    model.type("artifact_types", toscaFile, definition.type, label) as ArtifactType | undefined;
  const scope = service.scopeOf(node, toscaFile);
  const slots = type
    ? lazyValuesOf(type.properties, definition.properties, scope, { label }, "property")
    : noValues;
  const isFolder = type !== undefined && typeMetadata(type).get("khutulun.folder") === true;
  const file = filePath(definition, toscaFile, isFolder);
  const isUnpacked = type !== undefined && typeMetadata(type).get("khutulun.unpacked") === true;
  // A client has only the TOSCA files of a registered profile, so only an agent can check its artifacts.
  if (!toscaFile.profilePaths || toscaFile.artifactPrefix !== "") {
    model.artifacts.push({ node: node.id, name, file, label, definition, isUnpacked, isFolder });
  }
  return {
    types: type?.lineage ?? [],
    file,
    properties: valuesOf(slots),
    ...(definition.checksum
      ? {
        checksum: {
          algorithm: definition.checksum_algorithm?.value ?? "",
          value: definition.checksum.value,
        },
      }
      : {}),
  };
}

/** Returns the location of an artifact's file: a URL, or a path from the package root. A folder's path ends with a slash. */
function filePath(definition: ArtifactDefinition, toscaFile: ToscaFile, isFolder = false): string {
  const file = definition.file?.value ?? "";
  const repository = definition.repository &&
    toscaFile.definition.repositories?.get(definition.repository.value)?.value.url?.value;
  if (repository) return `${repository.replace(/\/?$/, "/")}${file}`;
  if (/^[a-z][a-z0-9+.-]*:/i.test(file)) return file;
  if (/^https?:/i.test(toscaFile.path)) return new URL(file, toscaFile.path).href;
  const path = joinPath(toscaFile.path, file);
  if (isFolder) return `${toscaFile.artifactPrefix}${path || "."}/`;
  return toscaFile.profilePaths?.has(path) === false ? path : toscaFile.artifactPrefix + path;
}

function interfacesOf(
  service: Instantiation,
  self: GraphNode | GraphEdge,
  defined: ReadonlyMap<string, InterfaceSlot>,
  assigned: Entries<InterfaceAssignment> | undefined,
): ReadonlyMap<string, Interface> {
  if (defined.size === 0) return emptyMap;
  const interfaces = new Map<string, Interface>();
  for (const slot of defined.values()) {
    const own = assigned?.get(slot.name)?.value;
    const operations = new Map<string, Operation>();
    for (const operation of slot.operations.values()) {
      operations.set(operation.name, toOperation(service, self, slot, operation, own));
    }
    // Omit an interface that a later profile version added, unless the template uses the interface.
    const isAdded = slot.type.toscaFile?.added.has(slot.type.name) ?? false;
    if (isAdded && ![...operations.values()].some(isOperationUsed)) continue;
    interfaces.set(slot.name, { types: slot.type.lineage, operations });
  }
  return interfaces;
}

function isOperationUsed({ implementation, inputs }: Operation): boolean {
  return implementation !== undefined || inputs.size > 0;
}

function toOperation(
  service: Instantiation,
  self: GraphNode | GraphEdge,
  slot: InterfaceSlot,
  operation: DefinedOperation,
  assigned: InterfaceAssignment | undefined,
): Operation {
  const own = assigned?.operations?.get(operation.name)?.value;
  const implementation = own?.implementation ?? operation.implementation?.definition;
  const typeFile = own?.implementation ? undefined : operation.implementation?.toscaFile;
  const inputs = new Map<string, Value>();
  const owner = self instanceof GraphNode ? self : self.source;
  const { toscaFile } = owner.template;
  const operationLabel = `operation "${slot.name}.${operation.name}" of ${self.label}`;
  const put = (name: string, node: YamlNode, from: ToscaFile, schema?: Property["schema"]) => {
    const written = parseExpression(node, service.model.report);
    const expression = written && withoutOmittedInputs(written, service.omittedInputs);
    const scope = service.scopeOf(self, from);
    const found = expression && evaluate(expression, scope, schema);
    const label = `input "${name}" of ${operationLabel}`;
    const value = found && schema ? conform(found, schema, scope, label) : found;
    if (value) inputs.set(name, toValue(value));
  };
  for (const parameter of [...slot.inputs.values(), ...operation.inputs.values()]) {
    const sited = parameter.fixed ?? parameter.default;
    if (sited) put(parameter.name, sited.node, sited.toscaFile, parameter.schema);
  }
  const schemaOf = (name: string) => (operation.inputs.get(name) ?? slot.inputs.get(name))?.schema;
  for (
    const { name, value } of [...assigned?.inputs?.values() ?? [], ...own?.inputs?.values() ?? []]
  ) {
    put(name, value, toscaFile, schemaOf(name));
  }
  const mapped = [
    ...[...operation.outputs.values()].filter(({ mapping }) => mapping).map(({ name }) => name),
    ...own?.outputs?.keys() ?? [],
  ];
  const mappings = [
    ...[...operation.outputs.values()].map(({ name, mapping }) => [name, mapping?.node] as const),
    ...[...own?.outputs?.values() ?? []].map(({ name, value }) => [name, value] as const),
  ];
  const sets = new Map(mappings.flatMap(([name, mapping]) => {
    const target = mapping && self instanceof GraphNode && targetOf(mapping, self);
    return target ? [[name, target] as const] : [];
  }));
  const converted = implementation && toImplementation(implementation, toscaFile, typeFile);
  if (implementation?.primary && converted?.primary) {
    const { primary } = implementation;
    service.model.scripts.push({
      file: artifactPath(owner, converted.primary) ?? converted.primary,
      at: "at" in primary ? primary.at : primary.node,
      label: operationLabel,
    });
  }
  return {
    ...(converted && { implementation: converted }),
    inputs,
    ...(implementation && mapped.length > 0 && { mapped }),
    ...(implementation && sets.size > 0 && { sets }),
  };
}

/** Returns the location of a node's artifact, or `undefined` if the node has no artifact of that name. */
function artifactPath({ template, type }: GraphNode, name: string): string | undefined {
  const own = template.definition.artifacts?.get(name);
  if (own) return filePath(own.value, template.toscaFile);
  const inherited = type.artifacts.get(name);
  return inherited && filePath(inherited.definition, inherited.toscaFile);
}

/**
 * Returns the node's own attribute that an output is mapped to, or `undefined` if the mapping refers to another entity.
 */
function targetOf(mapping: YamlNode, { type }: GraphNode): OutputTarget | undefined {
  const words = plainValue(mapping);
  if (!Array.isArray(words) || !words.every((each) => typeof each === "string")) return undefined;
  const [start, attribute, ...keys] = words;
  const schema = (type.attributes.get(attribute) ?? type.properties.get(attribute))?.schema;
  if (start !== "SELF" || schema === undefined) return undefined;
  return { path: [attribute, ...keys], type: keys.length > 0 ? "string" : schema.type.base };
}

/** @param typeFile The file of the type that defines the implementation. If it is part of a profile, the profile may have the scripts. */
function toImplementation(
  definition: ImplementationDefinition,
  toscaFile: ToscaFile,
  typeFile: ToscaFile | undefined,
): NonNullable<Operation["implementation"]> {
  const nameOf = (each: NonNullable<ImplementationDefinition["primary"]>): string => {
    const path = joinPath(typeFile?.path ?? "", ("at" in each ? each.file : each)?.value ?? "");
    if (typeFile?.profilePaths?.has(path)) return typeFile.artifactPrefix + path;
    return "at" in each ? filePath(each, toscaFile) : each.value;
  };
  return {
    ...(definition.primary ? { primary: nameOf(definition.primary) } : {}),
    dependencies: (definition.dependencies ?? []).map(nameOf),
  };
}

function groupsOf(service: Instantiation): Group[] {
  const { model, toscaFile, definition } = service.parts;
  return [...definition.groups?.values() ?? []].map(({ name, value }) => {
    const label = `group "${name}"`;
    const type = value.type &&
      model.type("group_types", toscaFile, value.type, label) as GroupType | undefined;
    return {
      name,
      types: type?.lineage ?? [],
      properties: type
        ? propertiesOf(service, type.properties, value.properties, label)
        : new Map(),
      members: (value.members ?? []).map((each) => each.value),
    };
  });
}

function policiesOf(service: Instantiation): Policy[] {
  const { model, toscaFile, definition } = service.parts;
  return (definition.policies ?? []).map(({ name, key, value }) => {
    const label = `policy "${name}"`;
    const type = value.type &&
      model.type("policy_types", toscaFile, value.type, label) as PolicyType | undefined;
    const triggers = new Map([...type?.triggers ?? [], ...value.triggers ?? []]);
    return separateOwnValues({
      name,
      types: type?.lineage ?? [],
      properties: type
        ? propertiesOf(service, type.properties, value.properties, label)
        : new Map(),
      targets: (value.targets ?? []).map((each) => each.value),
      ...(triggers.size > 0 ? { triggers: toTriggers(triggers.values(), model.report) } : {}),
      source: positionOf(key),
    }, type?.own ?? []);
  });
}

function propertiesOf(
  service: Instantiation,
  defined: ReadonlyMap<string, Property>,
  assigned: Entries<YamlNode> | undefined,
  label: string,
): ValueMap {
  return valuesOf(
    lazyValuesOf(defined, assigned, service.scopeOf(undefined), { label }, "property"),
  );
}
