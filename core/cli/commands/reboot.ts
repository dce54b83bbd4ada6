import type { RebootView } from "../../api/mod.ts";
import { fail, formatServiceRef } from "../../base/mod.ts";
import { isWanted } from "../ask.ts";
import { commandLine } from "../command_line.ts";
import { exitCodes } from "../exit_codes.ts";
import type { RebootFlags } from "../host_routes.ts";
import { tellOlder } from "../older_agent.ts";
import { pastRestarts, pause } from "../past_restarts.ts";
import { printData } from "../render/output.ts";
import type { Surroundings } from "../surroundings.ts";
import { untilInterrupted, withAgent } from "../with_agent.ts";
import { foretell } from "./rehearse.ts";

const lookEveryMs = 1_000;

const stageTexts = {
  waiting: "waits for its turn",
  draining: "is being drained",
  running: "runs the command",
  rebooting: "reboots",
  returning: "accepts instances again",
  done: "is done",
} as const;

export async function reboot(
  it: Surroundings,
  flags: RebootFlags,
  ...hosts: readonly string[]
): Promise<number> {
  const { needed, run, status, cancel, dryRun, timeout, withData } = flags;
  if (
    (status || cancel) &&
    (status === cancel || hosts.length > 0 || needed || run || dryRun || withData)
  ) {
    fail("CLI_USAGE", {
      what: "Cannot use --status or --cancel with hosts, or with options of a new round",
      fix: `Use: khutulun host reboot ${status ? "--status" : "--cancel"}`,
    });
  }
  if (status) return await follow(it, flags);
  if (cancel) {
    const round = await withAgent(it, flags, (client) => client.call("cancelReboot", {}));
    return await print(it, flags, round, "Canceled the round of reboots");
  }
  const body = {
    ...(hosts.length > 0 && { hosts }),
    run,
    ifNeeded: needed,
    withData,
    waitMs: timeout,
  };
  const begin = (dryRun: boolean) =>
    withAgent(it, flags, (client) => client.call("beginReboot", { body: { ...body, dryRun } }))
      .catch(tellOlder(withData ? "move data before a reboot" : "reboot hosts"));
  const planned = await begin(true);
  if (planned.state === "done") return await print(it, flags, planned, "No host needs a reboot");
  const plan = await rehearse(it, flags, planned);
  if (dryRun) return await print(it, flags, planned, plan);
  it.stderr.write(`${plan}\n`);
  if (!flags.yes && !await isWanted(it, "Do it?")) {
    it.stderr.write("Nothing was changed\n");
    return exitCodes.failed;
  }
  const round = await begin(false);
  return flags.wait ? await follow(it, flags) : await print(it, flags, round, goesOn(it, flags));
}

/** Prints a preview of each host's drain, and returns a description of the rolling reboot. */
async function rehearse(
  it: Surroundings,
  flags: RebootFlags,
  { hosts, run, ifNeeded, unwell, withData }: RebootView,
): Promise<string> {
  const due = hosts.filter(({ stage }) => stage !== "done").map(({ host }) => host);
  const downtimes: string[] = [];
  let isHeldByData = false;
  for (const host of due) {
    const request = { drain: [host], reboot: true, withData };
    const instances = await foretell(it, flags, `While host "${host}" reboots`, request);
    const down = instances?.filter(({ awayMs }) => awayMs === undefined) ?? [];
    const names = down.map(({ ref, instance }) => `${formatServiceRef(ref)}/${instance}`);
    if (instances === undefined) downtimes.push(`The downtime while ${host} reboots is not known`);
    if (names.length > 0) downtimes.push(`Down until ${host} is back: ${names.join(", ")}`);
    isHeldByData ||= down.some((each) => each.isHeldByData);
  }
  const spared = hosts.filter(({ stage }) => stage === "done").map(({ host }) => host);
  const steps = [
    withData ? "drain with data" : "drain",
    ...run ? [`run ${run}`] : [],
    run && ifNeeded ? "reboot if needed" : "reboot",
    "wait until all is well",
  ];
  return [
    `For ${due.join(", then ")}: ${steps.join(", ")}`,
    ...downtimes,
    ...isHeldByData && !withData
      ? ["To move instances with their data first, add --with-data"]
      : [],
    ...withData && due.length > 1
      ? ["Data that moves to a later host of the round moves again, with the same downtime"]
      : [],
    ...spared.length > 0 ? [`No reboot is needed on ${spared.join(", ")}`] : [],
    ...unwell.length > 0 ? [`Not well now, and not waited for: ${unwell.join(", ")}`] : [],
  ].join("\n");
}

/** Prints the progress of a rolling reboot until it finishes, reconnecting if the agent restarts. */
async function follow(it: Surroundings, flags: RebootFlags): Promise<number> {
  const said = new Map<string, string>();
  let round: RebootView | undefined;
  const tell = ({ hosts }: RebootView) => {
    for (const { host, stage, note } of hosts) {
      const line = `${host} ${stageTexts[stage]}${note ? `: ${note}` : ""}\n`;
      if ((stage !== "waiting" || note) && said.get(host) !== line) it.stderr.write(line);
      said.set(host, line);
    }
  };
  await untilInterrupted(
    it,
    (signal) =>
      pastRestarts(it, flags, signal, async ({ client, answered }) => {
        for (; !signal.aborted; await pause(lookEveryMs, signal)) {
          round = await client.call("reboot", {}, signal);
          answered();
          tell(round);
          if (round.state !== "running" || !flags.wait) return;
        }
      }),
  );
  if (round === undefined || round.state === "running") {
    if (round && !flags.wait) return await print(it, flags, round, goesOn(it, flags));
    it.stderr.write(`${goesOn(it, flags)}\n`);
    return exitCodes.interrupted;
  }
  const { state, why, fix, hosts } = round;
  if (state === "stopped") {
    fail("AGENT_REBOOT", { what: "The round of reboots has stopped", why, fix });
  }
  const count = hosts.filter(({ note }) => note === "rebooted").length;
  const end = state === "done" ? "all is well" : "the round was canceled";
  await print(it, flags, round, `Rebooted ${count} of ${hosts.length} hosts; ${end}`);
  return state === "done" ? exitCodes.ok : exitCodes.failed;
}

function goesOn(it: Surroundings, flags: RebootFlags): string {
  const line = (flag: string) => commandLine(it, flags, "host", "reboot", flag);
  return `The round continues in the agents. To follow it: ${line("--status")}. To end it: ` +
    line("--cancel");
}

async function print(
  it: Surroundings,
  { output }: RebootFlags,
  round: RebootView,
  text: string,
): Promise<number> {
  if (output === "json" || output === "yaml") await printData(it, output, round);
  else if (output === "name") it.stdout.write(round.hosts.map(({ host }) => `${host}\n`).join(""));
  else it.stdout.write(`${text}\n`);
  return exitCodes.ok;
}
