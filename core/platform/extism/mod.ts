/**
 * Implements the `PluginRuntime` port: runs WebAssembly plugins with Extism, in worker threads that can be terminated.
 *
 * This module validates a guest's code, and limits its memory and time. The host functions, which the agent provides,
 * determine which resources a guest can access.
 *
 *     const runtime = new ExtismRuntime();
 *     const output = await runtime.call(module, input, host, limits);
 *     await runtime.close();
 */
export { fillEngine } from "./fill_engine.ts";
export { ExtismRuntime, type ExtismRuntimeOptions } from "./extism_runtime.ts";
