/** The services of the release simulation, as graphs for the model language. */
import type { JsonObject, ServiceRef } from "../../../core/base/mod.ts";
import { uploadOf } from "../simulation/simulated_host.ts";
import type { View } from "../../../core/mesh/mod.ts";

export interface Release {
  readonly version: string;
  readonly fault?: "migration" | "unhealthy";
  /** The number of `live` replicas. */
  readonly replicas: number;
  /** The host path of a bind mount. */
  readonly path: string;
}

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);

function node(name: string, type: string, parts: JsonObject): JsonObject {
  return { id: name, name, index: 0, count: 1, types: typed(type), ...parts };
}

function edge(name: string, target: string, ...types: string[]): JsonObject {
  return { name, index: 0, target, capability: "feature", types: typed(...types, "Dependency") };
}

function policy(type: string, targets: string[], properties: JsonObject): JsonObject {
  return { name: `${type} ${targets}`, types: typed(type), targets, properties };
}

function request(ref: ServiceRef, vertexes: JsonObject[], policies: JsonObject[]) {
  const graph = JSON.stringify({ format: 1, outputs: {}, policies, vertexes });
  return { ref, template: { upload: uploadOf({ "service.yaml": graph, "sites.j2": "" }) } };
}

function program(name: string, environment: JsonObject, edges: JsonObject[] = []): JsonObject {
  const properties = { command: ["web"], environment: { ...environment, NODE: name } };
  return node(name, "Process", { types: typed("Process", "Workload"), properties, edges });
}

export function siteOf(namespace: string, name: string): string {
  return `${name}.${namespace}.example.org`;
}

/**
 * An application like a compose project. `web` has a named volume, and `worker` has a bind mount and depends on the migration
 * only through `web`. `web` and `live` have sites, and are updated start-first.
 */
export function shopRequest(ref: ServiceRef, { fault, path, replicas, version }: Release) {
  const common = { OWNER: ref.namespace, VERSION: version, ...(fault && { FAULT: fault }) };
  const PORT = { $get_attribute: ["SELF", "port", "TARGET", "port"] };
  const DATA = { $get_attribute: ["SELF", "directory", "TARGET", "path"] };
  const served = (
    name: string,
  ) => [edge("port", `${name}-site`, "Reserves"), edge("dependency", "migrate")];
  const directory = (name: string, properties: JsonObject) =>
    node(name, "Directory", {
      metadata: { "khutulun.follows": "host" },
      properties: { single_copy: true, ...properties },
    });
  const command = ["job", ref.namespace, version, ...fault === "migration" ? ["fails"] : []];
  return request(ref, [
    node("migrate", "Process", {
      types: typed("Process", "Workload"),
      properties: { command, schedule: "once" },
    }),
    program("web", { ...common, PORT, DATA }, [
      ...served("web"),
      edge("directory", "uploads", "Uses"),
    ]),
    program("live", { ...common, PORT }, served("live")),
    program("worker", { ...common, DATA }, [
      edge("dependency", "web"),
      edge("directory", "files", "Uses"),
    ]),
    directory("uploads", { keep: true }),
    directory("files", { keep: true, path }),
    ...["web", "live"].map((name) =>
      node(`${name}-site`, "Port", {
        metadata: { "khutulun.follows": "instance" },
        properties: { from: 20_000, to: 20_100, sites: [siteOf(ref.namespace, name)] },
      })
    ),
  ], [
    policy("HealthCheck", ["web", "live"], { path: "/", interval: "5 s", start: "20 s" }),
    policy("Update", ["web"], { order: "start-first" }),
    policy("Redundancy", ["live"], { min: 1, max: replicas }),
    // Both namespaces have their bind mount on one host.
    policy("Placement", ["worker"], { hosts: ["h2"] }),
  ]);
}

/** The type Container makes the process a front without giving it a service user, which the plugin models lack. */
export function frontRequest(hosts?: string[]) {
  return request({ namespace: "default", service: "front" }, [
    node("proxy", "Process", {
      types: ["org.khutulun:1.1::Container", ...typed("Process", "Workload")],
      properties: {
        command: ["client", { $get_artifact: ["SELF", "sites"] }],
        environment: {},
        serves_sites: true,
      },
      artifacts: { sites: { types: typed("RenderedFile", "File"), file: "sites.j2" } },
    }),
  ], hosts ? [policy("Placement", ["proxy"], { hosts, each_host: true })] : []);
}

/** Renders the file of `frontRequest`. */
export function renderRoutes(_file: unknown, view: unknown): Promise<string> {
  const routes = (view as View).sites!.flatMap(({ name, to }) =>
    to.map(({ host, port }) => `${name} ${host}:${port}`)
  );
  return Promise.resolve(JSON.stringify(routes.sort()));
}

/** Replicas with a site and a health check, so that their updates are start-first. */
export function wideSiteRequest(ref: ServiceRef, version: string, replicas: number) {
  const PORT = { $get_attribute: ["SELF", "port", "TARGET", "port"] };
  return request(ref, [
    program("web", { VERSION: version, PORT, IS_DRAINED: "yes" }, [
      edge("port", "site", "Reserves"),
    ]),
    node("site", "Port", {
      metadata: { "khutulun.follows": "instance" },
      properties: {
        from: 20_000,
        to: 20_100,
        sites: ["wide.example.org"],
        open_to: ["connections"],
      },
    }),
  ], [
    policy("HealthCheck", ["web"], { path: "/", interval: "5 s", start: "20 s" }),
    policy("Redundancy", ["web"], { min: 1, max: replicas }),
    policy("Scattering", ["web"], {}),
  ]);
}

/** A compose project: replicas on separate hosts, and their database, on one elastic network. */
export function projectRequest(ref: ServiceRef, version: string, replicas: number) {
  const PORT = { $get_attribute: ["SELF", "port", "TARGET", "port"] };
  const network = edge("network", "net", "Uses");
  return request(ref, [
    node("net", "Directory", {
      metadata: { "khutulun.follows": "host", "khutulun.content": "none", "khutulun.hosts": "one" },
      properties: { elastic: true },
    }),
    program("db", {}, [network]),
    program("web", { VERSION: version, PORT, IS_DRAINED: "yes" }, [
      edge("port", "http", "Reserves"),
      edge("dependency", "db"),
      network,
    ]),
    node("http", "Port", {
      metadata: { "khutulun.follows": "instance" },
      properties: { from: 20_000, to: 20_100 },
    }),
  ], [
    policy("HealthCheck", ["web"], { path: "/", interval: "5 s", start: "20 s" }),
    policy("Redundancy", ["web"], { min: 1, max: replicas }),
    policy("Scattering", ["web"], { mode: "strict" }),
  ]);
}

/** One program on each host. In a large cluster, its updates use rollout summaries. */
export function fleetRequest(version: string) {
  return request({ namespace: "default", service: "fleet" }, [
    program("fleet", { VERSION: version }),
  ], [
    policy("Placement", ["fleet"], { each_host: true }),
  ]);
}
