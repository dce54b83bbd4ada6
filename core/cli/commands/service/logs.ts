import { hasPlaceOf, isLogPlace, LogDeduplicator, type LogLine } from "../../../api/mod.ts";
import { fail, formatServiceRef, message, shellLine, suggest } from "../../../base/mod.ts";

import { isCountAsNamespace } from "../status/inventory.ts";
import { withReconnect } from "../../client/reconnect.ts";
import { parseSince } from "../../parser/since.ts";
import { painter } from "../../render/terminal/style.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { untilInterrupted, withAgent } from "../../client/with_agent.ts";

export type LogFlags = ServiceFlags & {
  readonly follow?: boolean;
  readonly lines?: number;
  /** The time as typed, such as `10m`. */
  readonly since?: string;
  readonly times?: boolean;
  /** The number of a job's run. */
  readonly run?: number;
  readonly site?: string;
  readonly build?: boolean;
};

/** Prints a service's logs. Lines are prefixed with time and instance, unless a single instance's log is piped. */
export async function showLogs(
  env: CliEnvironment,
  flags: LogFlags,
  name: string,
  instance?: string,
): Promise<void> {
  await rejectCountAsNamespace(env, flags, name, instance);
  const ref = parseRef(name, flags.namespace);
  const since = flags.since === undefined ? undefined : parseSince(flags.since, env.nowMs());
  const path = { namespace: ref.namespace, name: ref.service };
  const { run, site } = flags;
  if (run !== undefined && (instance === undefined || since !== undefined)) {
    fail("CLI_USAGE", {
      what: instance === undefined
        ? "Cannot use --run without the name of a job"
        : "--run and --since cannot be used together",
      fix: message(
        "Usage: ",
        suggest(`service logs ${formatServiceRef(ref)} ${instance ?? "JOB"} --run ${run}`),
      ),
    });
  }
  const query = {
    instance,
    lines: flags.lines,
    since,
    follow: flags.follow,
    ...(run && { run }),
    ...(flags.build && { build: true }),
    ...(site !== undefined && { site }),
  };
  const print = linePrinter(env, {
    isNamed: (id) =>
      id !== instance && (instance === undefined || !run && !flags.build && site === undefined),
    isTimed: flags.times ?? (instance === undefined || env.stdout.isTerminal),
    isSince: since !== undefined,
  });
  await untilInterrupted(env, async (signal) => {
    if (!flags.follow) {
      return await withAgent(env, flags, async (client) => {
        for await (const line of client.stream("logs", { path, query }, signal)) print(line);
      });
    }
    let after: string | undefined;
    const memory = new LogDeduplicator(flags.lines);
    await withReconnect(env, flags, signal, async ({ client, markConnected: answered }) => {
      const since = memory.since === undefined ? {} : { lines: undefined, since: memory.since };
      const resumed = after === undefined ? since : { after };
      memory.restart();
      const input = { path, query: { ...query, ...resumed } };
      for await (const { id, value } of client.streamWithIds("logs", input, signal, answered)) {
        // Older agents use line counts as ids, which cannot resume a stream. Older plugins report no timestamps.
        if (isLogPlace(id)) after = id;
        if (value && (hasPlaceOf(id, value.instance) || memory.pass(value))) print(value);
      }
    });
  });
}

function linePrinter(
  env: CliEnvironment,
  { isNamed, isTimed, isSince }: {
    readonly isNamed: (instance: string) => boolean;
    readonly isTimed: boolean;
    readonly isSince: boolean;
  },
): (line: LogLine) => void {
  const paint = painter(env, env.stdout);
  const timeless = new Set<string>();
  return ({ instance, stream, at, text }) => {
    if (isSince && at === undefined && stream === "stdout" && !timeless.has(instance)) {
      timeless.add(instance);
      env.stderr.write(`The log of ${instance} has no times: showing its last lines\n`);
    }
    const time = isTimed && at !== undefined ? `${paint("dim", at)} ` : "";
    env.stdout.write(`${time}${isNamed(instance) ? `${instance} | ` : ""}${text}\n`);
  };
}

async function rejectCountAsNamespace(
  env: CliEnvironment,
  flags: LogFlags,
  name: string,
  instance: string | undefined,
): Promise<void> {
  const { namespace: count = "" } = flags;
  if (!await isCountAsNamespace(env, flags)) return;
  const words = [name, ...(instance === undefined ? [] : [instance])];
  const follow = flags.follow ? ["--follow"] : [];
  const line = shellLine(["service", "logs", ...words, "--lines", count, ...follow]);
  fail("AGENT_SERVICE_UNKNOWN", {
    what: `There is no namespace "${count}"`,
    why: "-n is short for --namespace",
    fix: message(`For the last ${count} lines: `, suggest(line, "defaultNamespace")),
  });
}
