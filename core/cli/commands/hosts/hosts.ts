import {
  fail,
  formatBytes,
  formatServiceRef,
  hasErrors,
  livenessText,
  message,
  messageOf,
  suggest,
} from "../../../base/mod.ts";
import type { Explanation, HostAnswer, HostChange } from "../../../api/mod.ts";
import { printHostDryRun } from "../service/dry_run.ts";
import { formatFacts, instanceListing, percent } from "../status/inventory.ts";
import { formatExplanation } from "../status/why.ts";
import { printPreview } from "./rehearse.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { OutputFlags, WaitFlags } from "../../parser/flags.ts";
import { painter, styleOf, tableColumnsMax } from "../../render/terminal/style.ts";
import { commandLine } from "../../render/command_line.ts";
import { formatWarnings } from "../../render/impact.ts";
import { printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { table } from "../../render/table/table.ts";
import type { CliEnvironment } from "../../environment.ts";
import { waitFor } from "../../client/wait.ts";
import type { Attempt } from "../../client/reconnect.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";

/** The options of every command about one host. */
export type HostFlags = AgentFlags & OutputFlags;

export type HostChangeFlags = HostFlags & { readonly dryRun?: boolean };

export type DrainFlags = HostChangeFlags & WaitFlags & {
  readonly withData?: boolean;
  readonly leaveData?: boolean;
};

export type LostFlags = HostFlags & { readonly confirm?: boolean };

/** While no instance leaves a drained host, the cause is requested at every nth poll. */
const pollsPerExplanation = 20;

export async function showHost(env: CliEnvironment, flags: HostFlags, host: string): Promise<void> {
  const detail = await withAgent(env, flags, (client) => client.call("host", { path: { host } }));
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, detail);
  }
  if (flags.output === "name") return env.stdout.write(`${detail.name}\n`);
  const paint = painter(env, env.stdout);
  const { liveness, load, lost, drained, cordoned, labels, facts, placed, restarting } = detail;
  const word = livenessText(liveness, restarting);
  const style = styleOf(word);
  const adminState = lost ? ", lost" : drained ? ", drained" : cordoned ? ", cordoned" : "";
  const lines = [
    `${paint("bold", detail.name)} is ${style ? paint(style, word) : word}${adminState}`,
    `  address  ${detail.address}`,
    `  agent    ${detail.version}, ${detail.mode} mode, ${
      detail.systemd === "none" ? "supervision without systemd" : `systemd (${detail.systemd})`
    }`,
    ...(load
      ? [
        `  load     cpu ${percent(load.cpu)}, memory ${percent(load.memory)}, ` +
        `fullest disk ${percent(load.disk)}`,
      ]
      : []),
    ...(detail.reservations ?? []).map(({ cpus, holder, memoryBytes }) =>
      `  reserved ${formatBytes(memoryBytes)} and ${+cpus.toFixed(2)} CPUs for ${holder}`
    ),
    ...(Object.keys(labels).length > 0 ? [`  labels   ${formatFacts(labels)}`] : []),
    ...(Object.keys(facts).length > 0 ? [`  facts    ${formatFacts(facts)}`] : []),
  ];
  env.stdout.write(`${lines.join("\n")}\n`);
  if (placed.length === 0) return env.stdout.write("\nNo instances\n");
  const columns = instanceListing(env).columns.filter((each) =>
    each.title !== "HOST" && (!each.wide || flags.output === "wide")
  );
  env.stdout.write(
    `\n${paint("bold", "Instances")}\n${table(placed, columns, paint, tableColumnsMax(env))}`,
  );
}

export async function labelHost(
  env: CliEnvironment,
  flags: HostChangeFlags,
  host: string,
  ...words: readonly string[]
): Promise<number> {
  const labels = Object.fromEntries(words.map(parseLabelChange));
  return await changeHost(env, flags, host, { labels }, "has the requested labels");
}

export function cordonHost(
  env: CliEnvironment,
  flags: HostChangeFlags,
  host: string,
): Promise<number> {
  return changeHost(env, flags, host, { cordoned: true }, "is cordoned");
}

export function uncordonHost(
  env: CliEnvironment,
  flags: HostChangeFlags,
  host: string,
): Promise<number> {
  return changeHost(env, flags, host, { cordoned: false }, "accepts instances");
}

export async function drainHost(
  env: CliEnvironment,
  flags: DrainFlags,
  host: string,
): Promise<number> {
  const { withData, leaveData } = flags;
  if (withData && leaveData) {
    fail("CLI_USAGE", {
      what: "Cannot use --with-data and --leave-data together",
      fix: "Use only one of these options",
    });
  }
  await printPreview(env, flags, `When host "${host}" is drained`, {
    drain: [host],
    ...(withData && { withData }),
  });
  const data = withData ? "move" : leaveData ? "leave" : undefined;
  const wanted: HostChange = { drained: true, ...(data && { data }) };
  if (flags.dryRun) return await changeHost(env, flags, host, wanted, "is drained");
  const answer = await requestHostChange(env, flags, host, wanted);
  const stays = answer.services.flatMap(({ problems }) =>
    problems.filter((each) => each.severity === "error")
  );
  const left = answer.services.flatMap(({ problems }) =>
    problems.filter(({ code }) => code === "PLAN_DATA_LEFT")
  );
  await printProblems(env, [...stays, ...left]);
  for (const { impact = [], ref } of answer.services) {
    // The preview has listed the moves, and a drain prints only the problems above.
    const shown = impact.filter(({ code, kind }) =>
      code !== "PLAN_DATA_LEFT" && kind !== "downtime"
    )
      .map(({ code: _, ...entry }) => entry);
    const prefix = `${formatServiceRef(ref)}: `;
    env.stderr.write(formatWarnings({ impact: shown }, painter(env, env.stderr), prefix));
  }
  if (stays.length > 0) {
    const line = (verb: string): string => commandLine(env, flags, "host", verb, host);
    env.stderr.write(
      `Host "${host}" stays drained, and any other instances continue to move. ` +
        `To check them: ${line("show")}. To end the drain: ${line("uncordon")}\n`,
    );
    return exitCodes.failed;
  }
  const kept = answer.services.filter(({ problems }) =>
    problems.some(({ code }) => code === "PLAN_DATA_STAYS")
  ).map(({ ref }) => formatServiceRef(ref));
  const hasWaited = flags.wait && await waitUntilEmpty(env, flags, host, kept, answer.services);
  const free = kept.length > 0
    ? `is drained, except for the data of ${kept.join(", ")}`
    : "is drained";
  const changed = answer.changed || hasWaited || kept.length > 0;
  return await reportHostChange(
    env,
    flags,
    { ...answer, changed },
    flags.wait ? free : "is being drained",
  );
}

export async function removeHost(
  env: CliEnvironment,
  flags: LostFlags,
  host: string,
): Promise<void> {
  await printPreview(env, flags, `Without host "${host}"`, { lose: [host], isGivenUp: true });
  reportDownCheck(env, host);
  const query = flags.confirm ? { confirm: true } : {};
  await withAgent(env, flags, (client) => client.call("removeHost", { path: { host }, query }));
  env.stdout.write(flags.output === "name" ? `${host}\n` : `Removed host "${host}"\n`);
}

export async function loseHost(
  env: CliEnvironment,
  flags: LostFlags,
  host: string,
): Promise<number> {
  if (!flags.confirm) {
    fail("CLI_USAGE", {
      what: `Cannot mark host "${host}" as lost without --confirm`,
      why:
        "Its instances start on other hosts at once. If they still run on this host, they run twice",
      fix: message(
        "Make sure that the host is off, then: ",
        suggest(`host lost ${host} --confirm`),
      ),
    });
  }
  await printPreview(env, flags, `Without host "${host}"`, { lose: [host], isGivenUp: true });
  reportDownCheck(env, host);
  const answer = await withAgent(
    env,
    flags,
    (client) => client.call("loseHost", { path: { host } }),
  );
  const problems = answer.services.flatMap((each) => each.problems);
  await printProblems(env, problems);
  const code = await reportHostChange(env, flags, answer, "is marked as lost");
  return problems.some((each) => each.severity === "error") ? exitCodes.failed : code;
}

/** Prints a progress message, because confirming that a host's heartbeat has stopped takes several seconds. */
function reportDownCheck(env: CliEnvironment, host: string): void {
  env.stderr.write(`check that host "${host}" is down\n`);
}

async function changeHost(
  env: CliEnvironment,
  flags: HostChangeFlags,
  host: string,
  wanted: HostChange,
  done: string,
): Promise<number> {
  if (flags.dryRun) {
    return await printHostDryRun(
      env,
      flags,
      requestHostChange(env, flags, host, { ...wanted, dryRun: true }),
      done,
    );
  }
  return await reportHostChange(
    env,
    flags,
    await requestHostChange(env, flags, host, wanted),
    done,
  );
}

function requestHostChange(
  env: CliEnvironment,
  flags: AgentFlags,
  host: string,
  body: HostChange,
): Promise<HostAnswer> {
  return withAgent(env, flags, (client) => client.call("changeHost", { path: { host }, body }));
}

async function reportHostChange(
  env: CliEnvironment,
  flags: OutputFlags,
  answer: HostAnswer,
  done: string,
): Promise<number> {
  if (flags.output === "json" || flags.output === "yaml") {
    await printData(env, flags.output, answer);
  } else if (flags.output === "name") env.stdout.write(`${answer.host.name}\n`);
  else {
    const unchanged = answer.changed ? "" : " already";
    env.stdout.write(`Host "${answer.host.name}" ${done}${unchanged}\n`);
    for (const { ref, generation, changed, problems } of answer.services) {
      // A new generation may only record that an instance cannot move.
      if (!changed || hasErrors(problems)) continue;
      env.stdout.write(`  ${formatServiceRef(ref)} was rescheduled (generation ${generation})\n`);
    }
  }
  return exitCodes.ok;
}

/**
 * Waits until a drained host has no instances, printing the remaining instances as they move. Returns false if the host
 * was already empty.
 */
async function waitUntilEmpty(
  env: CliEnvironment,
  flags: DrainFlags,
  host: string,
  kept: readonly string[],
  services: HostAnswer["services"],
): Promise<boolean> {
  let [left, stalledPolls, printedFix] = ["", 0, ""];
  let cause: Explanation | undefined;
  await waitFor(env, flags, {
    async step(attempt) {
      const all = await attempt.client.call("host", { path: { host } }, attempt.signal);
      // If data stays, so do its users, and the `host_local` replicas that they need.
      const placed = all.placed.filter(({ want }) => kept.length === 0 || want === "absent");
      if (placed.length === 0) return true;
      const names = placed.map(({ ref, id }) => `${formatServiceRef(ref)}/${id}`).join(", ");
      if (names !== left) {
        env.stderr.write(`Waiting for ${names} to move\n`);
        [left, stalledPolls, cause] = [names, 0, undefined];
      }
      await checkMoves(attempt, host, services);
      if (stalledPolls++ % pollsPerExplanation !== 0) return;
      const path = { namespace: placed[0].ref.namespace, name: placed[0].ref.service };
      // The service may have been deleted meanwhile. The next poll reports any other error.
      cause = await attempt.client.call("why", { path }, attempt.signal).catch(() => cause);
      // A lasting cause with a fix needs the user, so the user must see it before the timeout.
      if (stalledPolls === 1 || !cause?.fix || cause.fix === printedFix) return;
      const lines = formatExplanation({ ...cause, events: [] }, painter(env, env.stderr));
      env.stderr.write(`${lines.join("\n")}\n`);
      printedFix = cause.fix;
    },
    unfinished: (when) => ({
      what: `Host "${host}" is not drained ${when}`,
      why: left ? [`It still has ${left}`, ...cause?.lines ?? []].join("\n") : undefined,
      fix: message(
        cause?.fix ? message(messageOf(cause, "fix")!, "\n") : "",
        "See: ",
        suggest("why NAME"),
        ". The drain continues in the agents",
      ),
    }),
  });
  return left !== "";
}

/** Fails if a data move of the drain has failed. No agent starts such a move again, so the host would never be empty. */
async function checkMoves(
  { client, signal }: Attempt,
  host: string,
  services: HostAnswer["services"],
): Promise<void> {
  for (const { ref, moves } of services) {
    if (moves === undefined) continue;
    const query = { ...ref, limit: 100 };
    const events = await client.call("events", { query }, signal);
    const failed = events.find(({ type, data }) =>
      type === "move-failed" && moves.some((id) => id === data?.move)
    );
    if (failed === undefined) continue;
    fail("AGENT_MOVE", {
      what: `Cannot drain host "${host}": the data of "${formatServiceRef(ref)}" stays there`,
      why: failed.message,
      fix: message("Fix the cause, then run again: ", suggest(`host drain ${host} --with-data`)),
    });
  }
}

/** Parses `zone=a` (set a label) or `zone-` (remove a label). */
function parseLabelChange(text: string): [string, string | null] {
  const at = text.indexOf("=");
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)];
  if (at < 0 && /.-$/.test(text)) return [text.slice(0, -1), null];
  fail("CLI_USAGE", {
    what: `Invalid label "${text}"`,
    fix: "Use LABEL=VALUE, or LABEL- to remove a label",
  });
}
