import type { PluginInvoker } from "../plugins/mod.ts";

export type Invoker = Pick<PluginInvoker, "call">;
