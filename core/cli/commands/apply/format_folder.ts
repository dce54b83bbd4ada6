import { formatServiceRef } from "../../../base/mod.ts";
import type { FolderPlan, PlannedService } from "./plan_folder.ts";
import { formatCount } from "../../render/count.ts";
import { formatDefaultedInputs, formatEntries } from "../../render/impact.ts";
import type { CliEnvironment } from "../../environment.ts";
import { formatDifferences } from "../../render/notes.ts";
import { formatChanges, formatPlan, formatSecretChanges } from "../../render/plan.ts";
import type { Paint } from "../../render/terminal/style.ts";

/** How to handle services that were removed from the folder: delete them, stop tracking them, or only report them. */
export type RemovalMode = "prune" | "release" | "stay";

const heads = {
  create: { mark: "+", style: "green" },
  update: { mark: "~", style: "yellow" },
  remove: { mark: "-", style: "red" },
  unchanged: { mark: "=", style: "dim" },
} as const;

const removalTexts: Readonly<Record<RemovalMode, string>> = {
  prune: "was removed from the folder: delete it, and set its data aside",
  release: "was removed from the folder: it keeps running, and is no longer tracked",
  stay:
    "was removed from the folder, and keeps running. --prune deletes it, --release stops tracking it",
};

/** Formats a folder's plan. With `isWide`, includes the steps on each host. */
export function formatFolder(
  env: Pick<CliEnvironment, "scope">,
  { name, services }: FolderPlan,
  paint: Paint,
  { leaving, isWide }: { readonly leaving: RemovalMode; readonly isWide: boolean },
): string {
  const shown = services.filter(({ change, drift, notes = [] }) =>
    change !== "unchanged" || drift.length > 0 || notes.length > 0
  );
  const lines = shown.flatMap((each) => {
    const { mark, style } = heads[each.change];
    const words = each.change === "remove" ? removalTexts[leaving] : each.change;
    return [
      paint(style, `${mark} ${formatServiceRef(each.ref)}  ${words}`),
      ...each.drift.map((line) => `    drift: ${line}`),
      ...formatDetails(each, paint, isWide).map((line) => `  ${line}`),
      ...linesOf(formatDifferences(env, each.notes, paint)).map((line) => `    ${line}`),
    ];
  });
  const count = (change: PlannedService["change"]) =>
    services.filter((each) => each.change === change).length;
  const sum = count("unchanged") === services.length
    ? `No changes: ${formatCount(services.length, "service")} of ` +
      `folder "${name}" ${services.length === 1 ? "is" : "are"} up to date`
    : `Folder "${name}": ${count("create")} to create, ${count("update")} to update, ` +
      `${count("remove")} ${leaving === "prune" ? "to delete" : "left"}, ` +
      `${count("unchanged")} up to date`;
  return [...lines, ...lines.length > 0 ? [""] : [], sum]
    .map((line) => `${line.trimEnd()}\n`).join("");
}

function formatDetails(
  { change, plan, differences = [] }: PlannedService,
  paint: Paint,
  isWide: boolean,
): string[] {
  if (plan === undefined) return differences.map((line) => `  ${line}`);
  const impact = [
    ...formatEntries(plan.impact ?? [], paint),
    ...formatDefaultedInputs(plan).map((line) => `  ${line}`),
  ];
  if (change === "remove") return impact;
  if (isWide) return formatPlan(plan, paint, { isWide }).split("\n").slice(2);
  const changes = plan.service.changes.filter(({ change }) => change !== "unchanged");
  return [
    ...impact,
    ...changes.length > 0 ? formatChanges(changes, paint) : ["  No instance restarts"],
    ...linesOf(formatSecretChanges(plan.secrets, "Store")).map((line) => `  ${line}`),
  ];
}

function linesOf(text: string): string[] {
  return text.split("\n").slice(0, -1);
}
