import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Language } from "./language.ts";
import type { PluginCatalog } from "./plugin_catalog.ts";
import type { ProfileCatalog } from "./profiles.ts";
import type { SubstituteCatalog } from "./substitutes.ts";

/** An agent's parts, with what is registered and the language that it is written in. */
export interface PackagesContext extends AgentContext {
  readonly catalog: PluginCatalog;
  readonly profiles: ProfileCatalog;
  readonly substitutes: SubstituteCatalog;
  readonly language: Language;
}
