import type { ServiceRef } from "../base/mod.ts";
import type { Step } from "../plan/mod.ts";
import type {
  HostFunctionInputs,
  HostFunctionOutputs,
  Manifest,
  PeerHost,
  Request,
  SeenInstance,
} from "../plugin/mod.ts";
import type { Files, PluginModule, Processes } from "../ports/mod.ts";
import type { CommandCache } from "./command_cache.ts";

export interface LoadedPlugin {
  readonly manifest: Manifest;
  /** The package digest that services are pinned to. */
  readonly digest: string;
  readonly module: PluginModule;
}

/** Loads plugins, from shared storage or from the executable. */
export interface PluginSource {
  /** Defaults to the newest digest. Throws `PLUGIN_UNKNOWN`, `PLUGIN_DIGEST` or `PLUGIN_MANIFEST`. */
  resolve(name: string, digest?: string): Promise<LoadedPlugin>;
}

export type ObservedFiles = Pick<Files, "stat" | "list" | "readText" | "readBytes" | "readPart">;

export type ObservedProcesses = Pick<Processes, "run">;

/** Optional services for host functions. A plugin call that needs a missing service fails. */
export interface HostServices {
  /** Returns the instances of a service. With `*`, returns those of all services in the namespace except `but`. */
  lookup?(
    where: { readonly namespace: string; readonly service: string; readonly but: string },
  ): Promise<readonly SeenInstance[]>;
  /** Returns a service's directory on shared storage. */
  kept?(ref: ServiceRef): string;
  /** Returns all hosts of the cluster except `but`. */
  peers?(but: string): Promise<readonly PeerHost[]>;
  http?(input: HostFunctionInputs["http"]): Promise<HostFunctionOutputs["http"]>;
  /** Runs a plugin call and records its metrics. */
  measure?<T>(plugin: string, call: () => Promise<T>): Promise<T>;
  /** Returns the current time on the clock that sets a file's timestamps. */
  fileNowMs?(path: string): Promise<number | undefined>;
}

/** The context of one running plugin call. */
export interface Invocation {
  readonly plugin: LoadedPlugin;
  readonly request: PluginRequest;
  readonly options: PluginCallOptions;
  /** The call stack of plugin names, from the outermost plugin to this plugin. */
  readonly chain: readonly string[];
  /** Collects the steps of the outermost call and all nested calls. */
  readonly steps: Step[];
}

export interface PluginRef {
  readonly name: string;
  /** The pinned package digest. Defaults to the newest package. */
  readonly digest?: string;
}

export type PluginRequest = Omit<Request, "contract">;

export interface PluginCallOptions {
  /** The service's pinned digests by plugin name, for nested calls. */
  readonly pinned?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  readonly commands?: CommandCache;
  /** The planned instances of the items' service. */
  readonly seen?: () => readonly SeenInstance[];
}
