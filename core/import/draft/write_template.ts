import { redactedCharactersMin } from "../../base/mod.ts";
import { type Layout, pathKey, type Writable, writeCommented } from "../../yaml/mod.ts";
import { type CommentedFile, placeComments } from "./place_comments.ts";
import type { Draft, InputDraft, NodeDraft, TemplatePath } from "./draft.ts";
import { isSecretInput } from "./secrets.ts";
import type { Names } from "./values.ts";

/** Node types that are written in block style. Other nodes are short enough for flow style. */
const blockStyleTypes = new Set(["Container", "Process", "Pod"]);

const noComments: ReturnType<typeof placeComments> = { head: [], layout: new Map(), settings: 0 };

/**
 * Writes a draft as a YAML template. Imported comments and notes are placed next to the parts that they concern. If
 * `files` is `undefined`, the template has no comments.
 */
export function writeTemplate(
  draft: Draft,
  files: readonly CommentedFile[] | undefined,
): { readonly template: string; readonly settings: number } {
  const nodes = [...draft.nodes.values()];
  const policies = [...draft.policies].map(([name, policy]) => new Map([[name, policy]]));
  const service = {
    metadata: draft.hasPrivateValues ? { "khutulun.private_values": true } : undefined,
    inputs: draft.inputs.size > 0 ? new Map([...draft.inputs].map(inputOf)) : undefined,
    node_templates: new Map(nodes.map((node) => [node.name, nodeOf(node, nodes)])),
    policies: policies.length > 0 ? policies : undefined,
  };
  const { head, layout, settings } = files === undefined
    ? noComments
    : placeComments(draft, files, (place) => {
      const found = hasPath(service, place) ? place : inCopySource(draft, place);
      return hasPath(service, found) ? found : undefined;
    });
  const top = head.map((line) => `# ${line}`.trimEnd() + "\n").join("");
  const text = writeCommented({
    tosca_definitions_version: "tosca_2_0",
    imports: [{ profile: "org.khutulun:1.1" }],
    service_template: service as unknown as Writable,
  }, withBlockLayout(layout, draft));
  return { template: top === "" ? text : `${top}\n${text}`, settings };
}

/** Adds layout hints: block style and a preceding blank line for each major part, unless the draft is compact. */
function withBlockLayout(
  comments: ReadonlyMap<string, Layout>,
  { nodes, inputs, isCompact }: Draft,
): ReadonlyMap<string, Layout> {
  const layout = new Map(comments);
  const add = (path: TemplatePath, more: Layout) => {
    const key = pathKey(path);
    layout.set(key, { ...layout.get(key), ...more });
  };
  add(["imports"], { isApart: true });
  add(["service_template"], { isApart: true, isTall: true });
  for (const part of ["inputs", "node_templates", "policies"]) {
    const isFirst = part === "inputs" || (part === "node_templates" && inputs.size === 0);
    add(["service_template", part], { isTall: true, isApart: !isFirst && !isCompact });
  }
  nodes.values().forEach(({ name, type, artifacts }, at) => {
    if (!blockStyleTypes.has(type)) return;
    const path = ["service_template", "node_templates", name];
    add(path, { isTall: true, isApart: at > 0 && !isCompact });
    if (!isCompact) return add([...path, "properties"], { isTall: true });
    add([...path, "requirements"], { isWide: true });
    for (const key of artifacts.keys()) {
      add([...path, "artifacts", key, "properties"], { isTall: true });
    }
  });
  return layout;
}

/** Property order: the image and command first, and raw podman and systemd settings last. */
const firstProperties = ["image", "pull", "entrypoint", "command"];
const lastProperties = ["allow_new_privileges", "sandbox", "podman_arguments", "settings"];

function inOrder(properties: Names): Names {
  const rank = (name: string) =>
    firstProperties.includes(name)
      ? firstProperties.indexOf(name)
      : firstProperties.length + lastProperties.indexOf(name) + 1;
  return new Map([...properties].sort(([a], [b]) => rank(a) - rank(b)));
}

function inputOf([name, input]: readonly [string, InputDraft]): [string, Writable] {
  const isSecret = input.type === "string" ? isSecretInput(name) : undefined;
  const { length } = String(input.default ?? "");
  const canBeHidden = length === 0 || length >= redactedCharactersMin;
  const metadata = isSecret === undefined
    ? undefined
    : { "khutulun.secret": isSecret && canBeHidden };
  return [name, { ...input, metadata } as Writable];
}

/** A requirement is optional if its target may have the count 0, as a service of a compose profile may. */
function targetOf(target: Writable, nodes: readonly NodeDraft[]): Writable {
  const mayBeAbsent = nodes.some(({ name, count = 1 }) =>
    name === target && (count === 0 || typeof count === "object")
  );
  return mayBeAbsent ? { node: target, optional: true } : target;
}

function nodeOf(node: NodeDraft, nodes: readonly NodeDraft[]): Writable {
  const { type, copy, description, count, properties, artifacts, requirements } = node;
  // Without its own list, a copy would inherit the requirements of its source.
  const inherits = nodes.some((each) => each.name === copy && each.requirements.length > 0);
  return {
    ...(copy === undefined ? { type } : { copy }),
    description,
    count,
    properties: properties.size > 0 ? inOrder(properties) : undefined,
    artifacts: artifacts.size > 0 ? artifacts : undefined,
    requirements: requirements.length > 0 || inherits
      ? requirements.map(([name, target]) => new Map([[name, targetOf(target, nodes)]]))
      : undefined,
  };
}

/** Redirects a path in a node that uses `copy` to the source node, where the inherited value is written. */
function inCopySource({ nodes }: Draft, place: TemplatePath): TemplatePath {
  const copy = place[0] === "node_templates" ? nodes.get(String(place[1]))?.copy : undefined;
  return copy === undefined ? place : [place[0], copy, ...place.slice(2)];
}

function hasPath(value: unknown, place: TemplatePath): boolean {
  let at = value;
  for (const key of place) {
    if (typeof at !== "object" || at === null) return false;
    at = at instanceof Map ? at.get(key) : (at as Record<string | number, unknown>)[key];
    if (at === undefined) return false;
  }
  return true;
}
