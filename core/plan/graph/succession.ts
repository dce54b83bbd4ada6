/**
 * Compares two graphs to find the nodes that take over from a removed node. A successor gets a site, a fixed port, a DNS name or a
 * client's requirement from the removed node.
 */
import { formatSite, sameJson } from "../../base/mod.ts";
import { type Clout, type Edge, hasType, valueMapToJson, type Vertex } from "../../clout/mod.ts";
import { mayHoldData } from "../instances/held_data.ts";
import { isSingleCopy } from "../instances/single_copy.ts";
import { hasUniqueArguments, withNested } from "../instances/surges.ts";
import { readUpdateRules, type UpdateRule } from "../runtime/rolling_update.ts";
import { scheduleOf } from "../schedules/schedule.ts";
import { dependencyType } from "./dependency_order.ts";
import { outermost } from "./inside.ts";
import { followsOf, isExistingUnit, isProgram } from "./node_kinds.ts";
import { type ServiceSite, sitesIn } from "./sites.ts";

const reservesType = "org.khutulun:1.0::Reserves";

/** The properties by which two directory or network nodes can name the same resource of a host. */
const identifyingProperties = ["path", "name", "subnet"];

/** The remaining nodes that have to change before a removed node is no longer needed. */
export interface Dependents {
  readonly successors: readonly string[];
  readonly clients: readonly string[];
}

export class Succession {
  readonly #before: Clout;
  readonly #after: Clout;
  readonly #remaining: ReadonlyMap<string, readonly Vertex[]>;
  readonly #oldSites: readonly ServiceSite[];
  readonly #newSites: ReadonlyMap<string, ServiceSite>;
  readonly #rules: ReadonlyMap<string, UpdateRule>;
  readonly #dependents = new Map<string, Dependents>();

  constructor(before: Clout, after: Clout) {
    this.#before = before;
    this.#after = after;
    const nodes = after.vertexes.values().filter(({ substitution }) => !substitution);
    this.#remaining = Map.groupBy(nodes, ({ name }) => name);
    this.#oldSites = sitesIn(before);
    this.#newSites = new Map(sitesIn(after).map((each) => [formatSite(each), each]));
    this.#rules = readUpdateRules(before);
  }

  remains(node: string): boolean {
    return this.#remaining.has(node);
  }

  /** Returns the sites of an old port that the new graph has too. */
  sitesOf(port: Vertex): string[] {
    return this.#oldSites.filter(({ ports }) => ports.includes(port.id)).map(formatSite)
      .filter((site) => this.#newSites.has(site));
  }

  /** Returns the dependents of a removed node, together with those of the nodes that run in the same container or pod. */
  dependentsOf(node: string): Dependents {
    return this.#dependents.getOrInsertComputed(node, () => {
      const members = this.#membersOf(node);
      const ports = members.flatMap((each) => targetsOf(this.#before, each, reservesType));
      const successors = ports.flatMap((port) => this.#successorsOfPort(port));
      successors.push(...members.flatMap((each) => this.#successorsOfNames(each)));
      const clients = this.#isReachable(node)
        ? this.#usersOf(node).filter(({ name }) => this.remains(name))
        : [];
      for (const client of clients) successors.push(...this.#newTargetsOf(client, members));
      return {
        successors: namesOf(successors).filter((each) => this.remains(each)),
        clients: namesOf(clients),
      };
    });
  }

  /** Whether a remaining node depends on a removed node, directly or through other removed nodes. */
  isNeeded(node: string): boolean {
    const removed = new Set([node]);
    for (const each of removed) {
      if (this.#membersOf(each).some((vertex) => scheduleOf(vertex) !== undefined)) continue;
      const { clients, successors } = this.dependentsOf(each);
      if (clients.length + successors.length > 0) return true;
      for (const { name } of this.#usersOf(each, dependencyType)) {
        if (!this.remains(name)) removed.add(name);
      }
    }
    return false;
  }

  /** Returns why a removed node cannot run beside the new graph, or `undefined` if it can. */
  obstacleOf(node: string, replicas: number): string | undefined {
    const successors = this.dependentsOf(node).successors.map((it) => this.#remaining.get(it)![0]);
    const members = this.#membersOf(node);
    const exclusive = [...members, ...successors].find(({ properties }) =>
      properties.get("exclusive") === true
    );
    if (exclusive) return `"${exclusive.name}" is exclusive`;
    for (const vertex of members) {
      const why = this.#obstacleOf(vertex, replicas, successors.length > 0);
      if (why !== undefined) return `"${vertex.name}" ${why}`;
    }
  }

  #obstacleOf(vertex: Vertex, replicas: number, isReplaced: boolean): string | undefined {
    const { order } = this.#rules.get(vertex.name)!;
    if (this.remains(vertex.name)) return "remains, and shares its ports with the removed node";
    if (isExistingUnit(vertex) || vertex.properties.has("replaces")) {
      return "takes over an existing unit";
    }
    if (hasUniqueArguments(vertex)) return "gives its container a fixed name, address or port";
    if (isReplaced && order === "stop-first" && replicas === 1) {
      return 'has one replica and "order: stop-first"';
    }
    for (const edge of vertex.edges) {
      const used = this.#before.vertexes.get(edge.target);
      if (used === undefined || followsOf(used) !== "host") continue;
      const isShared = edge.properties.get("read_only") === true ||
        order === "start-first" && isSingleCopy(used);
      if (this.remains(used.name) && mayHoldData(used) && !isShared) {
        return `uses a directory with data that only one program may write: "${used.name}"`;
      }
      const heir = this.remains(used.name) ? undefined : this.#heirOf(used);
      if (heir) return `uses "${used.name}", which must be removed to make way for "${heir.name}"`;
    }
  }

  /** Returns the node that names the same directory or network as a removed node. */
  #heirOf(removed: Vertex): Vertex | undefined {
    const old = valueMapToJson(removed.properties);
    return this.#after.vertexes.values().find((each) => {
      if (followsOf(each) !== "host") return false;
      const now = valueMapToJson(each.properties);
      return identifyingProperties.some((key) => key in old && sameJson(old[key], now[key]));
    });
  }

  #successorsOfPort(port: Vertex): Vertex[] {
    const heirs = new Set(this.sitesOf(port).flatMap((site) => this.#newSites.get(site)!.ports));
    const number = port.properties.get("port");
    return [...this.#after.vertexes.values()].filter((each) =>
      targetsOf(this.#after, each, reservesType).some(({ id, properties }) =>
        heirs.has(id) || number !== undefined && properties.get("port") === number
      )
    );
  }

  /** Returns the nodes that newly answer to a DNS name of a removed node, on one of its networks. */
  #successorsOfNames(removed: Vertex): Vertex[] {
    const networks = targetsOf(this.#before, removed).filter(isNetwork).map(({ id }) => id);
    if (networks.length === 0) return [];
    return [...this.#after.vertexes.values()].filter((each) => {
      const gained = dnsNamesOf(each).difference(dnsNamesOf(this.#before.vertexes.get(each.id)));
      return each.edges.some(({ target }) => networks.includes(target)) &&
        !gained.isDisjointFrom(dnsNamesOf(removed));
    });
  }

  /** Pairs the programs that a client loses with the programs that it gains, in the order of its requirements. */
  #newTargetsOf(client: Vertex, members: readonly Vertex[]): Vertex[] {
    const old = programEdges(this.#before, client);
    const now = programEdges(this.#after, this.#remaining.get(client.name)![0]);
    const without = (edges: typeof old, others: typeof old): typeof old =>
      edges.filter(({ target }) => others.every((each) => each.target.name !== target.name));
    const [lost, gained] = [without(old, now), without(now, old)];
    return lost.flatMap(({ edge, target }, at) => {
      if (!members.includes(target)) return [];
      const heir = lost.length === gained.length
        ? gained[at]
        : gained.find((each) => each.edge.name === edge.name && each.edge.index === edge.index);
      return heir?.target ?? [];
    });
  }

  /** Whether a node declares a way to receive requests. Another program may use a port that no claim protects. */
  #isReachable(node: string): boolean {
    return this.#membersOf(node).some((each) =>
      targetsOf(this.#before, each, reservesType).length > 0 ||
      targetsOf(this.#before, each).some(isNetwork)
    );
  }

  #usersOf(node: string, type?: string): Vertex[] {
    const members = this.#membersOf(node);
    return [...this.#before.vertexes.values()].filter((each) =>
      isProgram(each) && !members.includes(each) &&
      targetsOf(this.#before, each, type).some((target) => members.includes(target))
    );
  }

  #membersOf(node: string): Vertex[] {
    const vertex = this.#before.vertexes.values().find(({ name }) => name === node);
    return vertex ? withNested(this.#before, outermost(this.#before, vertex).name) : [];
  }
}

function dnsNamesOf(vertex: Vertex | undefined): ReadonlySet<unknown> {
  const aliases = vertex?.properties.get("aliases");
  return new Set(vertex ? [vertex.name, ...Array.isArray(aliases) ? aliases : []] : []);
}

function isNetwork({ metadata }: Vertex): boolean {
  return metadata.get("khutulun.hosts") === "one";
}

function targetsOf({ vertexes }: Clout, { edges }: Vertex, type?: string): Vertex[] {
  return edges.filter((edge) => type === undefined || hasType(edge, type))
    .flatMap(({ target }) => vertexes.get(target) ?? []);
}

function programEdges({ vertexes }: Clout, { edges }: Vertex): { edge: Edge; target: Vertex }[] {
  return edges.map((edge) => ({ edge, target: vertexes.get(edge.target)! }))
    .filter(({ target }) => isProgram(target));
}

function namesOf(vertexes: readonly Vertex[]): string[] {
  return [...new Set(vertexes.map(({ name }) => name))];
}
