import { builtInDataTypes } from "../resolve/data_type.ts";
import type { AnyType, NodeType, TypeSection } from "../resolve/model.ts";
import type { Candidate } from "./candidate.ts";
import { typeCandidate } from "./describe.ts";
import { type EditorContext, valueAt } from "./context.ts";
import type { PathPart } from "./lines.ts";
import { typeNameIn } from "./node_blocks.ts";

/** Resolves a type name in the edited file. */
export function typeNamed(
  { analysis: { model, toscaFile } }: EditorContext,
  section: TypeSection,
  name: string | undefined,
): AnyType | undefined {
  const found = name === undefined ? undefined : model.names.find(toscaFile, section, name);
  return found && model.typeOf(section, found);
}

/** Returns the types in the given sections that are visible to the file, with the file's own types first. */
export function typesOf(context: EditorContext, ...sections: readonly TypeSection[]): Candidate[] {
  const { model, toscaFile } = context.analysis;
  const found = sections.flatMap((section) =>
    // The pattern "::" includes names with up to two namespace prefixes, which is enough in practice.
    [...new Set(model.names.visibleNames(toscaFile, section, "::"))].flatMap((name) => {
      const type = typeNamed(context, section, name);
      return type ? [typeCandidate(name, type)] : [];
    })
  );
  if (!sections.includes("data_types")) return found;
  const builtIn = [...builtInDataTypes().keys()].map((name) => ({ name, kind: "type" as const }));
  return [...found, ...builtIn];
}

/** Returns the string value at a path in the edited file. */
export function textAt(context: EditorContext, path: readonly PathPart[]): string | undefined {
  const node = valueAt(context.analysis.toscaFile.definition.at, path);
  return node?.kind === "scalar" && typeof node.value === "string" ? node.value : undefined;
}

/** Returns the type of a node template, even if the template is outside the excerpt. */
export function nodeTypeOf(context: EditorContext, name: string): NodeType | undefined {
  const template = context.analysis.parts?.templates.get(name);
  if (template) return template.type;
  const block = context.file.blocks.get(name);
  return block &&
    typeNamed(context, "node_types", typeNameIn(context.file.text, block)) as NodeType | undefined;
}

/** Returns all node templates of the full document whose type satisfies `isFit`. */
export function nodesOf(
  context: EditorContext,
  isFit: (type: NodeType) => boolean = () => true,
): Candidate[] {
  const answers = new Map<NodeType, boolean>();
  const fits = (type: NodeType) => {
    let answer = answers.get(type);
    if (answer === undefined) answers.set(type, answer = isFit(type));
    return answer;
  };
  const names = new Set([
    ...context.analysis.parts?.templates.keys() ?? [],
    ...context.file.blocks.keys(),
  ]);
  return [...names].flatMap((name) => {
    const type = nodeTypeOf(context, name);
    return type && !fits(type) ? [] : [nodeCandidate(context, name, type)];
  });
}

function nodeCandidate(
  context: EditorContext,
  name: string,
  type: NodeType | undefined,
): Candidate {
  const template = context.analysis.parts?.templates.get(name);
  const block = context.file.blocks.get(name);
  const at = template?.key ?? block?.start;
  return {
    name,
    kind: "node",
    ...(type && { detail: type.name }),
    ...(at !== undefined && { at }),
    description: () =>
      template?.definition.description?.value ?? type?.definition.description?.value,
  };
}
