import type { PlanView } from "../api/types.ts";

/** The summary that is shown above a plan's steps. */
export interface PlanSummary {
  readonly steps: number;
  readonly instances: number;
  /** The ids of the instances that change. */
  readonly changed: readonly string[];
  /** The ids of unchanged instances that still have steps, because a failed instance is retried. */
  readonly retried: readonly string[];
  /** Each distinct reason for a change, with the ids of the instances that it applies to. */
  readonly reasons: readonly { readonly why: string; readonly ids: readonly string[] }[];
}

export function summarizePlans(plans: readonly PlanView[]): PlanSummary {
  const changes = plans.flatMap(({ service }) => service.changes);
  const ids = new Set(changes.map(({ id }) => id));
  const changing = changes.filter(({ change }) => change !== "unchanged");
  const changed = new Set(changing.map(({ id }) => id));
  const steps = plans.flatMap(({ hosts }) => hosts.flatMap((host) => host.steps));
  const retried = new Set(
    steps.map(({ item }) => item).filter((id) => ids.has(id) && !changed.has(id)),
  );
  return {
    steps: steps.length,
    instances: ids.size,
    changed: [...changed],
    retried: [...retried],
    reasons: [...Map.groupBy(
      changing.flatMap(({ id, reasons }) => reasons.map((why) => ({ id, why }))),
      ({ why }) => why,
    )].map(([why, group]) => ({ why, ids: group.map(({ id }) => id) })),
  };
}

/** Returns the ids of the instances that the plans change or retry. */
export function affectedInstances(plans: readonly PlanView[]): ReadonlySet<string> {
  const { changed, retried } = summarizePlans(plans);
  return new Set([...changed, ...retried]);
}

/**
 * Whether two plans display identically. The agent also rejects a plan as stale if a process has merely restarted since
 * planning.
 */
export function displayIdentically(
  some: readonly PlanView[],
  others: readonly PlanView[],
): boolean {
  const shown = (plans: readonly PlanView[]) =>
    JSON.stringify(plans.map(({ service, hosts, impact, problems }) => [
      service.changes.map(({ id, change, host, reasons }) => [id, change, host, reasons]),
      hosts.map(({ host, steps }) => [
        host,
        steps.map(({ item, why, text, before, do: effect }) => [
          ...[item, why, text, before],
          "write" in effect ? effect.write.text : "",
        ]),
      ]),
      problems.map(({ what }) => what),
      impact?.map(({ message }) => message),
    ]));
  return shown(some) === shown(others);
}
