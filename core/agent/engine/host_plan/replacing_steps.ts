import { isLongDownload, type Step } from "../../../plan/mod.ts";

/**
 * Returns the items' long download steps, with their dependencies and the ungated commands that depend only on those
 * steps.
 */
export function downloadSteps(steps: readonly Step[], items: readonly string[]): Step[] {
  const byKey = new Map(steps.map((step) => [step.key, step]));
  const chosen = new Set(steps.filter((step) => items.includes(step.item) && isLongDownload(step)));
  for (const { needs } of chosen) for (const key of needs) chosen.add(byKey.get(key)!);
  for (const step of steps) {
    const isNext = "exec" in step.do && step.gate === undefined && step.needs.length > 0;
    if (isNext && step.needs.every((key) => chosen.has(byKey.get(key)!))) chosen.add(step);
  }
  return steps.filter((step) => chosen.has(step));
}

/**
 * Orders the steps for items whose node type has changed: downloads, removal of the old instance, then the rest.
 * Restarts become starts, because the new plugin planned while the old instance was running.
 */
export function replacingSteps(
  steps: readonly Step[],
  removal: readonly Step[],
  items: readonly string[],
): Step[] {
  const first = downloadSteps(steps, items);
  const rest = steps.filter((step) => !first.includes(step));
  const isRestart = ({ item, do: effect }: Step) =>
    items.includes(item) && "exec" in effect && effect.exec.argv[0] === "systemctl" &&
    effect.exec.argv.includes("restart");
  const restarts = new Set(rest.filter(isRestart).map(({ key }) => key));
  const renamed = (key: string) => restarts.has(key) ? started(key) : key;
  return [
    ...first,
    ...removal,
    ...rest.map((step) => {
      const needs = step.needs.map(renamed);
      if (!restarts.has(step.key) || !("exec" in step.do)) return { ...step, needs };
      const argv = step.do.exec.argv.map((word) => word === "restart" ? "start" : word);
      const exec = { ...step.do.exec, argv };
      return { ...step, key: started(step.key), why: started(step.why), needs, do: { exec } };
    }),
  ];
}

function started(text: string): string {
  return text.replace(/^restart /, "start ");
}
