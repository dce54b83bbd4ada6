import type { PluginModule } from "../../../ports/mod.ts";
import type { Manifest } from "../../../plugin/mod.ts";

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
