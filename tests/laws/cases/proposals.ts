/** Proposes random changes to a service, with the further changes that they need. The caller rejects invalid proposals. */
import type { Json } from "../../../core/base/mod.ts";
import { withChanges } from "./changes.ts";
import type { Draws } from "./draws.ts";
import {
  type Change,
  connectionTypes,
  type EditKind,
  isOneOf,
  type Nodes,
  type NodeType,
  type RelationshipType,
  resourceTypes,
  watchTypes,
} from "./model.ts";
import {
  carriesRequests,
  dependenciesOf,
  idsOf,
  isOnceJob,
  isProgram,
  sourcesOf,
  tcpPortsOf,
} from "./queries.ts";
import { nodeValues, policyValues } from "./values.ts";

/** The types of the nodes that can use each resource. */
const userTypes: Readonly<Partial<Record<NodeType, readonly NodeType[]>>> = {
  Port: ["Process", "Container", "Pod"],
  Package: ["Process", "Software", "SourceFolder"],
  SourceFolder: ["Process"],
  Network: ["Container", "Pod"],
};

/** The relationships between nodes that are not resources. */
export const peerRelationships = [
  "Dependency",
  "Inside",
  ...connectionTypes,
  ...watchTypes,
] as const;

function set(path: readonly string[], value: unknown): Change {
  return { path, value: value as Json };
}

export class Proposals {
  /** The number of the next node. The id of a removed node is not used again. */
  #next = 0;

  constructor(readonly draws: Draws) {}

  accept(nodes: Nodes): void {
    this.#next = Math.max(this.#next, ...Object.keys(nodes).map((id) => Number(id.slice(1)) + 1));
  }

  /** Adds a node. A resource gets a user, a pod gets a container, a container may join a network, and a process may share a folder. */
  addNode(
    nodes: Nodes,
    type: NodeType,
    user = this.#pick(idsOf(nodes, ...userTypes[type] ?? ["Process", "Container"])),
  ): Change[] {
    const { random, format } = this.draws;
    let number = this.#next;
    while (`n${number}` in nodes) number++;
    const id = `n${number}`;
    const added = set([id], this.draws.node(type, id));
    const next = withChanges(nodes, [added]);
    if (isOneOf(resourceTypes, type)) {
      if (user === undefined) return [];
      const others = idsOf(nodes, "Process")
        .filter((each) => type === "SourceFolder" && each !== user && random.chance(0.5));
      return [added, ...[user, ...others].flatMap((each) => this.#use(next, each, id))];
    }
    if (type === "Pod") {
      const [member] = this.addNode(next, "Container");
      return [
        added,
        member,
        ...this.#link(withChanges(next, [member]), member.path[0], id, "Inside"),
      ];
    }
    const folder = this.#pick(idsOf(nodes, "SourceFolder"));
    if (folder && type === "Process" && random.chance(0.6)) {
      return [added, ...this.#use(next, id, folder)];
    }
    const network = this.#pick(idsOf(nodes, "Network"));
    const joins = network && type === "Container" && (format === "compose" || random.chance(0.7));
    return [added, ...joins ? this.#use(next, id, network) : []];
  }

  /** Adds a relationship between two nodes. The target of a connection gets a port if it has none. */
  addLink(nodes: Nodes, type: RelationshipType): Change[] {
    const peers = Object.keys(nodes).filter((id) => !isOneOf(resourceTypes, nodes[id].type));
    const [from, to] = [this.#pick(peers), this.#pick(peers)];
    if (from === undefined || to === undefined || to in nodes[from].links) return [];
    const needsPort = carriesRequests({ type, properties: {} }) &&
      tcpPortsOf(nodes, to).length === 0;
    return [
      ...needsPort ? this.addNode(nodes, "Port", to) : [],
      ...this.#link(nodes, from, to, type),
    ];
  }

  /** Sets or removes a property of one of the nodes. */
  setProperty(nodes: Nodes, ids = Object.keys(nodes)): Change[] {
    const { draws, draws: { random } } = this;
    const id = this.#pick(ids);
    if (id === undefined) return [];
    const { type, properties } = nodes[id];
    const names = draws.propertyNames(type, nodeValues[type]);
    const present = names.filter((name) => name in properties);
    const name = this.#pick(present.length > 0 && random.chance(0.3) ? present : names);
    if (name === undefined) return [];
    if (name in properties && random.chance(0.4)) return [{ path: [id, "properties", name] }];
    return [
      ...Object.entries(draws.property(nodeValues[type], name, id)).map(([each, value]) =>
        set([id, "properties", each], value)
      ),
      ...name === "build_secrets" ? [set([id, "isBuilt"], true)] : [],
    ];
  }

  /** Adds, replaces or removes a policy. */
  setPolicy(nodes: Nodes, type: string): Change[] {
    const { draws, draws: { random } } = this;
    const ids = Object.keys(nodes);
    const id = random.pick(ids);
    const path = [id, "policies", type];
    if (type in nodes[id].policies && random.chance(0.4)) return [{ path }];
    const policy = draws.policy(type, id, ids);
    const needed: Readonly<Record<string, () => Change[]>> = {
      Control: () => nodes[id].type === "Process" ? [set([id, "properties", "mesh"], true)] : [],
      Reaction: () => [set([id, "hasWorkflow"], true)],
      Replication: () =>
        sourcesOf(nodes, id).map((user) =>
          set([user, "policies", "Redundancy"], { properties: { max: 2 } })
        ),
      HealthCheck: () =>
        tcpPortsOf(nodes, id).slice(0, "url" in policy.properties ? 1 : 0).flatMap((port) => [
          set([port, "properties", "port"], draws.property(nodeValues.Port, "port", port).port),
        ]),
    };
    return [set(path, policy), ...needed[type]?.() ?? []];
  }

  /** Returns a function that proposes edits of one kind. */
  editor(nodes: Nodes, kind: EditKind): () => Change[] {
    const { draws, draws: { random } } = this;
    const ids = Object.keys(nodes);
    const increment = (
      key: "renames" | "version" | "revision" | "secretVersion",
      among: readonly string[],
    ): Change[] => {
      const id = this.#pick(among);
      return id === undefined ? [] : [set([id, key], (nodes[id][key] ?? 0) + 1)];
    };
    const active = ids.filter((id) => isProgram(nodes[id]) || nodes[id].type === "Software");
    const [type, relationship, policy] = [
      this.nodeType(),
      this.relationshipType(),
      this.policyType(),
    ];
    const isFirstChoice = random.chance(0.6);
    const editors: Readonly<Record<EditKind, () => Change[]>> = {
      add: () => isFirstChoice ? this.addNode(nodes, type) : this.addLink(nodes, relationship),
      remove: () => [{ path: [random.pick(ids)] }],
      rename: () => {
        const renamed = increment("renames", isFirstChoice ? active : ids);
        // A release often changes a client together with its dependency.
        const clients = active.filter((id) =>
          dependenciesOf(nodes, id).includes(renamed[0]?.path[0])
        );
        return [...renamed, ...random.chance(0.5) ? increment("version", clients) : []];
      },
      secret: () => increment("secretVersion", ids.filter((id) => isOnceJob(nodes[id]))),
      property: () =>
        isFirstChoice
          ? increment("version", active)
          : random.chance(0.1)
          ? this.#setSecretArgument(nodes)
          : this.setProperty(nodes),
      file: () => increment("revision", ids.filter((id) => hasFiles(nodes, id))),
      package: () => increment("version", idsOf(nodes, "Package")),
      port: () => this.#editResource(nodes, "Port"),
      mount: () => this.#editResource(nodes, "Directory"),
      network: () => this.#editResource(nodes, "Network"),
      policy: () => this.setPolicy(nodes, policy),
      count: () => this.setPolicy(nodes, "Redundancy"),
      source: () => {
        const folders = idsOf(nodes, "SourceFolder");
        const part = random.pick(["version", "version", "revision", "properties"] as const);
        return part === "properties" ? this.setProperty(nodes, folders) : increment(part, folders);
      },
      folder: () => this.#editResource(nodes, "SourceFolder"),
    };
    return draws.format === "compose" && /package|source|folder/.test(kind)
      ? () => []
      : editors[kind];
  }

  nodeType(): NodeType {
    const weights: Readonly<Record<NodeType, number>> = {
      ...{ Process: 8, Container: 6, Software: 4, Pod: 2, Unit: 1, Port: 7, Directory: 7 },
      ...{ Package: 5, Network: 6, Certificate: 2, Elsewhere: 2, Account: 2, SourceFolder: 9 },
    };
    const types = Object.entries(weights).filter(([type]) => this.draws.has(type));
    return this.draws.random.pick(
      types.flatMap(([type, weight]) => Array<NodeType>(weight).fill(type as NodeType)),
    );
  }

  relationshipType(): RelationshipType {
    const { random, format } = this.draws;
    return random.pick(
      format === "compose" ? ["Dependency", "Connection", "Watch"] : peerRelationships,
    );
  }

  policyType(): string {
    return this.draws.random.pick(Object.keys(policyValues).filter((type) => this.draws.has(type)));
  }

  /** Adds or changes a resource, or adds, changes or removes a requirement for it. */
  #editResource(nodes: Nodes, type: NodeType): Change[] {
    const { random } = this.draws;
    const id = this.#pick(idsOf(nodes, type));
    const choice = random.next();
    if (id === undefined || choice < 0.15) {
      return random.chance(type === "SourceFolder" ? 0.5 : 0.1) || id
        ? this.addNode(nodes, type)
        : [];
    }
    const user = random.pick(sourcesOf(nodes, id));
    if (choice < 0.4) return [{ path: [user, "links", id] }];
    if (choice < 0.65) return this.#use(nodes, random.pick([user, ...Object.keys(nodes)]), id);
    // The profile requires a rename for a change of a network.
    const rename = set([id, "renames"], (nodes[id].renames ?? 0) + 1);
    return [...this.setProperty(nodes, [id]), ...type === "Network" ? [rename] : []];
  }

  #use(nodes: Nodes, user: string, resource: string): Change[] {
    const { type, properties } = nodes[resource];
    const types: Readonly<Partial<Record<NodeType, RelationshipType>>> = {
      Port: "Reserves",
      Certificate: "Presents",
      Account: "Connection",
      Elsewhere: this.draws.random.pick(["Connection", "Connections"]),
    };
    return [
      ...this.#link(nodes, user, resource, types[type] ?? "Uses"),
      ...properties.for_sites ? [set([user, "properties", "serves_sites"], true)] : [],
    ];
  }

  #link(nodes: Nodes, from: string, to: string, type: RelationshipType): Change[] {
    const isContained = /^(Container|Pod)$/.test(nodes[from].type) &&
      /^(Port|Directory)$/.test(nodes[to].type);
    const link = this.draws.link(type, to, isContained);
    const reloads = link.lookup === "file" && this.draws.random.chance(0.7);
    return [
      set([from, "links", to], link),
      ...reloads ? [set([from, "properties", "reload_signal"], "HUP")] : [],
    ];
  }

  #setSecretArgument(nodes: Nodes): Change[] {
    const id = this.#pick(Object.keys(nodes).filter((each) => isProgram(nodes[each])));
    const value = this.#pick(["token-a", "token-b"]);
    return id === undefined ? [] : [{ path: [id, "secretArgument"], value }];
  }

  #pick(items: readonly string[]): string | undefined {
    return this.draws.random.pick(items);
  }
}

function hasFiles(nodes: Nodes, id: string): boolean {
  const { scripts, artifact, isBuilt, properties, links } = nodes[id];
  return Boolean(
    scripts || artifact || isBuilt || properties.files || properties.environment_files,
  ) ||
    Object.values(links).some((link) => link.scripts);
}
