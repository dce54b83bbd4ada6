import type { Receiver } from "../../../api/mod.ts";
import { command, group } from "../../parser/command.ts";
import type { AddAlertFlags } from "./alerts.ts";
import {
  outputFlag,
  type OutputFlags,
  parseLabel,
  rootFlag,
  textFlag,
} from "../../parser/flags.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const listParameters = {
  flags: { root: rootFlag, output: outputFlag },
  aliases: { o: "output" },
} as const;
const receiverName = {
  kind: "tuple",
  parameters: [{ parse: parseLabel, placeholder: "NAME", brief: "Name of the receiver" }],
} as const;

const add = command<AddAlertFlags, [string]>({
  brief: "Add or replace an alert receiver",
  details: [
    "The receiver is notified when a problem in cluster status starts, persists or ends. Any host may send",
    "alerts, so every host needs the command, sendmail or access to the webhook. A command gets the message on",
    "standard input, and its first line in KHUTULUN_SUBJECT.",
  ].join(" "),
  load: async () => (await import("./alerts.ts")).addReceiver,
  parameters: {
    ...listParameters,
    flags: {
      ...listParameters.flags,
      namespace: {
        ...textFlag("NAME", "Send only the alerts that this namespace may see"),
        parse: parseLabel,
      },
      command: textFlag("COMMAND", "Run this shell command"),
      mail: { ...textFlag("ADDRESS", "Send mail with sendmail (repeatable)"), variadic: true },
      from: textFlag("ADDRESS", "With --mail: use this sender"),
      webhook: textFlag("URL", "Post alerts to this URL"),
      webhookSecret: {
        ...textFlag("SECRET", "Post alerts to the URL stored in this secret"),
        parse: parseLabel,
      },
      tokenSecret: {
        ...textFlag("SECRET", "Send the value of this secret to the webhook as a bearer token"),
        parse: parseLabel,
      },
      tokenHeader: textFlag("NAME", "With --token-secret: send the bare token in this header"),
      form: {
        kind: "enum",
        values: ["json", "slack", "ntfy", "alertmanager"],
        optional: true,
        brief: "Webhook payload format (default: detected from the URL, or else json)",
      },
      quiet: {
        ...textFlag("HOURS", "Delay alerts during these hours, such as 22:00-07:00 or '22-7 UTC'"),
        parse: parseQuiet,
      },
    },
    positional: receiverName,
  },
});

export const alertRoutes = group({
  brief: "Send alerts about problems by mail, webhook or a command",
  routes: {
    add,
    list: command<AgentFlags & OutputFlags, []>({
      brief: "List alert receivers and their delivery status",
      load: async () => (await import("./alerts.ts")).listReceivers,
      parameters: listParameters,
    }),
    test: command<AgentFlags, [string]>({
      brief: "Send a test message from this host",
      load: async () => (await import("./alerts.ts")).testReceiver,
      parameters: { flags: { root: rootFlag }, positional: receiverName },
    }),
    remove: command<AgentFlags, [string]>({
      brief: "Remove a receiver",
      load: async () => (await import("./alerts.ts")).removeReceiver,
      parameters: { flags: { root: rootFlag }, positional: receiverName },
    }),
  },
});

/** Parses quiet hours such as `22:00-07:00`. The time zone defaults to that of the machine that runs the command. */
function parseQuiet(text: string): NonNullable<Receiver["quiet"]> {
  const time = "([01]?\\d|2[0-4])(?::([0-5]\\d))?";
  const found = new RegExp(`^${time}-${time}(?: +(\\S+))?$`).exec(text.trim());
  if (!found) throw new SyntaxError(`"${text}" is not a time range: use 22:00-07:00`);
  const minuteOf = (hour: string, minute = "0") => Number(hour) % 24 * 60 + Number(minute);
  return {
    from: minuteOf(found[1], found[2]),
    to: minuteOf(found[3], found[4]),
    zone: found[5] ?? new Intl.DateTimeFormat().resolvedOptions().timeZone,
  };
}
