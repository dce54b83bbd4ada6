/** Proposes random changes to a service. A proposal may be invalid, in which case the caller draws another. */
import type { Json } from "../../../core/base/mod.ts";
import type { SeededRandom } from "../../../core/sim/mod.ts";
import {
  type Case,
  type Change,
  connectionTypes,
  type EditKind,
  isOneOf,
  type Link,
  type Node,
  type Nodes,
  type NodeType,
  type Properties,
  type RelationshipType,
  resourceTypes,
  watchTypes,
} from "./model.ts";
import { carriesRequests, idsOf, isProgram, sourcesOf, tcpPortsOf } from "./queries.ts";
import {
  artifactTypes,
  composeProperties,
  nodeScripts,
  nodeValues,
  policyValues,
  relationshipScripts,
  relationshipValues,
  requiredProperties,
  type Values,
  valuesOf,
} from "./values.ts";

/** The relative frequency of each node type. */
const weights: Readonly<Record<NodeType, number>> = {
  ...{ Process: 8, Container: 6, Software: 4, Pod: 2, Unit: 1, Port: 9, Directory: 5 },
  ...{ Package: 4, Network: 4, Certificate: 2, Elsewhere: 2, Account: 2 },
};

/** Properties that are valid only together. */
const companions: Readonly<Record<string, readonly string[]>> = {
  source: ["filesystem", "options"],
  across_hosts: ["subnet"],
  mount_options: ["files"],
  site_features: ["serves_sites"],
  host_local: ["each_host"],
  tool: ["password"],
};

/** Properties that make most laws apply, and are therefore more frequent. */
const frequent = [
  "sites",
  "open_to",
  "elastic",
  "reload_signal",
  "secret_values",
  "inside",
  "mode",
];

export class Mutations {
  #count = 0;

  constructor(readonly random: SeededRandom, readonly format: Case["format"]) {}

  /** Adds a node. A resource gets a user, and a pod gets a container. */
  addNode(nodes: Nodes): Change[] {
    const { random } = this;
    const types = Object.entries(weights).filter(([type]) => this.#allows(type))
      .flatMap(([type, weight]) => Array<NodeType>(weight).fill(type as NodeType));
    const type = random.pick(types);
    let number = this.#count;
    while (`n${number}` in nodes) number++;
    const id = `n${number}`;
    const changes: Change[] = [{ path: [id], value: this.#node(type, id) as unknown as Json }];
    const others = Object.keys(nodes);
    if (isOneOf(resourceTypes, type) || type === "Pod") {
      return others.length === 0 ? [] : [...changes, this.#link(random.pick(others), id, type)];
    }
    const [network] = idsOf(nodes, "Network");
    if (network && type === "Container" && (this.format === "compose" || random.chance(0.6))) {
      changes.push(this.#link(id, network, "Network"));
    }
    const other = others.length > 0 ? random.pick(others) : undefined;
    return other && random.chance(0.5)
      ? [...changes, this.#link(id, other, nodes[other].type)]
      : changes;
  }

  /** Prevents the reuse of ids, after a proposal has been accepted. */
  reserveIds(nodes: Nodes): void {
    this.#count = Math.max(this.#count, ...Object.keys(nodes).map((id) => Number(id.slice(1)) + 1));
  }

  /** Adds a requirement between two existing nodes. Servers are the most likely targets. */
  addLink(nodes: Nodes): Change[] {
    const ids = Object.keys(nodes);
    const servers = ids.filter((id) => tcpPortsOf(nodes, id).length > 0);
    const to = this.random.pick(servers.length > 0 && this.random.chance(0.6) ? servers : ids);
    const from = this.random.pick(ids);
    return to in nodes[from].links ? [] : [this.#link(from, to, nodes[to].type)];
  }

  setProperty(nodes: Nodes, ids = Object.keys(nodes)): Change[] {
    if (ids.length === 0) return [];
    const id = this.random.pick(ids);
    const { type, properties } = nodes[id];
    const names = this.#namesOf(type, nodeValues[type]);
    if (names.length === 0) return [];
    const present = Object.keys(properties);
    const name = this.random.pick(present.length > 0 && this.random.chance(0.3) ? present : names);
    if (name in properties && this.random.chance(0.4)) return [{ path: [id, "properties", name] }];
    return Object.entries(this.#property(nodeValues[type], name, id))
      .map(([each, value]) => ({ path: [id, "properties", each], value }));
  }

  /** Adds, replaces or removes a policy. */
  setPolicy(nodes: Nodes, wanted?: string): Change[] {
    const { random } = this;
    const ids = Object.keys(nodes);
    const id = random.pick(ids);
    const type = wanted ??
      random.pick(Object.keys(policyValues).filter((each) => this.#allows(each)));
    const path = [id, "policies", type];
    if (type in nodes[id].policies && random.chance(0.4)) return [{ path }];
    const values = policyValues[type];
    const required = requiredProperties[type] ?? [];
    const properties = this.#properties(type, values, id, 0.25, required);
    const hasPartner = type === "Colocation" || type === "Separation" && random.chance(0.7);
    const policy = { path, value: { properties, ...hasPartner && { partner: random.pick(ids) } } };
    if (type === "Control") return [policy, { path: [id, "properties", "mesh"], value: true }];
    return type === "Reaction" ? [policy, { path: [id, "hasWorkflow"], value: true }] : [policy];
  }

  edit(nodes: Nodes, kind: EditKind): Change[] {
    const { random } = this;
    const ids = Object.keys(nodes);
    const increment = (
      key: "renames" | "version" | "revision",
      among: readonly string[],
    ): Change[] => {
      if (among.length === 0) return [];
      const id = random.pick(among);
      return [{ path: [id, key], value: (nodes[id][key] ?? 0) + 1 }];
    };
    const active = ids.filter((id) => isProgram(nodes[id]) || nodes[id].type === "Software");
    switch (kind) {
      case "add":
        return random.chance(0.7) ? this.addNode(nodes) : this.addLink(nodes);
      case "remove":
        return [{ path: [random.pick(ids)] }];
      case "rename":
        return increment("renames", random.chance(0.6) ? active : ids);
      case "property":
        return random.chance(0.5) ? increment("version", active) : this.setProperty(nodes);
      case "file":
        return increment("revision", ids.filter((id) => hasFiles(nodes[id])));
      case "package":
        return increment("version", idsOf(nodes, "Package"));
      case "port":
        return this.#editResource(nodes, "Port");
      case "mount":
        return this.#editResource(nodes, "Directory");
      case "network":
        return this.#editResource(nodes, "Network");
      case "policy":
        return this.setPolicy(nodes);
      case "count":
        return this.setPolicy(nodes, "Redundancy");
    }
  }

  /** Changes a resource, or adds, changes or removes a requirement for it. */
  #editResource(nodes: Nodes, type: NodeType): Change[] {
    const { random } = this;
    const ids = idsOf(nodes, type);
    if (ids.length === 0) return [];
    const id = random.pick(ids);
    const user = random.pick(sourcesOf(nodes, id));
    const choice = random.next();
    if (choice < 0.3) return [{ path: [user, "links", id] }];
    if (choice < 0.6) return [this.#link(random.pick([user, ...Object.keys(nodes)]), id, type)];
    const changes = this.setProperty(nodes, [id]);
    // The profile requires a rename for a change of a network.
    const rename = { path: [id, "renames"], value: (nodes[id].renames ?? 0) + 1 };
    return type === "Network" ? [...changes, rename] : changes;
  }

  #node(type: NodeType, id: string): Node {
    const { random } = this;
    const isTosca = this.format === "tosca";
    const isScripted = type === "Software" || type === "Process";
    const isRun = type === "Process" || type === "Container";
    const frequency = isRun ? 0.04 : 0.12;
    const required = type === "Certificate" ? ["names"] : [];
    return {
      type,
      properties: {
        ...this.#properties(type, nodeValues[type], id, frequency, required),
        ...type === "Unit" &&
          (random.chance(0.6) ? { unit: `law-own-${id}.service` } : { container: `law-own-${id}` }),
      },
      links: {},
      policies: {},
      ...(type === "Software" || isScripted && random.chance(0.4)) &&
        { scripts: random.pick(Object.keys(nodeScripts)) },
      ...isScripted && random.chance(0.3) && { hasWorkflow: true },
      ...isRun && isTosca && random.chance(0.25) && { artifact: random.pick(artifactTypes) },
      ...isRun && random.chance(0.5) && { isSlow: true },
      ...type === "Container" && random.chance(0.12) && { isBuilt: true },
    };
  }

  #link(from: string, to: string, targetType: NodeType): Change {
    const { random } = this;
    const type = random.pick(this.#relationshipsTo(targetType));
    const values = relationshipValues[type] ?? {};
    const isComposeMount = this.format === "compose" && /^(Port|Directory)$/.test(targetType);
    const properties = Object.fromEntries(
      Object.keys(values)
        .filter((name) =>
          name === "inside" ? isComposeMount || random.chance(0.4) : random.chance(0.1)
        )
        .map((name) => [name, random.pick(valuesOf(values, name, to))]),
    );
    const link: Link = { type, properties };
    const lookup = this.format === "compose" ? "name" : random.pick([undefined, "file", "name"]);
    const value = {
      ...link,
      ...carriesRequests(link) && lookup && { lookup },
      ...this.format === "tosca" && random.chance(0.25) &&
        { scripts: random.pick(Object.keys(relationshipScripts)) },
    };
    return { path: [from, "links", to], value };
  }

  #relationshipsTo(type: NodeType): readonly RelationshipType[] {
    if (type === "Port") return ["Reserves"];
    if (type === "Certificate") return ["Presents"];
    if (type === "Elsewhere" || type === "Account") return ["Connection", "Connections"];
    if (isOneOf(resourceTypes, type)) return ["Uses"];
    if (this.format === "compose") return ["Dependency", "Connection", "Watch"];
    const inside: RelationshipType[] = type === "Pod" || type === "Container" ? ["Inside"] : [];
    return ["Dependency", "Connection", ...inside, ...connectionTypes, ...watchTypes];
  }

  #properties(
    type: string,
    values: Values,
    id: string,
    frequency: number,
    required: readonly string[],
  ): Properties {
    const names = this.#namesOf(type, values).filter((name) =>
      required.includes(name) || this.random.chance(frequent.includes(name) ? 0.35 : frequency)
    );
    return Object.assign({}, ...names.map((name) => this.#property(values, name, id)));
  }

  #property(values: Values, name: string, id: string): Properties {
    const chosen = [name, ...companions[name] ?? []]
      .map((each) => [each, this.random.pick(valuesOf(values, each, id))]);
    return { ...Object.fromEntries(chosen), ...name === "source" && { content: "scratch" } };
  }

  #namesOf(type: string, values: Values): readonly string[] {
    return this.format === "compose" ? composeProperties[type] : Object.keys(values);
  }

  #allows(type: string): boolean {
    return this.format === "tosca" || type in composeProperties;
  }
}

function hasFiles({ scripts, artifact, isBuilt, properties, links }: Node): boolean {
  return Boolean(
    scripts || artifact || isBuilt || properties.files || properties.environment_files,
  ) ||
    Object.values(links).some((link) => link.scripts);
}
