/** A short notation for cases that are written by hand. */
import type { Json } from "../../../core/base/mod.ts";
import type {
  Case,
  Edit,
  EditKind,
  Link,
  Node,
  NodeType,
  Properties,
  RelationshipType,
} from "../cases/model.ts";

/** Cases by name. */
export type DirectedCases = Readonly<Record<string, Case>>;

interface NodeParts extends Partial<Omit<Node, "type" | "links" | "policies">> {
  readonly links?: Readonly<Record<string, RelationshipType | Link>>;
  /** The properties of each policy. The entry `partner` is the policy's second target. */
  readonly policies?: Readonly<Record<string, Properties>>;
}

/** The policy of a server whose lost requests count. */
export const checked = { HealthCheck: { interval: "1 s" } } as const;

export function node(type: NodeType, { links = {}, policies = {}, ...rest }: NodeParts = {}): Node {
  return {
    type,
    properties: {},
    links: mapValues(links, (each) => typeof each === "string" ? link(each) : each),
    policies: mapValues(
      policies,
      ({ partner, ...properties }) => ({ properties, ...partner && { partner: String(partner) } }),
    ),
    ...rest,
  };
}

export function link(type: RelationshipType, parts: Partial<Link> = {}): Link {
  return { type, properties: {}, ...parts };
}

/** The port of a container or a pod, with the port number that the program listens on. */
export function inside(port: number): Link {
  return link("Reserves", { properties: { inside: port } });
}

/** Each key of `changes` is a path such as `n1.properties.port`. The value `undefined` deletes the entry. */
export function edit(
  kind: EditKind,
  changes: Readonly<Record<string, Json | Node | Link | undefined>>,
  outcome: Pick<Edit, "breaks" | "fault" | "isRolledBack"> = {},
): Edit {
  const entries = Object.entries(changes);
  return {
    edit: kind,
    changes: entries.map(([path, value]) => ({ path: path.split("."), value: value as Json })),
    ...outcome,
  };
}

export function tosca(nodes: Case["nodes"], ...steps: Case["steps"]): Case {
  return { format: "tosca", packaging: {}, nodes, steps };
}

export function compose(nodes: Case["nodes"], ...steps: Case["steps"]): Case {
  return { ...tosca(nodes, ...steps), format: "compose" };
}

function mapValues<T, U>(
  record: Readonly<Record<string, T>>,
  convert: (value: T) => U,
): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, convert(value)]));
}
