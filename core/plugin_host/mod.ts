/**
 * The plugin host. `PluginInvoker` calls plugins, serves their host functions, enforces their manifests and collects
 * their steps. It depends only on ports; a `PluginRuntime` executes the plugin's code.
 *
 *     const invoker = new PluginInvoker(files, processes, runtime, logger, source);
 *     const { response, steps } = await invoker.call({ name: "tcp" }, request);
 */
export { httpService } from "./http_service.ts";
export { type PluginAnswer, PluginInvoker } from "./plugin_invoker.ts";
export type * from "./invocation.ts";
export { CommandCache } from "./command_cache.ts";
export { withCachedVersions } from "./program_versions.ts";
