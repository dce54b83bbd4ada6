/** The service template that the simulated cluster runs, and the test doubles for the components around the agent. */
import type { Json, JsonObject, ServiceRef } from "../../../core/base/mod.ts";
import type { DeployRequest } from "../../../core/agent/mod.ts";
import type { ClusterParts, SimulatedClusterOptions } from "../../../core/sim/cluster/mod.ts";
import { processWithJobs } from "../plugins/job_model.ts";
import {
  directoryByCommands,
  modelPackage,
  modelPackages,
  models,
} from "../plugins/model_plugins.ts";
import { uploadOf } from "../simulation/simulated_host.ts";
import { renderBackendFile } from "./mesh_checkers.ts";
import {
  boundedLanguage,
  isMeshProgram,
  meshFiles,
  meshGraph,
  proxyVertexes,
  webInterfaces,
} from "./mesh_parts.ts";
import { scripts, scriptsManifest } from "./operation_model.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/** The inputs of a service. A full deploy specifies all inputs. */
export interface ServiceInputs {
  readonly version: string;
  readonly count: number;
}

/**
 * The desired state of a service. A deleted service keeps its inputs, because it may be redeployed before its removal
 * completes.
 */
export interface DesiredService extends ServiceInputs {
  readonly isDeleted: boolean;
}

export function refOf(service: string): ServiceRef {
  return { namespace: "default", service };
}

/** A service whose name starts with "only" is exclusive: it must never run twice. */
export function isExclusive(service: string): boolean {
  return service.startsWith("only");
}

/** The node that a placement policy pins to one host. */
export const boundNode = "home";

/** The node of a service that has one instance on each host. */
export const eachHostNode = "agent";

/** The data directory node that the web servers write to. */
const directoryNode = "data";

/** Whether the node's instances are long-running processes. */
export function isProgram(vertex: string): boolean {
  return vertex === "web" || isMeshProgram(vertex) || isPinnedToHost(vertex);
}

/** Whether the node's instances never fail over, even though they have no data. */
export function isPinnedToHost(vertex: string): boolean {
  return vertex === boundNode || vertex === eachHostNode;
}

/** Optional parts of a service, in addition to its web servers and their ports. */
export interface ServiceParts {
  /** Adds a process that is pinned to this host. */
  readonly boundTo?: string;
  /** Adds a process that runs on every host. */
  readonly isEachHost?: boolean;
  /** Adds a directory with this kind of content, which the web servers write to. */
  readonly content?: "data" | "scratch";
  /** Adds connected programs and jobs: see `mesh_parts.ts`. */
  readonly isMeshed?: boolean;
  /** The web servers have a health check, and other services may connect to them. */
  readonly isBackend?: boolean;
  /** The service has a client whose file lists the web servers of this other service. */
  readonly proxyOf?: string;
}

/**
 * Returns a template with replicated web servers, their ports and the given optional parts. Input values replace the
 * `${…}` placeholders.
 */
export function templateOf(
  service: string,
  { boundTo, isEachHost, content, isMeshed, isBackend, proxyOf }: ServiceParts,
): string {
  const mesh = isMeshed ? meshGraph(service) : undefined;
  const node = (name: string, types: readonly string[], parts: JsonObject): JsonObject => ({
    id: name,
    name,
    index: 0,
    count: 1,
    types: types.map(type),
    ...parts,
  });
  const edge = (name: string, target: string, relationship: string): JsonObject => ({
    name,
    index: 0,
    target,
    capability: "feature",
    types: [type(relationship), type("Dependency")],
  });
  const graph: Json = {
    format: 1,
    ...mesh && { tellsOwn: true, workflows: mesh.workflows, inputs: { count: "#count#" } },
    policies: [
      ...mesh?.policies ?? [],
      {
        name: "many",
        types: [type("Redundancy")],
        properties: { min: "#count#", max: "#count#" },
        targets: ["web"],
      },
      { name: "apart", types: [type("Scattering")], properties: {}, targets: ["web"] },
      ...isBackend
        ? [{
          name: "well",
          types: [type("HealthCheck")],
          properties: { path: "/", interval: "5 s", start: "30 s" },
          targets: ["web"],
        }]
        : [],
      ...boundTo === undefined ? [] : [{
        name: "bound",
        types: [type("Placement")],
        properties: { hosts: [boundTo] },
        targets: [boundNode],
      }],
      ...isEachHost
        ? [{
          name: "everywhere",
          types: [type("Placement")],
          properties: { each_host: true },
          targets: [eachHostNode],
        }]
        : [],
    ],
    outputs: {},
    vertexes: [
      node("http", ["Port"], {
        metadata: { "khutulun.follows": "instance" },
        properties: { from: 20_000, to: 20_020 },
      }),
      ...mesh?.vertexes ?? [],
      ...proxyOf === undefined ? [] : proxyVertexes(service, proxyOf),
      node("web", ["Process"], {
        ...isBackend && { capabilities: { feature: { types: [type("Node")], isExternal: true } } },
        ...mesh && { interfaces: webInterfaces },
        properties: {
          command: ["web"],
          ...(isExclusive(service) && { exclusive: true }),
          environment: {
            SERVICE: service,
            VERSION: "${version}",
            PORT: { $get_attribute: ["SELF", "port", "TARGET", "port"] },
            ...(content && { DATA: { $get_attribute: ["SELF", "directory", "TARGET", "path"] } }),
          },
        },
        edges: [
          edge("port", "http", "Reserves"),
          ...content === undefined ? [] : [edge("directory", directoryNode, "Uses")],
        ],
      }),
      ...content === undefined ? [] : [
        node(directoryNode, ["Directory"], {
          metadata: { "khutulun.follows": "host" },
          properties: content === "data" ? {} : { content },
        }),
      ],
      ...[...boundTo === undefined ? [] : [boundNode], ...isEachHost ? [eachHostNode] : []].map((
        name,
      ) =>
        node(name, ["Process"], {
          properties: {
            command: ["web"],
            environment: { SERVICE: service, VERSION: "${version}" },
          },
        })
      ),
    ],
  };
  return JSON.stringify(graph).replaceAll('"#count#"', "${count}");
}

/** Returns a request for a full deploy. */
export function fullDeployRequest(
  service: string,
  inputs: ServiceInputs,
  parts: ServiceParts = {},
): DeployRequest {
  const files = {
    "service.yaml": templateOf(service, parts),
    ...(parts.isMeshed || parts.proxyOf) && meshFiles,
  };
  const upload = uploadOf(files);
  return { ref: refOf(service), template: { upload }, inputs: { ...inputs } };
}

/** Returns a request that changes some inputs of a deployed service. */
export function changeRequest(service: string, inputs: Partial<ServiceInputs>): DeployRequest {
  return { ref: refOf(service), inputs: { ...inputs } };
}

export const clusterParts: ClusterParts = {
  language: boundedLanguage,
  models: { ...models, process: processWithJobs, directory: directoryByCommands, script: scripts },
  commands: Object.fromEntries(
    ["web", "tail", "client", "scaler", "rival", "job"].map((name) => [name, () => ({})]),
  ),
  program: () => ([name], env) => ({
    ...(env.PORT && { listens: [`tcp/${env.PORT}`] }),
    ...(name === "job" && { exitsAfterMs: jobMs }),
  }),
  renderer: {
    render: (_file, { to }) => Promise.resolve(renderBackendFile(to)),
    close: () => Promise.resolve(),
  },
};

/** Duration of one job run. */
const jobMs = 8_000;

export const embedded: SimulatedClusterOptions["embedded"] = {
  profiles: new Map(),
  plugins: new Map([...modelPackages, ["script", modelPackage("script", scriptsManifest)]]),
};
