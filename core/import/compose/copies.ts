import type { YamlNode } from "../../yaml/mod.ts";
import { NodeDraft } from "../draft/mod.ts";
import type { ProjectContext } from "./service_import.ts";
import { entriesOf } from "./tree.ts";

/** A part of a compose file that services can inherit from: an anchor such as `x-common: &common`, or a service. */
interface Region {
  readonly name: string;
  readonly isService: boolean;
  readonly value: YamlNode;
}

/** With fewer shared properties than this, repeating them is easier to read than a `copy`. */
const sharedMin = 2;

/** Converts compose inheritance (`<<` and `extends`) to TOSCA's `copy`, so that shared properties are written once. */
export function shareCopies({ draft, root, services }: ProjectContext): void {
  const regions = [
    ...entriesOf(root).filter(({ name }) => name.startsWith("x-")).map(
      ({ name, value }): Region => ({ name: name.slice(2), isService: false, value }),
    ),
    ...[...services].map(([name, value]): Region => ({ name, isService: true, value })),
  ];
  const users = new Map<Region, NodeDraft[]>();
  for (const [name, service] of services) {
    const region = entriesOf(service).map(({ at }) => at)
      .filter((at) => !contains(service, at))
      .map((at) => regions.find(({ value }) => contains(value, at)))
      .find((each) => each !== undefined);
    if (region) users.set(region, [...users.get(region) ?? [], draft.nodes.get(name)!]);
  }
  for (const [region, nodes] of users) {
    if (!region.isService && nodes.length < 2) continue;
    const source = region.isService ? draft.nodes.get(region.name)! : commonNode(nodes);
    if (source.copy !== undefined || source.properties.size < sharedMin) continue;
    const copies = nodes.filter((node) => copyFrom(node, source));
    if (region.isService || copies.length === 0) continue;
    const shared = draft.node(
      draft.freeName(region.name, `${region.name}-shared`),
      source.type,
      copies[0],
    );
    for (const [name, value] of source.properties) shared.properties.set(name, value);
    shared.count = 0;
    for (const copy of copies) copy.copy = shared.name;
  }
}

function contains({ source, start, end }: YamlNode, at: YamlNode): boolean {
  return source === at.source && start <= at.start && at.end <= end;
}

/** Returns a node with the properties that are equal in all the given nodes. The node is not added to the template. */
function commonNode(nodes: readonly NodeDraft[]): NodeDraft {
  const shared = new NodeDraft("", nodes[0].type);
  shared.count = 0;
  for (const [name, value] of nodes[0].properties) {
    if (nodes.every((node) => isSame(node.properties.get(name), value))) {
      shared.properties.set(name, value);
    }
  }
  return shared;
}

/**
 * Makes `node` a `copy` of `source`, and removes the inherited properties. Returns false if that is impossible or saves
 * too little.
 */
function copyFrom(node: NodeDraft, source: NodeDraft): boolean {
  const same = [...source.properties].filter(([name, value]) =>
    isSame(node.properties.get(name), value)
  );
  // A `copy` cannot remove anything that it inherits.
  const canInherit = [...source.properties.keys()].every((name) => node.properties.has(name)) &&
    [...source.artifacts.keys()].every((name) => node.artifacts.has(name)) &&
    (source.requirements.length === 0 || node.requirements.length > 0);
  if (!canInherit || same.length < sharedMin) return false;
  for (const [name] of same) node.properties.delete(name);
  for (const [name, value] of source.artifacts) {
    if (isSame(node.artifacts.get(name), value)) node.artifacts.delete(name);
  }
  if (source.count !== undefined) node.count ??= 1;
  node.copy = source.name;
  return true;
}

function isSame(a: unknown, b: unknown): boolean {
  return text(a) === text(b);
}

function text(value: unknown): string | undefined {
  return JSON.stringify(value, (_, each) => each instanceof Map ? [...each] : each);
}
