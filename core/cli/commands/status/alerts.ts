import type { Receiver } from "../../../api/mod.ts";
import { commandLine } from "../../render/command_line.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { printData } from "../../render/output.ts";
import { ago } from "../../render/times.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, explainOldAgent, withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type AddAlertFlags = AgentFlags & OutputFlags & Omit<Receiver, "name">;

export async function addReceiver(
  env: CliEnvironment,
  flags: AddAlertFlags,
  name: string,
): Promise<void> {
  const { command, mail, from, webhook, webhookSecret, form, quiet, output } = flags;
  const { tokenSecret, tokenHeader } = flags;
  const body = {
    namespace: flags.namespace,
    command,
    mail,
    from,
    webhook,
    webhookSecret,
    tokenSecret,
    tokenHeader,
    form,
    quiet,
  };
  const added = await withAgent(
    env,
    flags,
    (client) => client.call("addReceiver", { path: { name }, body }),
  ).catch(explainOldAgent(tokenSecret ? "send a token with alerts" : "send alerts"));
  if (output === "json" || output === "yaml") return await printData(env, output, added);
  if (output === "name") return env.stdout.write(`${name}\n`);
  const test = commandLine(env, flags, "alert", "test", name);
  env.stdout.write(`"${name}" gets alerts by ${describeChannel(added)}. To try it: ${test}\n`);
}

export async function listReceivers(
  env: CliEnvironment,
  flags: AgentFlags & OutputFlags,
): Promise<void> {
  await showRows(env, flags, (client) => client.call("receivers", {}), {
    plural: "receivers",
    emptyHint: `To add one: ${env.program} ${withScope(env, "alert add NAME --mail ADDRESS")}`,
    name: (row) => row.name,
    columns: [
      { title: "NAME", of: (row) => row.name },
      { title: "BY", of: describeChannel },
      { title: "NAMESPACE", sparse: true, of: (row) => row.namespace ?? "" },
      { title: "QUIET", sparse: true, of: formatQuietHours },
      { title: "LAST", of: (row) => row.sent ? `${ago(row.sent, env.nowMs())} ago` : "never" },
      { title: "WAITING", of: (row) => String(row.waiting) },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  });
}

export async function testReceiver(env: CliEnvironment, flags: AgentFlags, name: string) {
  await withAgent(env, flags, (client) => client.call("testReceiver", { path: { name } }));
  env.stdout.write(`Sent a test message to "${name}"\n`);
}

export async function removeReceiver(env: CliEnvironment, flags: AgentFlags, name: string) {
  await withAgent(env, flags, (client) => client.call("removeReceiver", { path: { name } }));
  env.stdout.write(`Removed receiver "${name}"\n`);
}

/** Describes how a receiver gets alerts. Only a webhook's host is shown, because its path acts as a password. */
function describeChannel({ command, mail, webhook, webhookSecret }: Receiver): string {
  if (command !== undefined) return `command ${command}`;
  if (mail !== undefined) return `mail to ${mail.join(", ")}`;
  if (webhook !== undefined) return `webhook at ${URL.parse(webhook)?.host}`;
  return `webhook in secret ${webhookSecret}`;
}

function formatQuietHours({ quiet }: Receiver): string {
  if (quiet === undefined) return "";
  const timeOf = (minute: number) =>
    [Math.floor(minute / 60), minute % 60].map((each) => String(each).padStart(2, "0")).join(":");
  return `${timeOf(quiet.from)}-${timeOf(quiet.to)} ${quiet.zone}`;
}
