import { awaitedNames, formatServiceRef } from "../../base/mod.ts";
import { changedLines, effectTexts, type PlanView } from "../../api/mod.ts";
import { formatCount } from "./count.ts";
import { formatImpact } from "./impact.ts";
import type { Paint } from "./terminal/style.ts";

type HostPlan = PlanView["hosts"][number];
type Step = HostPlan["steps"][number];
type Change = PlanView["service"]["changes"][number];

/** The step that first shows each file content. */
type ShownFiles = Map<string, { readonly host: string; readonly step: number }>;

/** A shorter file is shown every time, because a reference would save no space. */
const foldedLinesMin = 3;

const marks = { create: "+", update: "~", move: ">", remove: "-", unchanged: "=" } as const;
const styles = { create: "green", update: "yellow", move: "yellow", remove: "red" } as const;

/** Whether a plan has no instance changes and no steps. */
function isEmptyPlan(plan: PlanView): boolean {
  return plan.service.changes.every((each) => each.change === "unchanged") &&
    plan.hosts.every((host) => host.steps.length === 0 && host.later.length === 0);
}

/**
 * Formats a plan: the impact, the change to each instance, then each host's steps in execution order. With `isWide`, existing files
 * are shown as diffs.
 */
export function formatPlan(
  plan: PlanView,
  paint: Paint,
  { isWide = false }: { readonly isWide?: boolean } = {},
): string {
  const name = formatServiceRef(plan.service.ref);
  const secrets = formatSecretChanges(plan.secrets, "Store").split("\n").slice(0, -1);
  const isEmpty = isEmptyPlan(plan) && secrets.length === 0;
  if (isEmpty && !plan.changesGraph && !plan.impact?.length) {
    return `No changes: "${name}" is up to date\n`;
  }
  const lines = [
    plan.service.baseGeneration === 0
      ? `Plan for "${name}", a new service`
      : `Plan for "${name}", from generation ${plan.service.baseGeneration}`,
    "",
    ...formatImpact(plan, paint),
    "",
    ...isEmpty
      ? [
        `The deploy changes settings of "${name}", such as a policy or an output, and restarts nothing`,
      ]
      : formatChanges(plan.service.changes, paint),
    ...secrets.length > 0 ? ["", ...secrets.map((line) => `  ${line}`)] : [],
  ];
  const shownFiles: ShownFiles = new Map();
  for (const host of isEmpty ? [] : plan.hosts) {
    lines.push("", ...formatHost(host, paint, isWide, shownFiles));
  }
  return lines.map((line) => `${line.trimEnd()}\n`).join("");
}

/** Formats one line for each secret that a deploy creates or changes. */
export function formatSecretChanges(
  secrets: PlanView["secrets"] = [],
  verb: "Store" | "Stored",
): string {
  return secrets.map(({ name, change }) =>
    `${verb} ${change === "create" ? "the new" : "a new value of the"} secret "${name}"\n`
  ).join("");
}

/** Names the processes that run as root by default. Empty if there are none. */
export function formatRootNotice({ asRoot, service }: PlanView): string {
  if (asRoot === undefined) return "";
  const { nodes, fix } = asRoot;
  return `Note: in "${formatServiceRef(service.ref)}", ${nodes.join(", ")} ${
    nodes.length === 1 ? "runs" : "run"
  } as root, with full control of the cluster.\n${fix}\n`;
}

/** Formats one line per instance with its planned change. */
export function formatChanges(changes: readonly Change[], paint: Paint): string[] {
  const width = Math.max(0, ...changes.map((each) => each.id.length));
  return changes.map((each) => {
    const reasons = each.reasons.length > 0 ? `: ${each.reasons.join("; ")}` : "";
    const text = `${marks[each.change]} ${each.id.padEnd(width)}  ${each.change} on ${each.host}`;
    return each.change === "unchanged"
      ? `  ${paint("dim", text)}`
      : `  ${paint(styles[each.change], text)}${reasons}`;
  });
}

function formatHost(
  host: HostPlan,
  paint: Paint,
  isWide: boolean,
  shownFiles: ShownFiles,
): string[] {
  const count = host.steps.length;
  const lines = [
    count === 0 ? `No changes on ${host.host}` : `On ${host.host}, ${formatCount(count, "step")}:`,
  ];
  const numberWidth = String(count).length;
  host.steps.forEach((step, at) => {
    const number = `${at + 1}.`.padStart(numberWidth + 1);
    const pad = " ".repeat(numberWidth + 4);
    lines.push(
      "",
      `  ${number} ${paint("bold", capitalize(step.why))}${
        paint("dim", formatCondition(step, host))
      }`,
      ...(isWide && formatChangedFile(step, paint) ||
        formatOnce(step, host.host, at + 1, shownFiles)).map((line) => pad + line),
    );
  });
  for (const each of host.later) lines.push("", `  After that: ${each.item}: ${each.why}`);
  for (const { path, why } of host.stays ?? []) lines.push("", `  Stays: "${path}": ${why}`);
  return lines;
}

/** Formats a step's effect, with a reference instead of a file content that an earlier step has shown. */
function formatOnce(step: Step, host: string, number: number, shownFiles: ShownFiles): string[] {
  const text = "write" in step.do ? step.do.write.text ?? "" : "";
  if (text.trimEnd().split("\n").length < foldedLinesMin) return formatEffect(step);
  const first = shownFiles.getOrInsert(text, { host, step: number });
  if (first.host === host && first.step === number) return formatEffect(step);
  const where = first.host === host ? "" : ` on ${first.host}`;
  return [...effectTexts(step.do), `  with the same text as in step ${first.step}${where}`];
}

function formatCondition(step: Step, host: HostPlan): string {
  if (step.sole !== undefined) return ", if nothing else uses it";
  if (!step.gate) return "";
  const waits = host.waits.filter((wait) => wait.item === step.item && wait.gate === step.gate);
  const names = awaitedNames(waits.flatMap((wait) => wait.for));
  if (names.length === 0) return "";
  return `, when ${names.join(", ")} ${names.length === 1 ? "is" : "are"} ${
    step.gate === "start" ? "ready" : "stopped"
  }`;
}

const lineMarks = { removed: "-", added: "+", same: " " } as const;
const lineStyles = { removed: "red", added: "green", same: "dim" } as const;

/**
 * Formats a step that rewrites a file as a diff. Returns `undefined` if the old content is unknown or almost every line
 * changes.
 */
function formatChangedFile({ do: effect, before }: Step, paint: Paint): string[] | undefined {
  if (before === undefined || !("write" in effect)) return undefined;
  const lines = changedLines(before, effect.write.text ?? "");
  return lines && [
    ...effectTexts(effect),
    ...lines.map(({ change, text }) =>
      change === "gap" ? "  …" : `  ${paint(lineStyles[change], `${lineMarks[change]} ${text}`)}`
    ),
  ];
}

/** Formats a step's effect as the shell commands or file content that an administrator would type. */
export function formatEffect({ do: effect }: Pick<Step, "do">): string[] {
  const texts = effectTexts(effect);
  if (!("write" in effect)) {
    const noted = "spawn" in effect ? [`  its pid goes to ${effect.spawn.pidPath}`] : [];
    return [...texts.map((each) => `$ ${each}`), ...noted];
  }
  const { text, artifact, secret } = effect.write;
  if (artifact || secret) return [...texts];
  return [...texts, ...(text ?? "").replace(/\n$/, "").split("\n").map((line) => `  | ${line}`)];
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
