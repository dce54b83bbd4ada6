import type { YamlNode } from "../../yaml/mod.ts";
import type { StaticScope } from "../functions/scope.ts";
import type { NodeView, RelationshipView } from "../functions/views.ts";
import { formatNames } from "../read/grammar.ts";
import { suggestNearest } from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import type { RequirementAssignment } from "../read/requirement.ts";
import type { CapabilitySlot, NodeType, RelationshipType } from "../resolve/model.ts";
import type { RelationshipTemplate, ServiceParts, Template } from "../resolve/templates.ts";
import { checkAssignments, checkValueNode, reportUndefined } from "./assignments.ts";
import { checkGroups, checkPolicies } from "./check_groups.ts";
import { checkArtifact, checkInterfaces } from "./check_interfaces.ts";
import { checkSecretInputs } from "./check_secret_inputs.ts";
import { checkSubstitution } from "./check_substitution.ts";
import { checkWorkflows } from "./check_workflows.ts";

/** Statically checks a service template, before any value is evaluated. */
export function checkService(parts: ServiceParts): void {
  const scope = serviceScope(parts);
  for (const template of parts.templates.values()) checkTemplate(parts, template, scope);
  for (const template of parts.relationshipTemplates.values()) {
    checkRelationshipTemplate(template, scope);
  }
  for (const output of parts.definition.outputs?.values() ?? []) {
    const label = `output "${output.name}"`;
    const node = output.value.value ?? (output.value.isShort ? output.value.at : undefined);
    if (node) checkValueNode(node, scope, parts.outputs.get(output.name)?.schema, label);
  }
  checkSecretInputs(parts);
  checkGroups(parts, scope);
  checkPolicies(parts, scope);
  checkWorkflows(parts, scope);
  checkSubstitution(parts, scope);
}

/** Returns the static scope of service-level expressions. */
function serviceScope(parts: ServiceParts): StaticScope {
  const { model, toscaFile, functions, parameters } = parts;
  const templates = new Map<string, NodeView>();
  for (const template of parts.templates.values()) {
    templates.set(template.name, templateView(template, templates));
  }
  const mayHaveMore = parts.definition.isPartial;
  return { model, toscaFile, functions, inputs: parameters, templates, mayHaveMore };
}

function templateView(template: Template, all: ReadonlyMap<string, NodeView>): NodeView {
  const { type, definition } = template;
  return {
    kind: "node",
    label: `node template "${template.name}"`,
    type,
    isOpen: template.directives.includes("select"),
    artifacts: new Set(definition.artifacts?.keys()),
    targetOf: (name) => {
      const assigned = definition.requirements?.filter((each) => each.name === name) ?? [];
      if (assigned.length !== 1) return undefined;
      const target = targetName(assigned[0].value);
      return target === undefined ? undefined : all.get(target);
    },
  };
}

function targetName({ node }: RequirementAssignment): string | undefined {
  const name = node?.kind === "list" ? node.items[0] : node;
  return name?.kind === "scalar" && typeof name.value === "string" ? name.value : undefined;
}

function checkTemplate(parts: ServiceParts, template: Template, service: StaticScope): void {
  const { type, definition, name, key } = template;
  checkKeywordName(parts, template);
  if (!type) return;
  const label = `node template "${name}"`;
  const scope: StaticScope = { ...service, self: service.templates!.get(name), hasNodeIndex: true };
  if (definition.count) {
    checkValueNode(
      definition.count,
      { ...service, self: undefined },
      parts.model.builtIn("integer").schema,
      `count of ${label}`,
    );
  }
  checkFilterKeynames(parts, template);
  if (definition.node_filter) {
    checkValueNode(
      definition.node_filter,
      scope,
      parts.model.builtIn("boolean").schema,
      `node filter of ${label}`,
    );
  }
  if (template.directives[0] === "select" && template.directives.length === 1) return;
  const isIncomplete = definition.isPartial;
  const to = { label, key, type: type.label, isPartial: type.isPartial, isIncomplete };
  checkAssignments(definition.properties, type.properties, scope, to, "property");
  if (definition.attributes) {
    checkAssignments(definition.attributes, withProperties(type), scope, to, "attribute");
  }
  checkCapabilities(template, type, scope);
  checkInterfaces(definition.interfaces, type.interfaces, scope, to, template);
  for (const artifact of definition.artifacts?.values() ?? []) {
    checkArtifact(artifact, template.toscaFile, scope, label);
  }
  for (const { name: requirement, value } of definition.requirements ?? []) {
    const found = type.requirements.get(requirement);
    if (found) checkRequirement(template, requirement, value, scope);
  }
}

/**
 * Warns about a node template named like a TOSCA Path keyword, because paths cannot refer to it (TOSCA 2.0, section
 * 10.3).
 */
function checkKeywordName(parts: ServiceParts, { name, key }: Template): void {
  if (!["SELF", "SOURCE", "TARGET", "RELATIONSHIP", "CAPABILITY", "ALL"].includes(name)) return;
  parts.model.report.warn("TOSCA_KEYWORD_NAME", key, {
    what: `Cannot refer to node template "${name}" in paths`,
    why: `"${name}" is a TOSCA Path keyword, and the keyword takes precedence`,
    fix: "Give it another name",
  });
}

function checkFilterKeynames(parts: ServiceParts, template: Template): void {
  const { definition, directives, name } = template;
  const filter = definition.node_filter;
  if (filter && !directives.includes("select")) {
    parts.model.report.warn("TOSCA_DIRECTIVE", filter.site ?? filter, {
      what: `Cannot use the node filter of node template "${name}"`,
      why: 'A node filter takes effect only with the directive "select"',
      fix: 'Add "directives: [ select ]", or remove the filter',
    });
  }
}

function withProperties(type: NodeType) {
  return new Map([...type.properties, ...type.attributes].map(([name, each]) => [
    name,
    type.attributes.has(name) ? each : { ...each, fixed: undefined },
  ]));
}

function checkCapabilities(template: Template, type: NodeType, scope: StaticScope): void {
  const owner = `node template "${template.name}"`;
  const assigned = template.definition.capabilities;
  for (const { name, key } of assigned?.values() ?? []) {
    if (type.capabilities.has(name) || type.isPartial) continue;
    reportUndefined(scope, key, "capability", name, type.capabilities.keys(), {
      label: owner,
      type: type.label,
    });
  }
  for (const slot of type.capabilities.values()) checkCapability(template, slot, scope, owner);
}

function checkCapability(
  template: Template,
  slot: CapabilitySlot,
  scope: StaticScope,
  owner: string,
): void {
  if (!slot.type) return;
  const entry = template.definition.capabilities?.get(slot.name);
  const label = `capability "${slot.name}" of ${owner}`;
  const to = {
    label,
    key: entry?.key ?? template.key,
    type: slot.type.label,
    isPartial: slot.type.isPartial,
    isIncomplete: template.definition.isPartial || entry?.value.isPartial,
  };
  checkAssignments(entry?.value.properties, slot.properties, scope, to, "property");
  if (entry?.value.attributes) {
    const attributes = new Map([...slot.properties, ...slot.attributes]);
    checkAssignments(entry.value.attributes, attributes, scope, to, "attribute");
  }
  checkScopeDirectives(scope, entry?.value.directives, label);
}

/** Checks the directives of a capability or requirement assignment. Only `internal` and `external` are valid. */
function checkScopeDirectives(
  scope: StaticScope,
  written: readonly { readonly value: string; readonly node: YamlNode }[] | undefined,
  label: string,
): void {
  for (const { value, node } of written ?? []) {
    if (value === "internal" || value === "external") continue;
    scope.model.report.error("TOSCA_DIRECTIVE", node, {
      what: `Cannot use the directive "${value}" of ${label}`,
      why: 'The directives here are "internal" and "external"',
      fix: suggestNearest(value, ["internal", "external"]),
    });
  }
}

function checkRequirement(
  template: Template,
  name: string,
  assignment: RequirementAssignment,
  scope: StaticScope,
): void {
  const { model } = scope;
  const requirement = template.type!.requirements.get(name)!;
  const label = `requirement "${name}" of node template "${template.name}"`;
  const source = scope.self as NodeView;
  const target = targetName(assignment);
  const targetView = target === undefined ? undefined : scope.templates!.get(target);
  const self: RelationshipView = {
    kind: "relationship",
    label: `the relationship of ${label}`,
    slot: requirement.relationship,
    isOpen: assignment.relationship?.type !== undefined || !requirement.relationship,
    source,
    target: targetView ??
      (requirement.node &&
        { kind: "node", label: requirement.node.label, type: requirement.node, isOpen: true }),
    capability: undefined,
  };
  const inner: StaticScope = { ...scope, self, hasRelationshipIndex: true };
  const nodeScope: StaticScope = { ...scope, hasRelationshipIndex: true };
  if (assignment.count) {
    checkValueNode(
      assignment.count,
      nodeScope,
      model.builtIn("integer").schema,
      `count of ${label}`,
    );
  }
  if (assignment.node?.kind === "list") {
    const [, index] = assignment.node.items;
    if (index) {
      checkValueNode(
        index,
        nodeScope,
        model.builtIn("integer").schema,
        `the target's index of ${label}`,
      );
    }
  }
  if (assignment.node_filter) {
    checkValueNode(
      assignment.node_filter,
      inner,
      model.builtIn("boolean").schema,
      `node filter of ${label}`,
    );
  }
  checkScopeDirectives(scope, assignment.directives, label);
  checkRelationshipAssignment(template, requirement.relationship, assignment, inner, label);
  checkAllocation(template, name, assignment, targetView, inner, label);
}

/** The definitions that a relationship's values are checked against: from its type, or as refined by a requirement. */
type RelationshipParts = Pick<RelationshipType, "properties" | "attributes" | "interfaces">;

function checkRelationshipAssignment(
  template: Template,
  base: RelationshipParts | undefined,
  assignment: RequirementAssignment,
  scope: StaticScope,
  label: string,
): void {
  const written = assignment.relationship;
  if (!written || written.isName) {
    if (written || !base) return;
  }
  const named = written?.type &&
    scope.model.names.find(template.toscaFile, "relationship_types", written.type.value);
  const slot = named
    ? scope.model.typeOf("relationship_types", named) as RelationshipType | undefined
    : base;
  if (!slot) return;
  const to = {
    label: `the relationship of ${label}`,
    key: written?.at.site ?? assignment.at.site ?? assignment.at,
    type: "its relationship type",
    isPartial: false,
  };
  checkAssignments(written?.properties, slot.properties, scope, to, "property");
  checkInterfaces(written?.interfaces, slot.interfaces, scope, to, undefined);
  if (!written?.attributes) return;
  const attributes = new Map([...slot.properties, ...slot.attributes]);
  checkAssignments(written.attributes, attributes, scope, to, "attribute");
}

/**
 * Checks that each allocation names a numeric or scalar property of the target capability (TOSCA 2.0, section 8.5.5).
 */
function checkAllocation(
  template: Template,
  name: string,
  assignment: RequirementAssignment,
  target: NodeView | undefined,
  scope: StaticScope,
  label: string,
): void {
  if (!assignment.allocation) return;
  const requirement = template.type!.requirements.get(name);
  const owner = target?.type ?? requirement?.node;
  const candidates = [...owner?.capabilities.values() ?? []].filter((each) =>
    requirement?.capability && each.type?.derivesFrom(requirement.capability)
  );
  const properties = candidates.length > 0
    ? new Map(candidates.flatMap((each) => [...each.properties]))
    : requirement?.capability?.properties;
  for (const { name: allocated, key, value } of assignment.allocation.values()) {
    const property = properties?.get(allocated);
    const base = property?.schema?.type.base;
    if (properties && (!property || base && !["integer", "float", "scalar"].includes(base))) {
      scope.model.report.error("TOSCA_ALLOCATION", key, {
        what: `Cannot allocate "${allocated}" for ${label}`,
        why: property
          ? `Its type is "${
            property.schema!.type.name
          }"; only integers, floats and scalars can be allocated`
          : `The target capability has no such property; it has ${formatNames(properties.keys())}` +
            (requirement?.capability?.key ? ` (${placeOf(requirement.capability.key)})` : ""),
        fix: property === undefined && suggestNearest(allocated, properties.keys()) ||
          "Name a property of the target capability",
      });
      continue;
    }
    const schema = property?.schema && { ...property.schema, clauses: [] };
    checkValueNode(value, scope, schema, `allocation "${allocated}" of ${label}`);
  }
}

function checkRelationshipTemplate(template: RelationshipTemplate, service: StaticScope): void {
  const { type, definition, name, key } = template;
  if (!type) return;
  const self: RelationshipView = {
    kind: "relationship",
    label: `relationship template "${name}"`,
    slot: type,
    isOpen: false,
    source: undefined,
    target: undefined,
    capability: undefined,
  };
  const scope: StaticScope = { ...service, self, hasRelationshipIndex: true };
  const to = { label: self.label, key, type: type.label, isPartial: type.isPartial, isLoose: true };
  checkAssignments(definition.properties, type.properties, scope, to, "property");
  const attributes = new Map([...type.properties, ...type.attributes]);
  checkAssignments(definition.attributes, attributes, scope, to, "attribute");
  checkInterfaces(definition.interfaces, type.interfaces, scope, to, undefined);
}
