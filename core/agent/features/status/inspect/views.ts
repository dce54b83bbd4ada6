import type { Json, JsonObject, Problem, ServiceRef } from "../../../../base/mod.ts";
import type { ScalableNode } from "../../../../plan/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import type { InputDefinition } from "../../../../tosca/mod.ts";
import type {
  ConnectionView,
  FailureParts,
  InstanceView,
  ServiceView,
} from "../../../services/state/views.ts";

export interface AgentStatus {
  readonly version: string;
  readonly host: string;
  readonly cluster: {
    readonly id: string;
    readonly name: string;
    readonly mode: "system" | "user";
  };
  /** What whoever asks may do; older agents do not say it, and let only administrators ask. */
  readonly role?: "administrator" | "reader";
  readonly state: string;
  readonly systemd: "system" | "user" | "none";
  /** Said when the shared state does not answer. */
  readonly isolated?: Problem;
  readonly plugins: readonly {
    readonly name: string;
    readonly version: string;
    readonly digest: string;
  }[];
}

export interface ServiceDetail extends ServiceView {
  readonly inputs: JsonObject;
  readonly outputs: JsonObject;
  /** What outputs without a value yet wait for, by their names. */
  readonly waitingOutputs?: Readonly<Record<string, string>>;
  readonly instances: readonly InstanceView[];
  readonly connections: readonly ConnectionView[];
  readonly history: readonly {
    readonly generation: number;
    readonly at: string;
    readonly by: string;
  }[];
  readonly problems: readonly Problem[];
}

/** What can be changed about a service without another template. */
export interface ServiceOptions {
  /** In the order of the template. */
  readonly inputs: readonly ServiceInput[];
  readonly scalable: readonly ScalableNode[];
}

export interface ServiceInput extends InputDefinition {
  /** What it is now, whoever has said so; absent where it has no value. */
  readonly value?: Json;
}

export interface NamespaceView {
  readonly name: string;
  readonly services: number;
  readonly templates: number;
  readonly profiles: number;
  readonly plugins: number;
}

export interface EventFilter {
  readonly ref?: ServiceRef;
  readonly namespace?: string;
  readonly item?: string;
  readonly limit?: number;
  readonly after?: string;
}

/** What runs on a host and belongs to no service: a unit, or a container that was started by hand. */
export interface FoundService {
  readonly host: string;
  readonly unit?: string;
  readonly container?: string;
  /** The package that has brought the unit; absent if a person has written it. */
  readonly package?: string;
  readonly pid: number;
  /** When it was started, RFC 3339. */
  readonly since: string;
  /** On which ports of its host it is reached: `tcp/80`. */
  readonly ports: readonly string[];
}

/** A chain from what is seen to its cause, and one fix. */
export interface Explanation extends FailureParts {
  readonly subject: string;
  readonly phase: string;
  readonly lines: readonly string[];
  /** What it waits for, also in other services: the nearest first. */
  readonly waitsFor?: readonly { readonly ref: ServiceRef; readonly id: string }[];
  readonly events: readonly ToldEvent[];
}

/** An event that may stand for others that said the same before. */
export interface ToldEvent extends StateEvent {
  /** How often it was there, where that was more than once. */
  readonly times?: number;
  /** When it was there first, RFC 3339. */
  readonly firstAt?: string;
}
