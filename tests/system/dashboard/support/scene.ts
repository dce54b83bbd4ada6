/** A scene is a compact description of a cluster. `scene_agent.ts` derives the agent's API responses from a scene. */
import type {
  CauseView,
  EventSummaryView,
  InstanceView,
  OverviewHost,
  ServiceDetail,
  State,
} from "../../../../core/api/mod.ts";
import type { DoctorFinding } from "../../../../core/api/mod.ts";
import type { Json, Problem } from "../../../../core/base/mod.ts";

/** The fixed current time of all scenes. The dashboard computes ages from the agent's clock. */
export const now = Date.parse("2026-12-24T03:07:12Z");

/** Returns the timestamp that lies `minutes` before the scenes' current time. */
export function minutesAgo(minutes: number): string {
  return new Date(now - minutes * 60_000).toISOString();
}

export interface SceneNode {
  /** The host of each instance. */
  readonly on: readonly string[];
  readonly dependsOn?: readonly string[];
  /** The port of each instance. Omit it if the node does not listen. */
  readonly ports?: readonly number[];
  /** The directories that each instance uses. */
  readonly directories?: readonly string[];
  readonly type?: string;
  /** Overrides for individual instances, by index. */
  readonly overrides?: Readonly<Record<number, Partial<InstanceView>>>;
}

export interface SceneService {
  readonly name: string;
  readonly namespace?: string;
  readonly nodes: Readonly<Record<string, SceneNode>>;
  readonly changed?: string;
  readonly urls?: string[];
  /** The reason that the sites in `urls` are not served, which also degrades the service. */
  readonly unserved?: string;
  /** Causes that degrade the service and its sites. */
  readonly causes?: ServiceDetail["causes"];
  readonly outputs?: Readonly<Record<string, Json>>;
  readonly inputs?: Readonly<Record<string, string>>;
}

export interface Scene {
  readonly cluster: string;
  readonly hosts: readonly OverviewHost[];
  readonly services: readonly SceneService[];
  readonly causes: readonly CauseView[];
  readonly stories: readonly EventSummaryView[];
  /** Log lines, keyed by `service/instance`. */
  readonly logs?: Readonly<Record<string, readonly string[]>>;
  readonly doctor?: readonly DoctorFinding[];
  /** The problem to report if the agent cannot reach shared storage. */
  readonly isolated?: Problem;
}

/** The default time at which an instance entered its state. */
export const defaultSince = minutesAgo(130);

export const phases: Readonly<Record<State, InstanceView["phase"]>> = {
  ready: "ready",
  waits: "starting",
  failed: "failed",
  stopped: "stopped",
  moved: "removing",
};
