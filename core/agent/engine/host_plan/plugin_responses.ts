import type { Problem } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { ItemResponse } from "../../../plugin/mod.ts";

/** The plugin responses for a set of items. */
export interface PluginResponses {
  readonly responses: ReadonlyMap<string, ItemResponse>;
  readonly steps: readonly Step[];
  /** The errors of failed plugin calls, by item. */
  readonly problems: ReadonlyMap<string, Problem>;
}
