/** Formats the impact of a change. */
import type { PlanView } from "../../api/mod.ts";
import type { Paint } from "./terminal/style.ts";

type Entries = NonNullable<PlanView["impact"]>;

/** Formats the first lines of a plan. */
export function formatImpact(plan: PlanView, paint: Paint): string[] {
  const { impact, service } = plan;
  const down = service.changes.filter(({ away }) => away).map(({ id }) => id).join(", ");
  const lines = impact === undefined
    ? [`Impact: unknown to this older agent${down && `, except for the downtime of ${down}`}`]
    : formatHeadedEntries(impact, paint);
  return [...lines, ...formatDefaultedInputs(plan)];
}

export function formatHeadedEntries(entries: Entries, paint: Paint): string[] {
  if (entries.length === 0) return ["Impact: none"];
  const hasHarm = entries.some(({ level }) => level === "harm");
  return [hasHarm ? "Impact, which needs --confirm:" : "Impact:", ...formatEntries(entries, paint)];
}

export function formatEntries(entries: Entries, paint: Paint): string[] {
  return entries.map(({ level, message }) =>
    `  ${paint(level === "harm" ? "red" : "yellow", level.padEnd("warning".length))}  ${message}`
  );
}

export function formatDefaultedInputs({ defaultedInputs }: Partial<PlanView> = {}): string[] {
  if (defaultedInputs === undefined) return [];
  return [`These inputs return to their defaults: ${defaultedInputs.join(", ")}`];
}

/** Formats the impact of a change that has begun. An entry with a code has been printed as a problem. */
export function formatWarnings(
  { impact = [], plan }: { readonly impact?: Entries; readonly plan?: PlanView },
  paint: Paint,
  prefix = "",
): string {
  const warnings = impact.filter(({ code }) => code === undefined)
    .map(({ message }) => `${paint("yellow", "Warning:")} ${prefix}${message}`);
  return [...warnings, ...formatDefaultedInputs(plan)].map((line) => `${line}\n`).join("");
}
