import { type Shape, shapeOf, withArticle } from "../read/grammar.ts";
import type { AnyType, NodeType, Property } from "../resolve/model.ts";
import type { Candidate } from "./candidate.ts";
import { capabilityCandidate, propertyCandidate, requirementCandidate } from "./describe.ts";
import type { EditorContext } from "./context.ts";
import { nodeTypeOf, textAt, typeNamed } from "./names.ts";
import type { GrammarContext, Owner } from "./grammar_context.ts";

/** Returns the keynames of an element of the grammar. */
export function keynamesOf(shape: Shape & { kind: "entity" }): Candidate[] {
  return Object.entries(shape.fields).map(([name, reader]) => ({
    name,
    kind: "keyname",
    detail: shape.mandatory.includes(name) ? "mandatory" : "",
    isRequired: shape.mandatory.includes(name),
    // Keynames with a structured value are usually written as a block below the key.
    holds: shapeOf(reader) ? "lines" : "word",
    description: () => `Keyname of ${withArticle(shape.noun)}`,
  }));
}

/** Returns the keys that the element's type defines under the current keyname, such as property names. */
export function definedKeys(
  context: EditorContext,
  { owners, names }: GrammarContext,
): Candidate[] {
  const [owner] = owners;
  if (!owner?.keyname) return [];
  const type = typeOfOwner(context, owners);
  const values = (
    each: ReadonlyMap<string, Property> | undefined,
    kind: "property" | "attribute",
  ) => [...each?.values() ?? []].map((property) => propertyCandidate(property, kind));
  if (names.length > 0) return [];
  switch (owner.keyname) {
    case "properties":
      return values(propertiesOf(context, owners), "property");
    case "attributes":
      return values(type && "attributes" in type ? type.attributes : undefined, "attribute");
  }
  if (owner.noun === "node template") {
    const node = type as NodeType | undefined;
    switch (owner.keyname) {
      case "requirements":
        return [...node?.requirements.values() ?? []].map(requirementCandidate);
      case "capabilities":
        return [...node?.capabilities.values() ?? []].map(capabilityCandidate);
      case "artifacts":
        return [...node?.artifacts.values() ?? []].map(({ name, key }) => ({
          name,
          kind: "artifact",
          at: key,
          holds: "lines",
        }));
    }
  }
  if (owner.keyname === "interfaces" && type && "interfaces" in type) {
    return [...type.interfaces.values()].map(({ name, key, type }) => ({
      name,
      kind: "interface",
      detail: type.name,
      at: key,
      holds: "lines",
    }));
  }
  if (owner.noun === "interface assignment") return operationsOf(context, owners);
  return [];
}

function operationsOf(
  context: EditorContext,
  [own, outer, ...others]: readonly Owner[],
): Candidate[] {
  const type = outer && typeOfOwner(context, [outer, ...others]);
  const slot = type && "interfaces" in type ? type.interfaces.get(own.name) : undefined;
  if (!slot || own.keyname !== "operations" && own.keyname !== "notifications") return [];
  return [...slot[own.keyname].values()].map(({ name, key, description }) => ({
    name,
    kind: "interface",
    at: key,
    holds: "word",
    description: () => description,
  }));
}

/** Returns the properties that may be assigned to an element. */
export function propertiesOf(
  context: EditorContext,
  owners: readonly Owner[],
): ReadonlyMap<string, Property> | undefined {
  const [owner, outer, ...others] = owners;
  if (owner.noun === "capability assignment") {
    const node = outer && typeOfOwner(context, [outer, ...others]) as NodeType | undefined;
    return node?.capabilities.get(owner.name)?.properties;
  }
  if (owner.noun === "relationship assignment" && !textAt(context, [...owner.path, "type"])) {
    const [, requirement, node] = owners;
    const type = node?.noun === "node template" ? nodeTypeOf(context, node.name) : undefined;
    return type?.requirements.get(requirement.name)?.relationship?.properties;
  }
  const type = typeOfOwner(context, owners);
  return type && "properties" in type ? type.properties : undefined;
}

const sectionOf = {
  "group": "group_types",
  "policy": "policy_types",
  "relationship template": "relationship_types",
  "relationship assignment": "relationship_types",
  "artifact definition": "artifact_types",
} as const;

/** Returns the type that an element declares with its `type` keyname. */
export function typeOfOwner(
  context: EditorContext,
  [owner]: readonly Owner[],
): AnyType | undefined {
  if (owner.noun === "node template") return nodeTypeOf(context, owner.name);
  if (!Object.hasOwn(sectionOf, owner.noun)) return undefined;
  const section = sectionOf[owner.noun as keyof typeof sectionOf];
  return typeNamed(context, section, textAt(context, [...owner.path, "type"]));
}
