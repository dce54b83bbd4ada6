import type { ServiceRef } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type {
  HostFunctionInputs,
  HostFunctionOutputs,
  PeerHost,
  Request,
  SeenInstance,
} from "../../../plugin/mod.ts";
import type { LoadedPlugin } from "./plugin_source.ts";

/** Host functions that need more than files and processes; one that is absent is refused with a problem. */
export interface HostServices {
  /** Returns the instances of one service of a namespace; with `*`, of all but the one that asks. */
  lookup?(
    where: { readonly namespace: string; readonly service: string; readonly but: string },
  ): Promise<readonly SeenInstance[]>;
  /** Returns where the items of a service keep files on the share. */
  kept?(ref: ServiceRef): string;
  /** Returns the hosts of the cluster but one. */
  peers?(but: string): Promise<readonly PeerHost[]>;
  http?(input: HostFunctionInputs["http"]): Promise<HostFunctionOutputs["http"]>;
  /** Makes a call, and takes note of how it went. */
  measure?<T>(plugin: string, call: () => Promise<T>): Promise<T>;
  /** Tells the time by the clock that a file is dated by. */
  fileNowMs?(path: string): Promise<number | undefined>;
}

/** One call on the way: what its host functions must know. */
export interface Invocation {
  readonly plugin: LoadedPlugin;
  readonly request: PluginRequest;
  readonly options: PluginCallOptions;
  /** Names of the plugins that wait for this call, outermost first, itself last. */
  readonly chain: readonly string[];
  /** Where the steps of the whole call go. */
  readonly steps: Step[];
}

/** Which plugin to call. */
export interface PluginRef {
  readonly name: string;
  /** The package's digest that the service is pinned to; the newest where absent. */
  readonly digest?: string;
}

export type PluginRequest = Omit<Request, "contract">;

export interface PluginCallOptions {
  /** Digests to which the service is pinned, by plugin, for the plugins that this one calls. */
  readonly pinned?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** The instances of the items' own service, as they are planned. */
  readonly seen?: () => readonly SeenInstance[];
}
