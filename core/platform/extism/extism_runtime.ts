import { fail } from "../../base/mod.ts";
import type {
  HostFunction,
  PluginCallLimits,
  PluginModule,
  PluginRuntime,
} from "../../ports/mod.ts";
import { releaseMemory } from "../release_memory.ts";
import { type GuardedModule, guardModule } from "./guard_module.ts";
import { PluginThread, workerFailure } from "./plugin_thread.ts";

/** Options for the worker thread pool. */
export interface ExtismRuntimeOptions {
  /** Overrides the worker script. A bundle needs this, because its modules are not separate files. */
  readonly workerScript?: URL;
  /** The maximum number of threads; 2 by default. Calls that wait for the host can share a thread. */
  readonly threadsMax?: number;
  /** How long an idle thread is kept. The default of 30 s covers the pauses of an update. A thread uses about 14 MB. */
  readonly idleMs?: number;
  /** Returns free memory to the operating system some time after the last thread has exited. */
  readonly returnMemory?: () => void;
}

/** A thread caches every module that it compiles. After this many modules it gets no new calls, and exits when idle. */
const modulesPerThreadMax = 64;

/** Free memory is returned to the operating system after this many `idleMs` periods without a thread. */
const idlePeriodsBeforeTrim = 3;

/** The size of the cache of validated modules. */
const modulesMax = 128;

/**
 * Runs plugins with Extism in a small pool of worker threads, which start on demand and exit when idle.
 *
 * Threads cache compiled modules by digest, and each call gets a fresh instance. `docs/design/plugins.md` has the
 * measurements, and explains why Extism's own workers are not used.
 */
export class ExtismRuntime implements PluginRuntime {
  readonly #script: URL;
  readonly #threadsMax: number;
  readonly #idleMs: number;
  readonly #returnMemory: () => void;
  readonly #threads = new Set<PluginThread>();
  readonly #modules = new Map<string, Promise<GuardedModule>>();
  readonly #reapers = new Map<PluginThread, ReturnType<typeof setTimeout>>();
  #trimTimer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(options: ExtismRuntimeOptions = {}) {
    this.#script = options.workerScript ?? new URL("./plugin_worker.ts", import.meta.url);
    this.#threadsMax = options.threadsMax ?? 2;
    this.#idleMs = options.idleMs ?? 30_000;
    this.#returnMemory = options.returnMemory ?? releaseMemory;
  }

  /** The current number of threads. */
  get threads(): number {
    return this.#threads.size;
  }

  check(name: string, bytes: Uint8Array, memoryBytesMax: number): void {
    guardModule(name, bytes, memoryBytesMax);
  }

  async call(
    module: PluginModule,
    input: Uint8Array,
    host: HostFunction,
    limits: PluginCallLimits,
  ): Promise<Uint8Array> {
    const guarded = await this.#guarded(module, limits.memoryBytesMax);
    if (this.#isClosed) closed(module.name);
    const thread = this.#leastBusy();
    clearTimeout(this.#reapers.get(thread));
    const digest = cacheKey(module, limits.memoryBytesMax);
    try {
      return await thread.call({
        plugin: module.name,
        digest,
        module: guarded,
        input,
        host,
        limits,
      });
    } finally {
      if (thread.calls === 0) this.#reapLater(thread);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#trimTimer);
    await Promise.all(
      [...this.#threads].map((thread) => thread.end(workerFailure("Khutulun is shutting down"))),
    );
  }

  #guarded(module: PluginModule, memoryBytesMax: number): Promise<GuardedModule> {
    const key = cacheKey(module, memoryBytesMax);
    const known = this.#modules.get(key);
    if (known) return known;
    const guarded = loadChecked(module).then((bytes) =>
      guardModule(module.name, bytes, memoryBytesMax)
    );
    this.#modules.set(key, guarded);
    guarded.catch(() => this.#modules.delete(key));
    for (const oldest of this.#modules.keys()) {
      if (this.#modules.size <= modulesMax) break;
      this.#modules.delete(oldest);
    }
    return guarded;
  }

  #leastBusy(): PluginThread {
    const free = [...this.#threads].filter((each) => each.modules < modulesPerThreadMax)
      .sort((a, b) => a.activeCalls - b.activeCalls);
    if (free.length > 0 && (free[0].activeCalls === 0 || this.#threads.size >= this.#threadsMax)) {
      return free[0];
    }
    const thread = new PluginThread(this.#script, (ended) => {
      this.#threads.delete(ended);
      clearTimeout(this.#reapers.get(ended));
      this.#reapers.delete(ended);
    });
    clearTimeout(this.#trimTimer);
    this.#threads.add(thread);
    return thread;
  }

  #reapLater(thread: PluginThread): void {
    if (!this.#threads.has(thread)) return;
    clearTimeout(this.#reapers.get(thread));
    const reaper = setTimeout(() => {
      if (thread.calls > 0) return;
      void thread.end(workerFailure("The thread was idle"));
      if (this.#threads.size > 0) return;
      this.#trimTimer = setTimeout(this.#returnMemory, this.#idleMs * idlePeriodsBeforeTrim);
    }, this.#idleMs);
    this.#reapers.set(thread, reaper);
  }
}

function cacheKey(module: PluginModule, memoryBytesMax: number): string {
  return `${module.digest} ${memoryBytesMax}`;
}

/** Loads a module's bytes, and throws `PLUGIN_DIGEST` if they do not match the expected digest. */
async function loadChecked(module: PluginModule): Promise<Uint8Array> {
  const bytes = await module.load();
  const hash = await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>);
  const digest = `sha256:${new Uint8Array(hash).toHex()}`;
  if (digest === module.digest) return bytes;
  fail("PLUGIN_DIGEST", {
    what: `Cannot load plugin "${module.name}"`,
    where: { subject: `plugin ${module.name}` },
    why: `Its code has the digest ${digest}, expected ${module.digest}`,
    fix: "Register the plugin again",
  });
}

function closed(plugin: string): never {
  fail("PLUGIN_WORKER", {
    what: `Cannot call plugin "${plugin}"`,
    why: "Khutulun is shutting down",
    fix: "Start it again",
  });
}
