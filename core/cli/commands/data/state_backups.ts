import type { StateBackupOutcome } from "../../../api/mod.ts";
import { showRows } from "../../client/show_rows.ts";
import { waitUntilDone } from "../../client/wait.ts";
import { type AgentFlags, explainOldAgent, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { formatCount } from "../../render/count.ts";
import { printData } from "../../render/output.ts";
import { ago, soon } from "../../render/times.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type ScheduleFlags = AgentFlags & OutputFlags & {
  readonly at?: string;
  readonly keep?: number;
};

const refuseOlder = explainOldAgent("back up the state");

export async function createBackup(
  env: CliEnvironment,
  flags: AgentFlags & OutputFlags,
  directory: string,
): Promise<void> {
  const outcome = await backUp(env, flags, absolute(env, directory));
  const { output } = flags;
  if (output === "json" || output === "yaml") await printData(env, output, outcome);
  else env.stdout.write(`${output === "name" ? outcome.path : describe(outcome)}\n`);
}

export async function scheduleBackups(
  env: CliEnvironment,
  flags: ScheduleFlags,
  directory: string,
): Promise<void> {
  const { at: schedule = "hourly", keep = 48, output } = flags;
  const body = { to: absolute(env, directory), schedule, keep };
  const view = await withAgent(env, flags, (client) => client.call("scheduleStateBackup", { body }))
    .catch(refuseOlder);
  const outcome = await backUp(env, flags, body.to);
  if (output === "json" || output === "yaml") await printData(env, output, view);
  else if (output === "name") env.stdout.write(`${view.host}\n`);
  else {env.stdout.write(
      `${describe(outcome)}\nSchedule: ${schedule}; keeps ${formatCount(keep, "backup")}\n`,
    );}
}

export async function listSchedules(
  env: CliEnvironment,
  flags: AgentFlags & OutputFlags,
): Promise<void> {
  await showRows(env, flags, (client) => client.call("stateBackups", {}).catch(refuseOlder), {
    plural: "schedules",
    emptyHint: `To add one: ${env.program} ${
      withScope(env, "cluster backup schedule DIR")
    }. For the automatic backups: ${env.program} ${withScope(env, "doctor")}`,
    name: (row) => row.host,
    columns: [
      { title: "HOST", of: (row) => row.host },
      { title: "TO", of: (row) => row.to },
      { title: "SCHEDULE", of: (row) => row.schedule },
      { title: "KEEP", of: (row) => String(row.keep) },
      { title: "LAST", of: (row) => row.last ? `${ago(row.last.at, env.nowMs())} ago` : "never" },
      { title: "NEXT", of: (row) => row.next ? soon(row.next, env.nowMs()) : "never" },
      { title: "FILE", wide: true, of: (row) => row.last?.path ?? "" },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  });
}

export async function unscheduleBackups(
  env: CliEnvironment,
  flags: AgentFlags,
  host: string,
): Promise<void> {
  await withAgent(env, flags, (client) => client.call("unscheduleStateBackup", { path: { host } }))
    .catch(refuseOlder);
  env.stdout.write(`Host "${host}" no longer backs up the state. Its backups are kept\n`);
}

/** Backs up the shared state and waits for completion. */
function backUp(env: CliEnvironment, flags: AgentFlags, to: string): Promise<StateBackupOutcome> {
  const body = { id: crypto.randomUUID(), to };
  return waitUntilDone(env, flags, {
    startsWork: true,
    async step({ client, signal }) {
      const outcome = await client.call("createStateBackup", { body }, signal).catch(refuseOlder);
      return outcome.path === undefined ? undefined : outcome;
    },
    interrupted: () => "The backup continues in the agent",
  });
}

function describe({ host, path }: StateBackupOutcome): string {
  return `Backed up the state to "${path}" on host "${host}"`;
}

function absolute(env: CliEnvironment, directory: string): string {
  const path = directory.startsWith("/") ? directory : `${env.directory()}/${directory}`;
  return path.replace(/(?<=.)\/+$/, "");
}
