/** A cluster as pages show it, said in few words: what an agent answers about it is made of these (`scene_agent.ts`). */
import type {
  BoardHost,
  CauseView,
  InstanceView,
  State,
  StoryView,
} from "../../../../core/api/mod.ts";
import type { DoctorFinding } from "../../../../core/api/mod.ts";
import type { Json, Problem } from "../../../../core/base/mod.ts";

/** When the story takes place: pages count ages by the clock of the agent that answers. */
export const now = Date.parse("2026-12-24T03:07:12Z");

/** So many minutes before that. */
export function minutesAgo(minutes: number): string {
  return new Date(now - minutes * 60_000).toISOString();
}

export interface SceneNode {
  /** The host of each copy. */
  readonly on: readonly string[];
  readonly asks?: readonly string[];
  /** Of each copy; none where it listens on none. */
  readonly ports?: readonly number[];
  /** Directories that each copy has. */
  readonly holds?: readonly string[];
  readonly type?: string;
  /** What is special about some copies, by their number. */
  readonly copies?: Readonly<Record<number, Partial<InstanceView>>>;
}

export interface SceneService {
  readonly name: string;
  readonly namespace?: string;
  readonly nodes: Readonly<Record<string, SceneNode>>;
  readonly changed?: string;
  readonly outputs?: Readonly<Record<string, Json>>;
  readonly inputs?: Readonly<Record<string, string>>;
}

export interface Scene {
  readonly cluster: string;
  readonly hosts: readonly BoardHost[];
  readonly services: readonly SceneService[];
  readonly causes: readonly CauseView[];
  readonly stories: readonly StoryView[];
  /** What instances say, by `service/instance`. */
  readonly logs?: Readonly<Record<string, readonly string[]>>;
  readonly doctor?: readonly DoctorFinding[];
  /** Why the agent does not reach the shared state. */
  readonly isolated?: Problem;
}

/** How a copy is where nothing else is said. */
export const wellSince = minutesAgo(130);

export const phases: Readonly<Record<State, string>> = {
  ready: "ready",
  waits: "starting",
  failed: "failed",
  stopped: "stopped",
  moved: "removing",
};
