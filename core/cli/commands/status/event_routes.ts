import { command, group } from "../../parser/command.ts";
import type { EventFlags } from "./events.ts";
import {
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  parseCount,
  rootFlag,
  switchFlag,
  textFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import { sinceForms } from "../../parser/since.ts";
import { optionalService } from "../../parser/service_flags.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const eventList = command<
  AgentFlags & OutputFlags & WatchFlags & NamespaceFlags & EventFlags,
  [string?]
>({
  brief: "List events, oldest first",
  load: async () => (await import("./events.ts")).listEvents,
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
        brief:
          "Show this many of the newest events (default: 50; with --watch: 0; with --since: all)",
      },
      since: textFlag("TIME", `Show only events since this time, as ${sinceForms}`),
      summary: switchFlag("Summarize events, with one line for events that share a cause"),
    },
    aliases: { o: "output", w: "watch", n: "namespace" },
    positional: optionalService,
  },
});

export const eventRoutes = group({ brief: "List events", routes: { list: eventList } });
