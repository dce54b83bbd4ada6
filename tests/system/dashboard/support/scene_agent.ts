/** A fake agent that serves a scene through the real API server, which validates requests and responses. */
import type { ApiHandlers } from "../../../../core/agent/mod.ts";
import type { HostDetail, OverviewHost } from "../../../../core/api/mod.ts";
import { fail, type ServiceRef } from "../../../../core/base/mod.ts";
import { fakeAgent, type FakeAnswers } from "../../../support/fake_agent.ts";
import { planChange } from "./plan_change.ts";
import { now, type Scene, type SceneService } from "./scene.ts";
import { boardService, connectionsOf, instancesOf, refOf, serviceDetail } from "./scene_views.ts";

export type Event = Awaited<ReturnType<ApiHandlers["events"]>>[number];

/** The fake agent's mutable state, which a test changes while pages are open. */
export interface SceneStage {
  scene: Scene;
  version: string;
  /** The event subscribers. Each subscriber receives the events that are emitted after it subscribed. */
  readonly listeners: Set<(event: Event) => void>;
}

export function sceneAgent(stage: SceneStage, overrides: FakeAnswers = {}) {
  const find = (ref: ServiceRef): SceneService =>
    stage.scene.services.find((each) =>
      each.name === ref.service && (each.namespace ?? "default") === ref.namespace
    ) ?? fail("AGENT_SERVICE_UNKNOWN", { what: `There is no service "${ref.service}"` });
  const change = (ref: ServiceRef, operation: string) => {
    const plan = planChange(stage.scene, find(ref), operation);
    return Promise.resolve({ generation: 4, changed: true, plan, problems: [] });
  };
  const { services, hosts, ...rest } = overrides;
  return fakeAgent({
    board: () => Promise.resolve(boardOf(stage)),
    stories: ({ ref, host, limit = 50 }) =>
      Promise.resolve(
        stage.scene.stories.filter((story) =>
          (!ref || story.ref?.service === ref.service) && (!host || story.host === host)
        ).slice(0, limit),
      ),
    doctor: () =>
      Promise.resolve([
        ...stage.scene.doctor ?? [{
          check: "state",
          status: "ok",
          message: "links are atomic",
        }],
      ]),
    async *watchEvents(_filter, signal) {
      const waiting: Event[] = [];
      let wake = Promise.withResolvers<void>();
      const listener = (event: Event) => {
        waiting.push(event);
        wake.resolve();
      };
      stage.listeners.add(listener);
      signal.addEventListener("abort", () => wake.resolve(), { once: true });
      try {
        while (!signal.aborted) {
          yield* waiting.splice(0);
          await wake.promise;
          wake = Promise.withResolvers();
        }
      } finally {
        stage.listeners.delete(listener);
      }
    },
    backups: { list: () => Promise.resolve([]) },
    certificates: { list: () => Promise.resolve([]) },
    ...rest,
    services: {
      get: async (ref) => serviceDetail(stage.scene, await find(ref)),
      instances: () =>
        Promise.resolve(stage.scene.services.flatMap((each) => instancesOf(stage.scene, each))),
      connections: () =>
        Promise.resolve(stage.scene.services.flatMap((each) => connectionsOf(stage.scene, each))),
      logs: (ref, instance) =>
        Promise.resolve(
          instancesOf(stage.scene, find(ref))
            .filter(({ id, runs }) => runs && (instance === undefined || id === instance))
            .map(({ id }) => ({
              instance: id,
              argv: [`${ref.service}/${id}`],
              env: {},
              lines: "timed" as const,
            })),
        ),
      plan: async ({ ref, inputs, scale }) =>
        (await change(ref, JSON.stringify({ inputs, scale }))).plan,
      deploy: async ({ ref }) => ({ ...await change(ref, "deploy") }),
      restart: (ref, instances) => change(ref, `restart ${instances.join(" ")}`),
      stop: (ref) => change(ref, "stop"),
      start: (ref) => change(ref, "start"),
      delete: (ref) => change(ref, "delete"),
      rollback: (ref) => change(ref, "rollback"),
      async *follow(ref) {
        const { hosts } = planChange(stage.scene, find(ref), "follow");
        const steps = hosts.flatMap((host) => host.steps);
        const at = new Date(now).toISOString();
        for (const [done, { item, key, why }] of steps.entries()) {
          yield { at, kind: "step", item, step: key, message: why, done, total: steps.length };
          await new Promise((resolve) => setTimeout(resolve, 20));
        }
        const [done, total] = [steps.length, steps.length];
        yield { at, kind: "settled", message: "Everything is ready", done, total };
      },
      ...services,
    },
    hosts: {
      get: (name) => {
        const host = stage.scene.hosts.find((each) => each.name === name);
        return Promise.resolve(
          host ? hostDetail(stage.scene, host) : fail("AGENT_NO_SUCH_HOST", {
            what: `There is no host "${name}"`,
          }),
        );
      },
      ...hosts,
    },
  });
}

function boardOf({ scene, version }: SceneStage) {
  const programs = scene.services.flatMap((each) =>
    instancesOf(scene, each).filter(({ runs }) => runs)
  );
  const sites = scene.services.filter(({ urls }) => urls).map((each) => ({
    ref: refOf(each),
    urls: each.urls!,
    state: each.unserved ? "failed" as const : each.causes ? "degraded" as const : "ready" as const,
    cause: each.unserved ?? each.causes?.[0].title,
  }));
  return {
    cluster: { id: "c1", name: scene.cluster, mode: "system" as const },
    agent: { host: scene.hosts[0].name, version },
    at: new Date(now).toISOString(),
    ready: programs.filter(({ state }) => state === "ready").length,
    wanted: programs.filter(({ state }) => state !== "stopped" && state !== "moved").length,
    hosts: scene.hosts,
    services: scene.services.map((each) => boardService(scene.hosts, each)),
    ...sites.length > 0 && { sites },
    causes: scene.causes,
    ...scene.isolated && { isolated: scene.isolated },
  };
}

function hostDetail(scene: Scene, host: OverviewHost): HostDetail {
  const placed = scene.services.flatMap((each) => instancesOf(scene, each))
    .filter((each) => each.host === host.name);
  return {
    id: host.name,
    name: host.name,
    address: host.address,
    gossip: `${host.address}:7946`,
    api: `${host.address}:7947`,
    mode: "system",
    systemd: "system",
    version: "0.1.0",
    formats: [1],
    boot: "b",
    facts: {
      cpus: 8,
      memoryBytes: 2 ** 34,
      architecture: "x86_64",
      kernel: "6.12.38",
      distribution: "debian",
      distributionVersion: "13",
    },
    liveness: host.liveness ?? "alive",
    instances: placed.length,
    claims: placed.flatMap(({ ref, id, attributes: { port } }) =>
      port === undefined ? [] : [{ claim: `tcp/${port}`, holder: `${ref.service}/${id}` }]
    ),
    labels: host.labels ?? {},
    cordoned: host.cordoned ?? false,
    drained: host.drained ?? false,
    ...host.lost && { lost: true },
    ...host.load && { load: { ...host.load, at: new Date(now).toISOString() } },
    placed,
  };
}
