/** Shared code of the plugin and kit benchmarks. */
import { Worker } from "node:worker_threads";
import { ExtismRuntime } from "../../../core/platform/extism/mod.ts";
import type { HostFunction, PluginModule } from "../../../core/ports/mod.ts";
import { timeMs } from "../runner/benchmark.ts";

export const callsPerSample = 100;
const limits = { deadlineMs: 10_000, memoryBytesMax: 64 * 1024 * 1024, outputBytesMax: 1 << 20 };

/** A plugin runtime with one module, and a worker thread that echoes messages as the baseline. */
export class PluginBench {
  readonly #runtime = new ExtismRuntime({ threadsMax: 1 });
  readonly #echo = new Worker(
    `const { parentPort } = require("node:worker_threads");
     parentPort.on("message", (message) => parentPort.postMessage(message));`,
    { eval: true },
  );

  private constructor(readonly module: PluginModule) {}

  static async start(module: PluginModule): Promise<PluginBench> {
    const bench = new PluginBench(module);
    await bench.#roundTrip();
    return bench;
  }

  /** Returns the mean duration of a plugin call, over `calls` sequential calls. */
  callMs(input: Uint8Array, { answer = "{}", calls = callsPerSample } = {}): Promise<number> {
    const host: HostFunction = () => Promise.resolve(new TextEncoder().encode(answer));
    return meanMs(() => this.#runtime.call(this.module, input, host, limits), calls);
  }

  /** Returns the baseline: the duration of `messages` round trips to the echo thread. */
  baseline(messages = 1) {
    const floor = async () => messages * await meanMs(() => this.#roundTrip(), callsPerSample);
    return { floor, close: () => this.close() };
  }

  async close(): Promise<void> {
    await this.#runtime.close();
    await this.#echo.terminate();
  }

  #roundTrip(): Promise<void> {
    return new Promise((resolve) => {
      this.#echo.once("message", () => resolve());
      this.#echo.postMessage(new Uint8Array(64));
    });
  }
}

async function meanMs(work: () => Promise<unknown>, times: number): Promise<number> {
  const totalMs = await timeMs(async () => {
    for (let index = 0; index < times; index++) await work();
  });
  return totalMs / times;
}

export async function moduleOf(name: string, wasm: Uint8Array): Promise<PluginModule> {
  const hash = await crypto.subtle.digest("SHA-256", wasm as Uint8Array<ArrayBuffer>);
  const digest = `sha256:${new Uint8Array(hash).toHex()}`;
  return { name, digest, load: () => Promise.resolve(wasm) };
}
