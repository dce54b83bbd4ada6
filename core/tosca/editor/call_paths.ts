import { capabilityView, type NodeView, relationshipView, type View } from "../functions/views.ts";
import type { Property, Schema } from "../resolve/model.ts";
import type { Candidate } from "./candidate.ts";
import { capabilityCandidate, propertyCandidate, requirementCandidate } from "./describe.ts";
import { type EditorContext, valueAt } from "./context.ts";
import { nodesOf, nodeTypeOf, textAt } from "./names.ts";
import { plain } from "./name_candidates.ts";

/**
 * Returns completions for the next path argument of `$get_property` and similar functions. `self` is the enclosing node
 * template.
 */
export function pathCandidates(
  context: EditorContext,
  call: string,
  args: readonly string[],
  self: string | undefined,
): readonly Candidate[] {
  const [first, ...others] = args;
  if (first === undefined) return [...plain(["SELF"]), ...nodesOf(context)];
  const name = first === "SELF" ? self : first;
  if (name === undefined) return [];
  let view: View | undefined = nodeView(context, name);
  /** The preceding keyword, if that keyword must be followed by a name. */
  let wanted: "RELATIONSHIP" | "CAPABILITY" | undefined;
  let schema: Schema | undefined;
  for (const word of others) {
    if (schema) schema = schema.type.properties.get(word)?.schema ?? schema.entry;
    else if (wanted && view?.kind === "node") {
      view = wanted === "CAPABILITY" ? capabilityView(view, word) : relationshipView(view, word);
      wanted = undefined;
    } else if (view?.kind === "node" && (word === "RELATIONSHIP" || word === "CAPABILITY")) {
      wanted = word;
    } else if (/^(\d+|ALL)$/.test(word)) continue;
    else if (view?.kind === "relationship" && /^(SOURCE|TARGET|CAPABILITY)$/.test(word)) {
      view = view[word.toLowerCase() as "source" | "target" | "capability"];
    } else {
      schema = valuesOf(view, call).find((each) => each.property.name === word)?.property.schema;
      if (!schema) return [];
    }
  }
  if (schema) {
    return [...schema.type.properties.values()].map((each) => propertyCandidate(each, "property"));
  }
  if (!view) return [];
  if (wanted && view.kind === "node") {
    return wanted === "CAPABILITY"
      ? [...view.type?.capabilities.values() ?? []].map(capabilityCandidate)
      : [...view.type?.requirements.values() ?? []].map(requirementCandidate);
  }
  if (call === "get_artifact") return artifactsOf(view);
  return [
    ...valuesOf(view, call).map(({ property, kind }) => propertyCandidate(property, kind)),
    ...plain(view.kind === "node" ? ["RELATIONSHIP", "CAPABILITY"] : followers[view.kind]),
  ];
}

const followers = {
  relationship: ["TARGET", "SOURCE", "CAPABILITY"],
  capability: ["RELATIONSHIP"],
} as const;

interface Value {
  readonly property: Property;
  readonly kind: "property" | "attribute";
}

/**
 * Returns the values that a call can read. `$get_attribute` can also read properties, which are the initial values of
 * attributes.
 */
function valuesOf(view: View | undefined, call: string): Value[] {
  const slot = view?.kind === "node" ? view.type : view?.slot;
  if (!slot) return [];
  const properties = [...slot.properties.values()];
  const attributes = call === "get_attribute" ? [...slot.attributes.values()] : [];
  return [
    ...attributes.map((property) => ({ property, kind: "attribute" as const })),
    ...properties.map((property) => ({ property, kind: "property" as const })),
  ];
}

function artifactsOf(view: View): Candidate[] {
  if (view.kind !== "node") return [];
  const names = new Set([...view.artifacts ?? [], ...view.type?.artifacts.keys() ?? []]);
  return plain([...names], "artifact");
}

function nodeView(context: EditorContext, name: string): NodeView {
  const artifacts = context.analysis.parts?.templates.get(name)?.definition.artifacts?.keys();
  return {
    kind: "node",
    label: `node template "${name}"`,
    type: nodeTypeOf(context, name),
    isOpen: false,
    artifacts: new Set(artifacts),
    targetOf: (requirement) => {
      const target = targetOf(context, name, requirement);
      return target !== undefined && nodeTypeOf(context, target)
        ? nodeView(context, target)
        : undefined;
    },
  };
}

/** Returns the target name in a node template's requirement assignment. */
function targetOf(context: EditorContext, node: string, requirement: string): string | undefined {
  const path = ["service_template", "node_templates", node, "requirements"];
  const written = valueAt(context.analysis.toscaFile.definition.at, path);
  if (written?.kind !== "list") return undefined;
  const index = written.items.findIndex((each) => each.kind === "map" && each.get(requirement));
  const at = [...path, index, requirement];
  return textAt(context, at) ?? textAt(context, [...at, "node"]);
}
