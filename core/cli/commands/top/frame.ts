import type { CauseView, ClusterOverview, OverviewHost } from "../../../api/mod.ts";
import { livenessText } from "../../../base/mod.ts";
import { drawLine, inColumns, type Line } from "./line.ts";
import { rowsOf, selectableRows, type ServiceRow, type TopRows } from "./rows.ts";
import { selectedIndex, type TopView } from "./view.ts";
import { formatCount } from "../../render/count.ts";
import { type Paint, type Style, styleOf } from "../../render/terminal/style.ts";
import { ago } from "../../render/times.ts";

export interface Scene {
  readonly board: ClusterOverview;
  readonly view: TopView;
  /** The lines of the detail view, if a row is open. */
  readonly detail?: readonly string[];
  /** A warning that the displayed data may be stale. */
  readonly note?: string;
  readonly nowMs: number;
}

export interface Size {
  readonly rows: number;
  readonly columns: number;
}

/** Disk, memory or CPU usage from this fraction upwards is highlighted. */
const nearlyFull = 0.9;

/** On a shorter screen the host table is hidden, to leave room for the selectable problems and services. */
const hostsFromRows = 10;

/** The number of fixed lines: the title, the key help and their spacing. */
const frameRows = 4;

/** Renders one screen as lines that fit the terminal's size. */
export function drawFrame(scene: Scene, size: Size, paint: Paint): string[] {
  const { detail, view } = scene;
  const room = Math.max(1, size.rows - frameRows);
  const body = view.opened
    ? (detail ?? ["Loading…"]).slice(view.opened.above, view.opened.above + room)
      .map((line) => drawLine([line], size.columns, paint))
    : drawBoard(scene, { ...size, rows: room }, paint);
  const lines = [
    drawLine(titleOf(scene), size.columns, paint),
    drawLine(noteOf(scene), size.columns, paint),
    ...body,
    ...Array.from({ length: Math.max(0, room - body.length) }, () => ""),
    "",
    drawLine(footerOf(view), size.columns, paint),
  ];
  return lines.slice(0, size.rows);
}

/** Returns the maximum scroll offset of the detail view. */
export function aboveMax(detail: readonly string[], { rows }: Size): number {
  return Math.max(0, detail.length - Math.max(1, rows - frameRows));
}

/** Renders the whole overview without a height limit, for output that is not a terminal. */
export function drawAll(scene: Scene, columns: number, paint: Paint): string[] {
  const size = { rows: Infinity, columns };
  const head = [titleOf(scene), noteOf(scene)].map((line) => drawLine(line, columns, paint));
  return [...head, ...drawBoard(scene, size, paint, false)];
}

function titleOf({ board }: Scene): Line {
  const { cluster, hosts, ready, wanted } = board;
  const alive = hosts.filter((each) => each.liveness === undefined).length;
  const text = `: ${alive} of ${hosts.length} hosts alive, ${ready} of ${wanted} instances ready`;
  return [[cluster.name, "bold"], text];
}

/** Returns the line below the title that warns about stale data. */
function noteOf({ board, note = board.isolated?.what ?? "" }: Scene): Line {
  return [[note, "yellow"]];
}

function footerOf({ filter, isTyping, opened }: TopView): Line {
  if (isTyping) return [["Filter: ", "bold"], `${filter}_`];
  if (opened) return [["j/k scroll   Esc back", "dim"]];
  const keys = "j/k select   Enter why   / filter   q quit";
  return filter === "" ? [[keys, "dim"]] : [["Filter: ", "bold"], filter, ["   Esc all", "dim"]];
}

/**
 * Divides the screen: a third for hosts, a third of the rest for problems, and the remainder for services. Space that a
 * lower section does not need goes to the sections above.
 */
function drawBoard(
  { board, nowMs, view }: Scene,
  { columns, rows: room }: Size,
  paint: Paint,
  canChoose = true,
): string[] {
  const rows = rowsOf(board, view.filter);
  const at = canChoose ? selectedIndex(view, selectableRows(rows)) : -1;
  const share = (of: number, neededBelow: number) =>
    Number.isFinite(of) ? Math.max(2, Math.floor(of / 3), of - neededBelow) : of;
  const forServices = rows.services.length + 1;
  const forAll = forServices + (rows.causes.length > 0 ? causeRows(rows.causes) : 0);
  const hosts = room < hostsFromRows
    ? []
    : drawHosts(rows, share(room, forAll), { columns, paint });
  const left = room - hosts.length;
  const causes = drawCauses(rows, at, share(left, forServices), { columns, nowMs, paint });
  const chosen = at - rows.causes.length;
  const services = drawServices(rows, chosen, left - causes.length, { columns, paint });
  return [...hosts, ...causes, ...services].slice(0, room);
}

interface DrawOptions {
  readonly columns: number;
  readonly paint: Paint;
}

function drawHosts({ hosts }: TopRows, room: number, { columns, paint }: DrawOptions): string[] {
  if (hosts.length === 0) return [];
  const shown = fitting(hosts, room - 2);
  const titles = ["HOST", "CPU", "MEMORY", "DISK", "STATE"].map((each) => [each, "bold"] as const);
  const lines = inColumns([titles, ...shown.map(hostLine)]).map((line) => ["  ", ...line]);
  return [...lines, ...moreLine(hosts.length - shown.length, "host")]
    .map((line) => drawLine(line, columns, paint)).concat("");
}

function hostLine(
  { cordoned, drained, liveness, load, lost, name, restarting }: OverviewHost,
): Line {
  const part = (value: number | undefined): Line[number] =>
    value === undefined
      ? "-"
      : [`${Math.round(value * 100)}%`, value >= nearlyFull ? "yellow" : undefined];
  const word = livenessText(liveness ?? "alive", restarting);
  const adminState = lost ? ", lost" : drained ? ", drained" : cordoned ? ", cordoned" : "";
  return [name, part(load?.cpu), part(load?.memory), part(load?.disk), [
    `${word}${adminState}`,
    styleOf(word),
  ]];
}

function drawCauses(
  { causes }: TopRows,
  chosen: number,
  room: number,
  { columns, nowMs, paint }: DrawOptions & { readonly nowMs: number },
): string[] {
  if (causes.length === 0) return [];
  // Give each problem's reason its own line if all problems still fit.
  const isLong = causeRows(causes) <= room;
  const shown = visibleWindow(causes, chosen, isLong ? causes.length : room - 2);
  const lines = shown.flatMap(({ each, at }): Line[] => {
    const since = ago(each.since, nowMs);
    const reason: Line[] = isLong ? [["    ", [each.reason, "dim"]]] : [];
    return [selectableLine(at === chosen, causeLine(each, since, isLong)), ...reason];
  });
  return [
    [["  PROBLEM", "bold"]] as Line,
    ...lines,
    ...moreLine(causes.length - shown.length, "problem"),
  ].map((line) => drawLine(line, columns, paint)).concat("");
}

/** Returns the height of the problem section, including its title, one line per reason and a blank line. */
function causeRows(causes: readonly CauseView[]): number {
  return causes.length * 2 + 2;
}

function causeLine({ reason, title }: CauseView, since: string, isLong: boolean): Line {
  const age = since === "" ? "" : ` (${since})`;
  return [[title, "red"], age, ...(isLong ? [] : [[`  ${reason}`, "dim"] as const])];
}

function drawServices(
  { services }: TopRows,
  chosen: number,
  room: number,
  { columns, paint }: DrawOptions,
): string[] {
  if (services.length === 0) return [drawLine(["  No services"], columns, paint)];
  const shown = visibleWindow(services, chosen, room - 1);
  const titles = ["SERVICE", "PHASE", "READY", "HOSTS"].map((each) => [each, "bold"] as const);
  const [first, ...lines] = inColumns([titles, ...shown.map(({ each }) => serviceLine(each))]);
  return [
    ["  ", ...first],
    ...lines.map((line, index) => selectableLine(shown[index].at === chosen, line)),
    ...moreLine(services.length - shown.length, "service"),
  ].map((line) => drawLine(line, columns, paint));
}

function serviceLine({ hosts, name, phase, ready, wanted }: ServiceRow): Line {
  return [name, [phase, styleOf(phase)], `${ready}/${wanted}`, hosts.join(" ")];
}

/** Marks the selected line with `>`, so that the selection is visible without colour. */
function selectableLine(isChosen: boolean, line: Line): Line {
  const plain: Style | undefined = isChosen ? "bold" : undefined;
  return [
    [isChosen ? "> " : "  ", plain],
    ...line.map((piece) => typeof piece === "string" ? [piece, plain] as const : piece),
  ];
}

function moreLine(count: number, noun: string): Line[] {
  return count > 0 ? [[[`  … and ${formatCount(count, `more ${noun}`)}`, "dim"]]] : [];
}

/** Returns the first rows that fit. If rows are cut, reserves one line for the number of omitted rows. */
function fitting<T>(rows: readonly T[], room: number): readonly T[] {
  return rows.length <= room ? rows : rows.slice(0, Math.max(1, room - 1));
}

/** Returns a window of rows, with their indexes, that fits the space and contains the selected row. */
function visibleWindow<T>(
  rows: readonly T[],
  chosen: number,
  room: number,
): readonly { readonly each: T; readonly at: number }[] {
  const all = rows.map((each, at) => ({ each, at }));
  if (rows.length <= room) return all;
  const count = Math.max(1, room - 1);
  const first = Math.min(Math.max(0, chosen - Math.floor(count / 2)), rows.length - count);
  return all.slice(first, first + count);
}
