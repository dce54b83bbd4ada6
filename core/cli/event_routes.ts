import { command, group } from "./command.ts";
import { serviceNames } from "./completion/live_names.ts";
import {
  type AgentFlags,
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  parseCount,
  rootFlag,
  watchFlag,
  type WatchFlags,
} from "./flags.ts";
import { sinceForms } from "./point_in_time.ts";

/** The options of `event list`. */
export interface EventFlags {
  readonly limit?: number;
  readonly since?: string;
  readonly summary?: boolean;
}

const eventList = command<
  AgentFlags & OutputFlags & WatchFlags & NamespaceFlags & EventFlags,
  [string?]
>({
  brief: "List events, oldest first",
  load: async () => (await import("./commands/events.ts")).listEvents,
  parameters: {
    flags: {
      root: rootFlag,
      output: outputFlag,
      watch: watchFlag,
      namespace: namespaceFlag,
      limit: {
        kind: "parsed",
        parse: parseCount,
        optional: true,
        placeholder: "COUNT",
        brief: "Show this many of the newest events (default: 50; with --watch: 0)",
      },
      since: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "TIME",
        brief: `Show only events since this time, as ${sinceForms}`,
      },
      summary: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Summarize events: those with one cause are one line",
      },
    },
    aliases: { o: "output", w: "watch", n: "namespace" },
    positional: {
      kind: "tuple",
      parameters: [{
        parse: String,
        proposeCompletions: serviceNames,
        optional: true,
        placeholder: "SERVICE",
        brief: "Show only this service",
      }],
    },
  },
});

export const eventRoutes = group({ brief: "List events", routes: { list: eventList } });
