import type { Step } from "../../../plan/mod.ts";
import type {
  HostFacts,
  Item,
  Request,
  Response,
  SeenInstance,
  Verb,
} from "../../../plugin/mod.ts";

/** The part of `PluginInvoker` that the engine uses. */
export interface Invoker {
  call(
    plugin: { readonly name: string; readonly digest: string },
    request: {
      readonly verb: Verb;
      readonly host: HostFacts;
      readonly items: readonly Item[];
      readonly options?: Request["options"];
      readonly round: number;
    },
    options?: {
      /** Digests of the plugins that the called plugin may call, by name. */
      readonly pinned?: Readonly<Record<string, string>>;
      /** The planned instances of the items' service. */
      readonly seen?: () => readonly SeenInstance[];
    },
  ): Promise<{ readonly response: Response; readonly steps: readonly Step[] }>;
}
