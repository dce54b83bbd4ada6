import { parseYaml, pathKey, positionOf, stringOf, type YamlNode } from "../../yaml/mod.ts";
import type { Draft, TemplatePath } from "./draft.ts";
import type { SourceLine } from "./notes.ts";

/** Maps the parts of a generated template back to the lines of the imported files. */
export interface SourceMap {
  /** Returns the source of a template position. `column` defaults to the first value on the line. */
  sourceOf(templateLine: number, column?: number): SourceLine | undefined;
  /** `part` is a path below the node, such as `["properties", "user"]`. */
  sourceOfNode(name: string, part?: TemplatePath): SourceLine | undefined;
}

/** Creates the source map of a template that was written from `draft`. The template is parsed on first use. */
export function createSourceMap(draft: Draft, template: string): SourceMap {
  let root: YamlNode | undefined;
  return {
    sourceOf(line, column = (template.split("\n")[line - 1] ?? "").search(/[^ -]/) + 1) {
      root ??= parseYaml(template, "template").value;
      const [section, ...path] = root ? pathAt(root, line, column) : [];
      return section === "service_template" ? sourceOfPath(draft, path) : undefined;
    },
    sourceOfNode(name, part = []) {
      const path = ["node_templates", name];
      // All services share the default network, so no single service is its source.
      if (draft.nodes.get(name)?.type === "Network") return draft.sources.get(pathKey(path));
      return sourceOfPath(draft, [...path, ...part]);
    },
  };
}

/** Returns the path of the innermost value that starts at or before a position. */
function pathAt(node: YamlNode, line: number, column: number): TemplatePath {
  if (node.kind === "scalar") return [];
  const children = node.kind === "map"
    ? node.entries.map(({ key, value }) => ({ name: stringOf(key) ?? "", start: key, value }))
    : node.items.map((value, name) => ({ name, start: value, value }));
  const child = children.findLast(({ start }) => {
    const at = positionOf(start);
    return at.line < line || at.line === line && at.column <= column;
  });
  return child ? [child.name, ...pathAt(child.value, line, column)] : [];
}

/** Returns the source of a path, of its nearest ancestor, or of the part that caused its node or policy. */
function sourceOfPath(draft: Draft, path: TemplatePath): SourceLine | undefined {
  for (const place of [path, ...causesOf(draft, path)]) {
    for (let length = place.length; length >= 2; length--) {
      const found = draft.sources.get(pathKey(place.slice(0, length)));
      if (found) return found;
    }
  }
  return undefined;
}

/** Returns the target of a policy, or the requirements that name a node. */
function causesOf({ nodes, policies }: Draft, [section, name]: TemplatePath): TemplatePath[] {
  if (section === "policies") {
    const policy = [...policies.values()][Number(name)] as { targets?: string[] } | undefined;
    return (policy?.targets ?? []).map((target) => ["node_templates", target]);
  }
  if (section !== "node_templates") return [];
  return [...nodes.values()].flatMap((node) =>
    node.requirements.flatMap(([, target], index) =>
      ((target as { node?: string }).node ?? target) === name
        ? [node.at("requirements", index)]
        : []
    )
  );
}
