/** Test fixtures for the planner: small graphs, hosts and plugins. */
import type { Json, JsonObject } from "../base/mod.ts";
import { type Clout, jsonToClout, type Vertex } from "../clout/mod.ts";
import type { Instance } from "./instances/instance.ts";
import type { HostInventory } from "./placement/inventory.ts";
import { planService } from "./service/plan_service.ts";
import type { ServicePlan, ServicePlanInput } from "./service/service_plan.ts";
import type { PlacementNeeds } from "./placement/make_units.ts";
import { followsOf } from "./graph/node_kinds.ts";

const profile = "org.khutulun:1.0";
export const ref = { namespace: "default", service: "shop" };

/** Qualifies type names with the profile: `typed("Process")`. */
export function typed(...names: string[]): string[] {
  return names.map((name) => `${profile}::${name}`);
}

export interface NodeOptions {
  readonly type?: string;
  readonly properties?: JsonObject;
  /** The target vertexes, by requirement name. */
  readonly to?: Readonly<Record<string, string | readonly string[]>>;
  readonly metadata?: JsonObject;
  readonly count?: number;
}

export interface PolicyOptions {
  readonly type: string;
  readonly targets: readonly string[];
  readonly properties?: JsonObject;
  /** The policy's line in `shop.yaml`. */
  readonly line?: number;
}

const follows: Readonly<Record<string, string>> = { Port: "instance", Directory: "host" };
const relationships: Readonly<Record<string, string>> = {
  port: "Reserves",
  directory: "Uses",
  connection: "Connection",
  inside: "Inside",
};

/** Builds a graph from nodes keyed by template name. A `count` creates the vertexes `web[0]`, `web[1]` and so on. */
export function graph(
  nodes: Readonly<Record<string, NodeOptions>>,
  policies: Readonly<Record<string, PolicyOptions>> = {},
): Clout {
  return jsonToClout({
    format: 1,
    policies: Object.entries(policies).map(([name, { type, line, ...policy }]) => ({
      name,
      types: type.includes("::") ? [type] : typed(type),
      ...policy,
      ...(line !== undefined && { source: { file: "shop.yaml", line, column: 5 } }),
    })),
    vertexes: Object.entries(nodes).flatMap(([name, node]) =>
      Array.from({ length: node.count ?? 1 }, (_, index) => vertexJson(name, index, node))
    ),
  });
}

function vertexJson(name: string, index: number, node: NodeOptions): Json {
  const type = node.type ?? "Process";
  const count = node.count ?? 1;
  return {
    id: count === 1 ? name : `${name}[${index}]`,
    name,
    index,
    count,
    types: typed(type),
    metadata: node.metadata ??
      (follows[type] ? { "khutulun.follows": follows[type] } : {}) as JsonObject,
    properties: node.properties ?? {},
    attributes: node.properties ?? {}, // The compiler also mirrors properties as attributes.
    edges: Object.entries(node.to ?? {}).flatMap(([requirement, targets]) =>
      [targets].flat().map((target, at) => ({
        name: requirement,
        index: at,
        types: typed(relationships[requirement] ?? "Dependency", "Dependency"),
        metadata: (requirement === "inside" ? { "khutulun.follows": "target" } : {}) as JsonObject,
        target: target.replace("*", String(index)),
        capability: "feature",
      }))
    ),
  };
}

/** Creates an empty host that is alive. */
export function host(id: string, parts: Partial<HostInventory> = {}): HostInventory {
  return { id, labels: {}, liveness: "alive", claims: [], listeners: [], ...parts };
}

/** Returns port claims like those of the `tcp` plugin: the fixed property `port`, or a port from a range. */
function portNeeds(clout: Clout): Map<string, PlacementNeeds> {
  const needs = new Map<string, PlacementNeeds>();
  for (const vertex of clout.vertexes.values()) {
    if (followsOf(vertex) !== "instance") continue;
    const fixed = vertex.properties.get("port");
    const [low, high] = [vertex.properties.get("from"), vertex.properties.get("to")];
    needs.set(vertex.id, {
      commands: [],
      claims: [{
        name: "port",
        kind: "tcp",
        want: fixed === undefined
          ? { range: [Number(low ?? 20_000), Number(high ?? 29_999)] }
          : { key: String(fixed) },
      }],
    });
  }
  return needs;
}

export function realise(vertex: Vertex): { plugin: string; digest: string } | undefined {
  const type = vertex.types[0].split("::").at(-1)!;
  if (type === "Unknown") return undefined;
  return { plugin: type.toLowerCase(), digest: `sha256:${type}` };
}

/** Plans a graph on the given hosts. `parts.before` is the result of an earlier plan. */
export function plan(
  clout: Clout | undefined,
  hosts: readonly HostInventory[],
  parts: Partial<ServicePlanInput> = {},
): ServicePlan {
  return planService({
    ref,
    baseGeneration: parts.before ? 1 : 0,
    ...(clout && { clout, needs: portNeeds(clout) }),
    hosts,
    resolvePlugin: realise,
    ...parts,
  });
}

/** Returns the hosts with the instances' claims added, as after a deploy. */
export function withClaims(
  hosts: readonly HostInventory[],
  instances: readonly Instance[],
): HostInventory[] {
  return hosts.map((each) => ({
    ...each,
    claims: [
      ...each.claims,
      ...instances.filter((instance) => instance.host === each.id).flatMap((instance) =>
        instance.claims.map(({ kind, key }) => ({ kind, key, ...ref, instance: instance.id }))
      ),
    ],
  }));
}

/** Summarises a plan as one line per change, with the instance, host and claims. */
export function summarize(service: ServicePlan): string[] {
  return service.changes.map(({ change, id, host }) => {
    const instance = service.instances.find((each) =>
      each.id === id && each.host === host && (change === "remove") === (each.want === "absent")
    );
    const claims = (instance?.claims ?? []).map(({ kind, key }) => ` ${kind}/${key}`).join("");
    return `${change} ${id} @${host}${claims}`;
  });
}
