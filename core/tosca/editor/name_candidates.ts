import { mayFulfil } from "../requirements/fits_by_type.ts";
import type {
  GroupType,
  NodeType,
  PolicyType,
  Requirement,
  TypeSection,
} from "../resolve/model.ts";
import { allowsType } from "../resolve/valid_types.ts";
import type { Candidate, CandidateKind } from "./candidate.ts";
import type { EditorContext } from "./context.ts";
import { typeOfOwner } from "./keys.ts";
import { nodesOf, nodeTypeOf, typesOf } from "./names.ts";
import type { GrammarContext, Owner } from "./grammar_context.ts";

/** The keyname that each element's short notation stands for. */
const shortForms: Readonly<Record<string, string>> = {
  "requirement assignment": "node",
  "requirement definition": "capability",
  "relationship assignment": "type",
  "relationship definition": "type",
  "capability definition": "type",
  "schema definition": "type",
  "workflow call": "workflow",
};

/** For each kind of element, the section that defines the types valid for its `type` keyname. */
const typeSections: Readonly<Record<string, TypeSection>> = {
  "node template": "node_types",
  "relationship template": "relationship_types",
  "group": "group_types",
  "policy": "policy_types",
  "artifact definition": "artifact_types",
  "capability definition": "capability_types",
  "interface definition": "interface_types",
  "relationship definition": "relationship_types",
  "relationship assignment": "relationship_types",
  "property definition": "data_types",
  "attribute definition": "data_types",
  "parameter definition": "data_types",
  "schema definition": "data_types",
};

const listSections: Readonly<Record<string, readonly TypeSection[]>> = {
  valid_source_node_types: ["node_types"],
  valid_target_node_types: ["node_types"],
  valid_capability_types: ["capability_types"],
  valid_relationship_types: ["relationship_types"],
  node_type: ["node_types"],
};

/** Returns the names that the grammar allows at the cursor, such as type names and node template names. */
export function namesAt(context: EditorContext, site: GrammarContext): Candidate[] {
  const [owner, ...outer] = site.owners;
  if (!owner) return [];
  const keyname = owner.keyname ?? shortForms[owner.noun];
  if (keyname === undefined) return [];
  const { noun } = owner;
  if (keyname === "type") {
    const section = typeSections[noun];
    return section ? typesOf(context, section) : [];
  }
  if (keyname === "derived_from") {
    const section = `${noun.replaceAll(" ", "_")}s` as TypeSection;
    return typesOf(context, section).filter(({ name }) => name !== owner.name);
  }
  if (Object.hasOwn(listSections, keyname)) return typesOf(context, ...listSections[keyname]);
  switch (`${noun}.${keyname}`) {
    case "TOSCA file.tosca_definitions_version":
      return plain(["tosca_2_0"]);
    case "import definition.profile":
      return plain([...new Set(context.file.profiles.map(({ name }) => name))], "profile");
    case "requirement assignment.node":
      return targetsOf(context, owner, outer);
    case "requirement assignment.capability":
    case "requirement definition.capability":
      return typesOf(context, "capability_types");
    case "requirement definition.node":
      return typesOf(context, "node_types");
    case "requirement assignment.relationship":
    case "requirement definition.relationship":
      return typesOf(context, "relationship_types");
    case "policy.targets":
      return membersOf(context, site, (type) => (type as PolicyType).targets);
    case "group.members":
      return membersOf(context, site, (type) => (type as GroupType).members);
    case "policy type.targets":
      return typesOf(context, "node_types", "group_types");
    case "group type.members":
      return typesOf(context, "node_types");
    case "node template.copy":
    case "workflow step.target":
      return nodesOf(context).filter(({ name }) => name !== owner.name);
    case "node template.directives":
      return plain(["create", "select", "substitute"]);
    case "requirement assignment.optional":
    case "property definition.required":
    case "parameter definition.required":
      return plain(["true", "false"]);
    case "workflow call.workflow":
      return plain([...context.analysis.parts?.definition.workflows?.keys() ?? []]);
  }
  return [];
}

export function plain(names: readonly string[], kind: CandidateKind = "value"): Candidate[] {
  return names.map((name) => ({ name, kind }));
}

/** Returns the valid targets of a requirement: matching node templates first, then matching node types. */
function targetsOf(context: EditorContext, { name }: Owner, [node]: readonly Owner[]): Candidate[] {
  const source = node?.noun === "node template" ? nodeTypeOf(context, node.name) : undefined;
  const requirement = source?.requirements.get(name);
  if (!source || !requirement) return nodesOf(context);
  const fits = (type: NodeType) => type.isPartial || mayFulfil(wantedBy(requirement), source, type);
  const types = typesOf(context, "node_types").filter(({ name }) => {
    const found = context.analysis.model.names.find(context.analysis.toscaFile, "node_types", name);
    return found && fits(context.analysis.model.typeOf("node_types", found) as NodeType);
  });
  return [...nodesOf(context, fits).filter((each) => each.name !== node.name), ...types];
}

function wantedBy({ node, capability, capabilityName, relationship }: Requirement) {
  return {
    targetType: node,
    capabilityType: capability,
    capabilityName,
    relationshipType: relationship?.type,
  };
}

/** Returns the node templates and groups that are valid as a policy's targets or a group's members. */
function membersOf(
  context: EditorContext,
  { owners }: GrammarContext,
  listOf: (type: PolicyType | GroupType) => PolicyType["targets"],
): Candidate[] {
  const type = typeOfOwner(context, owners) as PolicyType | GroupType | undefined;
  const admitted = type && listOf(type);
  const groups = [...context.analysis.parts?.definition.groups?.values() ?? []]
    .filter(({ name }) => name !== owners[0].name || owners[0].noun !== "group")
    .map(({ name, key }): Candidate => ({ name, kind: "group", at: key }));
  return [...nodesOf(context, (each) => allowsType(admitted, each)), ...groups];
}
