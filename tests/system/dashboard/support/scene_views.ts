/** Derives the API views of a scene's service: its instances, their ports and directories, and their connections. */
import type {
  ConnectionView,
  InstanceView,
  OverviewHost,
  OverviewService,
  ServiceDetail,
  State,
} from "../../../../core/api/mod.ts";
import type { ServiceRef } from "../../../../core/base/mod.ts";
import { defaultSince, phases, type Scene, type SceneNode, type SceneService } from "./scene.ts";

export function refOf({ namespace = "default", name }: SceneService): ServiceRef {
  return { namespace, service: name };
}

export function instancesOf(scene: Scene, service: SceneService): InstanceView[] {
  return Object.entries(service.nodes).flatMap(([node, spec]) =>
    spec.on.flatMap((host, index) => [
      program(scene, service, { node, spec, index, host }),
      ...heldBy(service, { node, spec, index, host }),
    ])
  );
}

interface Replica {
  readonly node: string;
  readonly spec: SceneNode;
  readonly index: number;
  readonly host: string;
}

function program(scene: Scene, service: SceneService, { node, spec, index, host }: Replica) {
  const own = spec.overrides?.[index] ?? {};
  const state = own.state ?? "ready";
  const id = `${node}-${index}`;
  const view: InstanceView = {
    ref: refOf(service),
    id,
    node,
    runs: true,
    type: spec.type ?? "Process",
    host,
    want: state === "stopped" ? "stopped" : "running",
    phase: phases[state],
    state,
    since: defaultSince,
    plugin: "systemd",
    claims: [],
    owned: [`unit:khutulun.${service.name}.${id}.service`],
    attributes: {
      address: scene.hosts.find(({ name }) => name === host)?.address ?? "",
      unit: `khutulun.${service.name}.${id}`,
      ...state === "ready" && { pid: 29_000 + index },
    },
    ...own,
  };
  return view;
}

function heldBy(service: SceneService, { node, spec, index, host }: Replica): InstanceView[] {
  const held = (
    id: string,
    type: string,
    attributes: InstanceView["attributes"],
  ): InstanceView => ({
    ref: refOf(service),
    id: `${id}-${index}`,
    node: id,
    type,
    host,
    want: "running",
    phase: "ready",
    state: "ready",
    since: defaultSince,
    plugin: "tcp",
    claims: [],
    owned: [],
    attributes,
  });
  const port = spec.ports?.[index];
  return [
    ...port === undefined ? [] : [held(`${node}-port`, "Port", { port })],
    ...(spec.directories ?? []).map((name) => held(name, "Directory", { path: `/srv/${name}` })),
  ];
}

export function connectionsOf(scene: Scene, service: SceneService): ConnectionView[] {
  const ref = refOf(service);
  const view = (source: string, target: string, type: string, more = {}): ConnectionView => ({
    ref,
    id: `${source}.${target}`,
    type,
    source,
    target,
    phase: "ready",
    attributes: {},
    ...more,
  });
  return Object.entries(service.nodes).flatMap(([node, spec]) =>
    spec.on.flatMap((_, index) => {
      const source = `${node}-${index}`;
      return [
        ...spec.ports?.[index] === undefined
          ? []
          : [view(source, `${node}-port-${index}`, "Reserves")],
        ...(spec.directories ?? []).map((name) => view(source, `${name}-${index}`, "Uses")),
        ...(spec.dependsOn ?? []).map((dependency) => {
          const target = service.nodes[dependency];
          const at = index % target.on.length;
          const address = scene.hosts.find(({ name }) => name === target.on[at])?.address;
          return view(source, `${dependency}-${at}`, "Connection", {
            phase: phases[target.overrides?.[at]?.state ?? "ready"],
            attributes: {
              ...address && { address },
              ...target.ports && { port: target.ports[at] },
            },
          });
        }),
      ];
    })
  );
}

export function boardService(
  hosts: readonly OverviewHost[],
  service: SceneService,
): OverviewService {
  const places = new Map(hosts.map(({ name }, place) => [name, place]));
  const states: Partial<Record<State, Record<string, number[]>>> = {};
  for (const [node, { on, overrides = {} }] of Object.entries(service.nodes)) {
    for (const [index, host] of on.entries()) {
      const own = states[overrides[index]?.state ?? "ready"] ??= {};
      (own[node] ??= []).push(places.get(host) ?? -1);
    }
  }
  const phase = states.failed || service.unserved || service.causes
    ? "degraded"
    : states.waits
    ? "working"
    : states.ready
    ? "ready"
    : "stopped";
  return {
    name: service.name,
    ...service.namespace && { namespace: service.namespace },
    ...phase !== "ready" && { phase },
    ...states,
  };
}

export function serviceDetail(scene: Scene, service: SceneService): ServiceDetail {
  const instances = instancesOf(scene, service);
  const programs = instances.filter(({ runs }) => runs);
  return {
    ref: refOf(service),
    template: `${service.name}@sha256:1234567890ab`,
    generation: 3,
    phase: boardService(scene.hosts, service).phase ?? "ready",
    ready: programs.filter(({ state }) => state === "ready").length,
    wanted: programs.length,
    changed: service.changed ?? defaultSince,
    inputs: service.inputs ?? {},
    outputs: service.outputs ?? {},
    ...(service.urls && { urls: service.urls }),
    ...(service.causes && { causes: service.causes }),
    instances,
    connections: connectionsOf(scene, service),
    history: [],
    problems: [],
  };
}
