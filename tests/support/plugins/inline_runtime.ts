/**
 * Runs trusted plugins on the calling thread, without time or memory limits. A simulation makes thousands of host calls,
 * and would otherwise spend most of its time switching between threads.
 */
import createPlugin, { type CurrentPlugin } from "@extism/extism";
import {
  deniedWasiModule,
  entryExport,
  guardModule,
} from "../../../core/platform/extism/guard_module.ts";
import { hostFunctionNames } from "../../../core/plugin/mod.ts";
import type { PluginModule, PluginRuntime } from "../../../core/ports/mod.ts";

interface Compiled {
  readonly module: WebAssembly.Module;
  readonly initializers: readonly string[];
}

export function inlineRuntime(): PluginRuntime {
  const compiled = new Map<string, Promise<Compiled>>();
  return {
    async call(source, input, host, { memoryBytesMax }): Promise<Uint8Array> {
      const { module, initializers } = await compiled
        .getOrInsertComputed(source.digest, () => compile(source, memoryBytesMax));
      // Extism suspends the guest during a host function only if the function is declared `async`.
      const user = hostFunctionNames.map((name) => [
        name,
        async (context: CurrentPlugin, address: bigint): Promise<bigint> =>
          context.store(
            await host(name, context.read(address)?.bytes().slice() ?? new Uint8Array()),
          ),
      ]);
      const plugin = await createPlugin({ wasm: [{ module }] }, {
        functions: { "extism:host/user": Object.fromEntries(user), [deniedWasiModule]: {} },
        useWasi: false,
        logLevel: "silent",
      });
      for (const name of initializers) await plugin.call(name);
      return (await plugin.call(entryExport, input))?.bytes().slice() ?? new Uint8Array();
    },
    close: () => Promise.resolve(),
  };
}

async function compile(source: PluginModule, memoryBytesMax: number): Promise<Compiled> {
  const { bytes, initializers } = guardModule(source.name, await source.load(), memoryBytesMax);
  return { module: new WebAssembly.Module(bytes as Uint8Array<ArrayBuffer>), initializers };
}
