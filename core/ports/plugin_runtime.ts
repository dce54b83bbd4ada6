/** A plugin's code. Compiled modules are cached by digest. */
export interface PluginModule {
  /** The plugin's name, for messages. */
  readonly name: string;
  /** `sha256:…` of the bytes. */
  readonly digest: string;
  /** Loads the WebAssembly binary. Called once per digest. */
  readonly load: () => Promise<Uint8Array>;
  /**
   * Set if the plugin runs as a server instead of WebAssembly. Returns the path of its Unix socket, or throws
   * `PLUGIN_AWAY`.
   */
  readonly socket?: () => Promise<string>;
}

/**
 * Handles a guest's call of a host function, with JSON input and output. Throwing a `ProblemError` ends the guest's
 * call.
 */
export type HostFunction = (name: string, input: Uint8Array) => Promise<Uint8Array>;

export interface PluginCallLimits {
  readonly deadlineMs: number;
  readonly memoryBytesMax: number;
  readonly outputBytesMax: number;
}

/**
 * Runs plugin code, with bytes as input and output. Each call gets a fresh instance.
 *
 * If a guest traps, exceeds its deadline or memory limit, or has a forbidden import, the call throws a `ProblemError`
 * with a `PLUGIN_…` code. The runtime stays usable.
 */
export interface PluginRuntime {
  call(
    module: PluginModule,
    input: Uint8Array,
    host: HostFunction,
    limits: PluginCallLimits,
  ): Promise<Uint8Array>;
  /**
   * Validates a module before it is stored, and throws `PLUGIN_MODULE` if it could not be loaded. Runtimes that do not
   * run WebAssembly can omit this method.
   */
  check?(name: string, bytes: Uint8Array, memoryBytesMax: number): void;
  /** Terminates all worker threads. */
  close(): Promise<void>;
}
