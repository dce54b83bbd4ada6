import { formatServiceRef } from "../../../base/mod.ts";
import type { CauseView, ClusterStatus } from "../../../api/mod.ts";
import type { HostFlags } from "../hosts/hosts.ts";
import { hostListing } from "./inventory.ts";
import { serviceListing } from "../service/services.ts";
import { lineWidth, painter, styleOf } from "../../render/terminal/style.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { ago } from "../../render/times.ts";
import { hangingIndent, wrapText } from "../../render/terminal/wrap.ts";
import type { CliEnvironment } from "../../environment.ts";
import { withAgent } from "../../client/with_agent.ts";
import { showIsolatedCluster } from "./isolated_cluster.ts";
import { withScope } from "../../render/suggested_commands.ts";

/** Limits for the default output; `-o wide` shows everything. */
const causesMax = 5;
const rowsMax = 12;
/** Maximum number of blocked nodes to list under one cause. */
const waitingMax = 5;

const numbers = ["No", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine"];

interface StatusOptions {
  readonly withAllCauses?: boolean;
  /** Returns causes to show after the causes of the status. */
  readonly furtherCauses?: (status: ClusterStatus) => readonly CauseView[];
}

/** Shows the problems that need attention, then hosts and services, unhealthy ones first. */
export async function showCluster(
  env: CliEnvironment,
  flags: HostFlags,
  { withAllCauses, furtherCauses }: StatusOptions = {},
): Promise<void> {
  const { output } = flags;
  const status = await withAgent(
    env,
    flags,
    (client) =>
      client.call("cluster", {}).catch(async (error) => {
        if (output === "table" || output === "wide") await showIsolatedCluster(env, client, error);
        throw error;
      }),
  );
  if (output === "json" || output === "yaml") return await printData(env, output, status);
  if (output === "name") return env.stdout.write(`${status.name}\n`);
  const { remarks = status.notes, hosts, services } = status;
  // Older agents do not report causes.
  const causes = [...status.causes ?? [], ...furtherCauses?.(status) ?? []];
  env.stdout.write(headline(env, status));
  for (const each of remarks) env.stdout.write(`  ${each}\n`);
  if (causes.length > 0) {
    env.stdout.write(formatCauses(env, causes, withAllCauses || output === "wide"));
  }
  await printTruncated(env, output, {
    rows: unhealthyFirst(hosts, ({ liveness }) => liveness === "alive"),
    listing: hostListing,
    all: "host list",
  });
  if (services.length === 0) return;
  const listing = serviceListing(env);
  // The causes above make the WHY column redundant.
  const columns = listing.columns.filter(({ title }) => causes.length === 0 || title !== "WHY");
  await printTruncated(env, output, {
    rows: unhealthyFirst(services, ({ phase }) => phase === "ready" || phase === "stopped"),
    listing: { ...listing, columns },
    all: "service list",
  });
}

function headline(env: CliEnvironment, { name, phase, hosts, services }: ClusterStatus): string {
  const paint = painter(env, env.stdout);
  const style = styleOf(phase);
  const alive = hosts.filter(({ liveness }) => liveness === "alive").length;
  const count = (wanted: string) => services.filter((each) => each.phase === wanted).length;
  const stopped = count("stopped");
  return `Cluster ${paint("bold", name)} is ${style ? paint(style, phase) : phase}: ` +
    `${alive} of ${hosts.length} hosts alive, ${
      count("ready")
    } of ${services.length} services ready` +
    `${stopped > 0 ? `, ${stopped} stopped` : ""}\n`;
}

function formatCauses(env: CliEnvironment, causes: readonly CauseView[], isWide: boolean): string {
  const paint = painter(env, env.stdout);
  const shown = isWide ? causes : causes.slice(0, causesMax);
  const { length } = causes;
  const many = `${numbers[length] ?? length} ${
    length === 1 ? "problem needs" : "problems need"
  } attention`;
  const more = length > shown.length
    ? `\n… and ${length - shown.length} more: ${env.program} ${
      withScope(env, "cluster status -o wide")
    }\n`
    : "";
  return `\n${paint("bold", many)}\n${shown.map((each) => formatCause(env, each)).join("")}${more}`;
}

function formatCause(env: CliEnvironment, cause: CauseView): string {
  const { title, since, reason, fix, log, waiting, command } = cause;
  const paint = painter(env, env.stdout);
  const age = ago(since, env.nowMs());
  const wrap = (text: string, indent: string) =>
    env.stdout.isTerminal
      ? wrapText(`${indent}${text}`, lineWidth(env, env.stdout))
      : indent + text;
  const lines = [
    `${paint("red", title)}${age && paint("dim", ` ${age} ago`)}`,
    wrap(reason, "  "),
    ...(waiting.length > 0 ? [wrap(formatWaiting(waiting), "  ")] : []),
    ...log.map((line) => `    ${line}`),
    ...(fix === undefined ? [] : [wrap(`fix: ${hangingIndent(fix, 7)}`, "  ")]),
    ...(command === undefined ? [] : [`  ${paint("dim", command)}`]),
  ];
  return `\n${lines.join("\n")}\n`;
}

function formatWaiting(waiting: CauseView["waiting"]): string {
  const names = waiting.map(({ ref, node }) => `${node} of ${formatServiceRef(ref)}`);
  const rest = names.length - waitingMax;
  const shown = rest > 0 ? [...names.slice(0, waitingMax), `${rest} more`] : names;
  const list = [shown.slice(0, -1).join(", "), ...shown.slice(-1)].filter(Boolean).join(" and ");
  return `${list} ${names.length === 1 ? "waits" : "wait"} for it`;
}

function unhealthyFirst<Row>(
  rows: readonly Row[],
  isHealthy: (row: Row) => boolean,
): readonly Row[] {
  return rows.toSorted((a, b) => Number(isHealthy(a)) - Number(isHealthy(b)));
}

/** Prints the first rows of a table, followed by the command that lists all rows. */
async function printTruncated<Row>(
  env: CliEnvironment,
  output: "table" | "wide",
  { rows, listing, all }: {
    readonly rows: readonly Row[];
    readonly listing: Listing<Row>;
    readonly all: string;
  },
): Promise<void> {
  const shown = output === "wide" ? rows : rows.slice(0, rowsMax);
  env.stdout.write("\n");
  await printRows(env, output, shown, listing);
  const rest = rows.length - shown.length;
  if (rest > 0) env.stdout.write(`… and ${rest} more: ${env.program} ${withScope(env, all)}\n`);
}
