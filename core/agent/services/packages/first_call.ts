import { type Problem, ProblemError } from "../../../base/mod.ts";
import type { Manifest } from "../../../plugin/mod.ts";
import type { PluginModule, PluginRuntime } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import { PluginInvoker } from "../plugins/mod.ts";
import type { ServicesContext } from "../services_context.ts";

/**
 * Calls `describe` on a plugin before registration. A failure is only a warning, because a plugin may omit that verb.
 */
export async function callFirst(
  { files, host, logger, options, processes, store }: ServicesContext,
  runtime: PluginRuntime,
  manifest: Manifest,
  module: PluginModule,
): Promise<readonly Problem[]> {
  const spec = await store.host(host).read();
  if (spec === undefined) return [];
  const { name } = manifest;
  const plugin = { manifest, digest: module.digest, module };
  const source = { resolve: () => Promise.resolve(plugin) };
  const { address, facts, mode, systemd } = spec;
  const invoker = new PluginInvoker(files, processes, runtime, logger, source);
  try {
    const about = { id: host, mode, systemd, address, paths: options.paths, facts };
    await invoker.call({ name }, { verb: "describe", host: about, items: [], round: 0 });
    return [];
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    const what = `Plugin "${name}" fails when it is asked what it is`;
    return [{ ...error.problem, severity: "warning", what }];
  }
}

/** Returns the module of a plugin that is being registered. Fails if the module could never be called. */
export async function moduleOf(
  { catalog }: ServicesContext,
  runtime: PluginRuntime,
  { limits, name, servedBy }: Manifest,
  wasm: Uint8Array = new Uint8Array(),
): Promise<PluginModule> {
  const module = { name, digest: sha256(wasm), load: () => Promise.resolve(wasm) };
  const { servers } = catalog;
  if (servedBy === undefined || servers === undefined) {
    runtime.check?.(name, wasm, limits.memoryBytesMax);
    return module;
  }
  const manifestOf = async (plugin: string, digest: string) =>
    (await catalog.find(servedBy.ref.namespace, plugin, digest)).manifest;
  await servers.check(name, servedBy, manifestOf);
  return { ...module, socket: () => servers.socketOf(servedBy) };
}
