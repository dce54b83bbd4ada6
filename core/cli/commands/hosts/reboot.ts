import type { RebootView } from "../../../api/mod.ts";
import { fail, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import { waitUntilDone } from "../../client/wait.ts";
import { explainOldAgent, withAgent } from "../../client/with_agent.ts";
import type { HostChangeFlags } from "./hosts.ts";
import { printPreview } from "./rehearse.ts";
import type { CliEnvironment } from "../../environment.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { WaitFlags } from "../../parser/flags.ts";
import { commandLine } from "../../render/command_line.ts";
import { formatCount } from "../../render/count.ts";
import { printData } from "../../render/output.ts";
import { askToConfirm } from "../../render/terminal/prompt.ts";

export type RebootFlags = HostChangeFlags & WaitFlags & {
  readonly needed?: boolean;
  readonly withData?: boolean;
  readonly run?: string;
  readonly yes?: boolean;
  readonly status?: boolean;
  readonly cancel?: boolean;
};

const pollIntervalMs = 1_000;

const stageTexts = {
  waiting: "waits for its turn",
  draining: "is being drained",
  running: "runs the command",
  rebooting: "reboots",
  returning: "accepts instances again",
  done: "is done",
} as const;

export async function reboot(
  env: CliEnvironment,
  flags: RebootFlags,
  ...hosts: readonly string[]
): Promise<number> {
  const { needed, run, status, cancel, dryRun, timeout, withData } = flags;
  if (
    (status || cancel) &&
    (status === cancel || hosts.length > 0 || needed || run || dryRun || withData)
  ) {
    fail("CLI_USAGE", {
      what:
        "Cannot combine --status or --cancel with hosts or with options that start a rolling reboot",
      fix: message("Use: ", suggest(`host reboot ${status ? "--status" : "--cancel"}`)),
    });
  }
  if (status) {
    const round = await withAgent(env, flags, (client) => client.call("reboot", {}));
    return await followReboots(env, flags, round);
  }
  if (cancel) {
    const round = await withAgent(env, flags, (client) => client.call("cancelReboot", {}));
    return await print(env, flags, round, "Canceled the rolling reboot");
  }
  const body = {
    ...(hosts.length > 0 && { hosts }),
    run,
    ifNeeded: needed,
    withData,
    waitMs: timeout,
  };
  const begin = (dryRun: boolean) =>
    withAgent(env, flags, (client) => client.call("beginReboot", { body: { ...body, dryRun } }))
      .catch(explainOldAgent(withData ? "move data before a reboot" : "reboot hosts"));
  const planned = await begin(true);
  if (planned.state === "done") return await print(env, flags, planned, "No host needs a reboot");
  const plan = await previewReboots(env, flags, planned);
  if (dryRun) return await print(env, flags, planned, plan);
  env.stderr.write(`${plan}\n`);
  if (!flags.yes && !await askToConfirm(env, "Do it?")) {
    env.stderr.write("Nothing was changed\n");
    return exitCodes.failed;
  }
  const round = await begin(false);
  return flags.wait
    ? await followReboots(env, flags, round)
    : await print(env, flags, round, continuesMessage(env, flags));
}

/** Prints a preview of each host's drain, and returns a description of the rolling reboot. */
async function previewReboots(
  env: CliEnvironment,
  flags: RebootFlags,
  { hosts, run, ifNeeded, stateHosts, unwell, withData }: RebootView,
): Promise<string> {
  const due = hosts.filter(({ stage }) => stage !== "done").map(({ host }) => host);
  const downtimes: string[] = [];
  let isHeldByData = false;
  for (const host of due) {
    const request = { drain: [host], reboot: true, withData };
    const instances = await printPreview(env, flags, `While host "${host}" reboots`, request);
    const down = instances?.filter(({ awayMs }) => awayMs === undefined) ?? [];
    const names = down.map(({ ref, instance }) => `${formatServiceRef(ref)}/${instance}`);
    if (instances === undefined) downtimes.push(`The downtime while ${host} reboots is not known`);
    if (names.length > 0) downtimes.push(`Down until ${host} is back: ${names.join(", ")}`);
    if (stateHosts?.includes(host)) {
      downtimes.push(
        `The shared state is stored on ${host}. While it reboots, exclusive instances stop on all hosts`,
      );
    }
    isHeldByData ||= down.some((each) => each.isHeldByData);
  }
  const skipped = hosts.filter(({ stage }) => stage === "done").map(({ host }) => host);
  const steps = [
    withData ? "drain with data" : "drain",
    ...run ? [`run ${run}`] : [],
    run && ifNeeded ? "reboot if needed" : "reboot",
    "wait until all services are healthy",
  ];
  return [
    `For ${due.join(", then ")}: ${steps.join(", ")}`,
    ...downtimes,
    ...isHeldByData && !withData
      ? ["To move instances with their data first, add --with-data"]
      : [],
    ...withData && due.length > 1
      ? ["Data that moves to a host that reboots later moves a second time, with the same downtime"]
      : [],
    ...skipped.length > 0 ? [`No reboot is needed on ${skipped.join(", ")}`] : [],
    ...unwell.length > 0 ? [`Already unhealthy, so not waited for: ${unwell.join(", ")}`] : [],
  ].join("\n");
}

/** Prints the progress of a rolling reboot until it finishes, reconnecting if the agent restarts. */
async function followReboots(
  env: CliEnvironment,
  flags: RebootFlags,
  round: RebootView,
): Promise<number> {
  const lastPrinted = new Map<string, string>();
  const printProgress = ({ hosts }: RebootView) => {
    for (const { host, stage, note } of hosts) {
      const line = `${host} ${stageTexts[stage]}${note ? `: ${note}` : ""}\n`;
      if ((stage !== "waiting" || note) && lastPrinted.get(host) !== line) env.stderr.write(line);
      lastPrinted.set(host, line);
    }
  };
  printProgress(round);
  if (round.state === "running") {
    if (!flags.wait) return await print(env, flags, round, continuesMessage(env, flags));
    // The agents enforce `--timeout`, for each stage of each host.
    round = await waitUntilDone(env, flags, {
      pollMs: pollIntervalMs,
      async step({ client, signal }) {
        const now = await client.call("reboot", {}, signal);
        printProgress(now);
        return now.state === "running" ? undefined : now;
      },
      interrupted: () => continuesMessage(env, flags),
    });
  }
  const { state, why, fix, hosts } = round;
  if (state === "stopped") {
    fail("AGENT_REBOOT", { what: "The rolling reboot has stopped", why, fix });
  }
  const count = hosts.filter(({ note }) => note === "rebooted").length;
  const end = state === "done" ? "all services are healthy" : "the rolling reboot was canceled";
  await print(
    env,
    flags,
    round,
    `Rebooted ${count} of ${formatCount(hosts.length, "host")}; ${end}`,
  );
  return state === "done" ? exitCodes.ok : exitCodes.failed;
}

function continuesMessage(env: CliEnvironment, flags: RebootFlags): string {
  const line = (flag: string) => commandLine(env, flags, "host", "reboot", flag);
  return `The rolling reboot continues in the agents. To follow it: ${
    line("--status")
  }. To cancel it: ` +
    line("--cancel");
}

async function print(
  env: CliEnvironment,
  { output }: RebootFlags,
  round: RebootView,
  text: string,
): Promise<number> {
  if (output === "json" || output === "yaml") await printData(env, output, round);
  else if (output === "name") env.stdout.write(round.hosts.map(({ host }) => `${host}\n`).join(""));
  else env.stdout.write(`${text}\n`);
  return exitCodes.ok;
}
