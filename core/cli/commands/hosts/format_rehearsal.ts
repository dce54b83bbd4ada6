import { formatDurationMs, formatMemory, formatServiceRef } from "../../../base/mod.ts";
import type { RehearsalRequest, RehearsalView } from "../../../api/mod.ts";
import { formatCount } from "../../render/count.ts";
import { type Column, table } from "../../render/table/table.ts";
import type { Paint } from "../../render/terminal/style.ts";

type Row = RehearsalView["instances"][number];
type HostRow = RehearsalView["hosts"][number];

const indent = "  ";
const dependentsNamedMax = 8;

/** Formats a rehearsal: a title, a table of affected instances, a summary, and a table of host capacity. */
export function formatRehearsal(
  title: string,
  view: RehearsalView,
  paint: Paint,
  columnsMax = Infinity,
): string {
  const tableOf = <Of>(rows: readonly Of[], columns: readonly Column<Of>[]) =>
    table(rows, columns, paint, columnsMax - indent.length).replaceAll(/^(?=.)/gm, indent);
  const { instances, hosts } = view;
  const rows = instances.length === 0 ? "" : `\n${tableOf(instances, instanceColumns(instances))}`;
  return `${title}\n${rows}${formatSummary(view)}\n${formatDependents(instances, paint)}` +
    (view.status ?? []).map(({ ref, lines }) =>
      `\nCurrent status of "${formatServiceRef(ref)}":\n${
        lines.map((line) => `${indent}${line}\n`).join("")
      }`
    ).join("") +
    `\n${tableOf(hosts, hostColumns)}`;
}

/** Whether an instance cannot be placed, or might not be. */
export function isUnplaced({ fate }: Pick<Row, "fate">): boolean {
  return fate === "waits";
}

export function formatDowntime({ awayMs, from }: Pick<Row, "awayMs" | "from">): string {
  if (from === undefined) return "";
  if (awayMs === undefined) return `until ${from} is back`;
  return awayMs === 0 ? "0s" : formatDurationMs(awayMs);
}

export function rehearsalTitle(
  { lose = [], drain = [], add = [], service }: RehearsalRequest,
): string {
  const were = (hosts: readonly string[], done: string) => {
    if (hosts.length === 0) return [];
    const names = hosts.map((each) => `"${each}"`).join(" and ");
    return [`${hosts.length === 1 ? "host" : "hosts"} ${names} were ${done}`];
  };
  const parts = [
    ...service ? [`service "${formatServiceRef(service.ref)}" were deployed`] : [],
    ...were(add.map(({ name }) => name), "added"),
    ...were(lose, "lost"),
    ...were(drain, "drained"),
  ];
  const last = parts.pop()!;
  return `If ${parts.length > 0 ? `${parts.join(", ")} and ` : ""}${last}. Nothing is changed`;
}

function instanceColumns(rows: readonly Row[]): readonly Column<Row>[] {
  const isOne = new Set(rows.flatMap(({ from }) => from ?? [])).size <= 1;
  return [
    { title: "SERVICE", of: ({ ref }) => formatServiceRef(ref) },
    { title: "INSTANCE", of: ({ instance }) => instance },
    { title: "FROM", sparse: true, of: ({ from }) => isOne ? "" : from ?? "" },
    { title: "TO", of: (row) => [...row.to, ...isUnsure(row) ? ["none"] : []].join(" or ") },
    { title: "DOWN", of: formatDowntime },
    { title: "WHY", of: ({ why }) => why },
  ];
}

function isUnsure({ to, fate }: Row): boolean {
  return to.length > 0 && fate !== "moves";
}

function formatSummary({ instances, shortages }: RehearsalView): string {
  if (instances.length === 0) return "No instance would move";
  const count = (fate: Row["fate"]) => instances.filter((each) => each.fate === fate).length;
  const starting = instances.filter(({ fate, from }) => fate === "moves" && !from).length;
  const [moving, waiting, spare] = [count("moves") - starting, count("waits"), count("spare")];
  const counts = [
    [starting, "would start"],
    [moving, "would move"],
    [waiting, "cannot be placed"],
    [spare, "would not be replaced"],
  ] as const;
  const parts = counts.filter(([number]) => number > 0).map(([number, fate], at) =>
    `${number}${at > 0 ? "" : number === 1 ? " instance" : " instances"} ${fate}`
  );
  const would = shortages.map((each) =>
    `. ${formatShortage(each)} more on ${each.host} would make room for "${
      formatServiceRef(each.ref)
    }"`
  );
  return `${parts.join("; ")}${would.join("")}`;
}

/** Returns a line for each node with downtime that other nodes depend on. */
function formatDependents(instances: readonly Row[], paint: Paint): string {
  const lines = instances.flatMap(({ ref, instance, dependents = [] }) => {
    if (dependents.length === 0) return [];
    const names = dependents.map(({ ref, node }) => `${formatServiceRef(ref)}/${node}`);
    const rest = names.length - dependentsNamedMax;
    const list = `${names.slice(0, dependentsNamedMax).join(", ")}${
      rest > 0 ? ` and ${rest} more` : ""
    }`;
    return [`Affected while ${formatServiceRef(ref)}/${instance} is down: ${list}`];
  });
  return lines.map((line) => `${paint("yellow", line)}\n`).join("");
}

function formatShortage({ cpus, memoryBytes }: RehearsalView["shortages"][number]): string {
  const amount = round(cpus);
  return [
    ...cpus > 0 ? [formatCount(amount, "processor")] : [],
    ...memoryBytes > 0 ? [`${formatMemory(memoryBytes)} of memory`] : [],
  ].join(" and ");
}

const hostColumns: readonly Column<HostRow>[] = [
  { title: "HOST", of: ({ name }) => name },
  {
    title: "PROCESSORS",
    of: (row) => cpusOf(row, row.change === "added" ? undefined : row.before),
  },
  { title: "AFTER", of: (row) => cpusOf(row, row.after) },
  {
    title: "MEMORY",
    of: (row) => memoryOf(row, row.change === "added" ? undefined : row.before),
  },
  { title: "AFTER", of: (row) => memoryOf(row, row.after) },
];

function cpusOf({ capacity }: HostRow, used: HostRow["after"]): string {
  if (used === undefined) return "";
  const of = capacity.cpus === undefined ? "" : ` of ${round(capacity.cpus)}`;
  return `${round(used.cpus ?? 0)}${of}`;
}

function memoryOf({ capacity }: HostRow, used: HostRow["after"]): string {
  if (used === undefined) return "";
  const of = capacity.memoryBytes === undefined ? "" : ` of ${formatMemory(capacity.memoryBytes)}`;
  return `${used.memoryBytes ? formatMemory(used.memoryBytes) : "0"}${of}`;
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
