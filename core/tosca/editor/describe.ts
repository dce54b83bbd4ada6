import { toJson } from "../../yaml/mod.ts";
import { constraintsOf, describeSchema } from "../functions/describe_schema.ts";
import type {
  AnyType,
  CapabilitySlot,
  Parameter,
  Property,
  Requirement,
} from "../resolve/model.ts";
import { propertyView, requirementView, valueView } from "../types/catalog.ts";
import type { ValueDefinition } from "../types/views.ts";
import type { Candidate } from "./candidate.ts";

export function typeCandidate(name: string, type: AnyType): Candidate {
  const { parent, definition } = type;
  return {
    name,
    kind: "type",
    ...(parent && { detail: `from ${parent.name}` }),
    ...(type.key && { at: type.key }),
    description: () =>
      paragraphs([
        definition.description?.value,
        type.toscaFile?.profile && `Profile \`${type.toscaFile.profile}\``,
      ]),
  };
}

export function propertyCandidate(property: Property, kind: "property" | "attribute"): Candidate {
  const view = kind === "property" ? propertyView(property) : valueView(property);
  const base = property.schema?.type.base;
  return {
    name: property.name,
    kind,
    detail: view.required ? `${view.type}, required` : view.type,
    isRequired: view.required ?? false,
    at: property.key,
    holds: base === "map" || base === "complex" ? "lines" : "word",
    description: () => describeValue(view, property.owner),
  };
}

function describeValue(view: ValueDefinition, owner: string): string {
  const facts = [
    view.default !== undefined && `Default: \`${shown(view.default)}\``,
    view.fixed !== undefined && `Fixed: \`${shown(view.fixed)}\``,
    ...view.constraints.map((each) => `Must be ${each}`),
    `Defined by ${owner}`,
  ];
  return paragraphs([view.description, facts.filter(Boolean).join("  \n")]);
}

export function requirementCandidate(requirement: Requirement): Candidate {
  const { node, capability, relationship, min, max = "any number" } = requirementView(requirement);
  const wanted = node ?? capability;
  return {
    name: requirement.name,
    kind: "requirement",
    isRequired: min > 0,
    ...(wanted !== undefined && { detail: min > 0 ? `${wanted}, required` : wanted }),
    at: requirement.key,
    holds: "word",
    description: () =>
      paragraphs([
        requirement.description,
        [
          node && `Target: \`${node}\``,
          capability && `Capability: \`${capability}\``,
          relationship && `Relationship: \`${relationship}\``,
          `Count: ${min} to ${max}`,
        ].filter(Boolean).join("  \n"),
      ]),
  };
}

export function capabilityCandidate({ name, key, type, description }: CapabilitySlot): Candidate {
  return {
    name,
    kind: "capability",
    at: key,
    holds: "lines",
    ...(type && { detail: type.name }),
    description: () => paragraphs([description, type?.definition.description?.value]),
  };
}

export function inputCandidate(input: Parameter, description: string | undefined): Candidate {
  const { name, key, schema, default: standard } = input;
  return {
    name,
    kind: "input",
    at: key,
    ...(schema && { detail: describeSchema(schema) }),
    description: () =>
      paragraphs([
        description,
        [
          standard && `Default: \`${shown(toJson(standard.node))}\``,
          ...(schema ? constraintsOf(schema).map((each) => `Must be ${each}`) : []),
        ].filter(Boolean).join("  \n"),
      ]),
  };
}

function shown(value: unknown): string {
  return JSON.stringify(value, (_, each) => typeof each === "bigint" ? Number(each) : each);
}

/** Joins the non-empty parts as Markdown paragraphs. */
export function paragraphs(parts: readonly (string | false | undefined)[]): string {
  return parts.flatMap((each) => each ? [each.trim()] : []).join("\n\n");
}
