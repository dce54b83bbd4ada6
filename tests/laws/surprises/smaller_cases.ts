/** The smaller cases that shrinking tries for a case of several services. */
import { withChanges } from "../cases/changes.ts";
import type { ClusterCase, Project } from "./model.ts";

/** Yields each removable part's name and the case without the part, larger parts first. */
export function* smallerClusterCases(
  whole: ClusterCase,
): Generator<readonly [string, ClusterCase]> {
  const { steps, services, spares } = whole;
  const without = (...path: string[]): readonly [string, ClusterCase] => [
    path.join(" "),
    withChanges(whole, [{ path }]),
  ];
  for (const step of steps.toReversed()) {
    yield [JSON.stringify(step), { ...whole, steps: steps.filter((each) => each !== step) }];
  }
  const named = steps.flatMap(({ service, action }) =>
    action.verb === "replace" ? [service, action.from] : [service]
  );
  const groups = Object.entries({ services, spares });
  for (const [group, projects] of groups) {
    for (const name of Object.keys(projects).toReversed()) {
      if (named.includes(name)) continue;
      const paths = [[group, name], ...usesOf(whole, name)];
      yield [name, withChanges(whole, paths.map((path) => ({ path })))];
    }
  }
  if (whole.hasSecondFront) yield without("hasSecondFront");
  for (const [at, step] of steps.entries()) {
    if (step.pause) yield [`pause ${JSON.stringify(step)}`, without("steps", `${at}`, "pause")[1]];
  }
  for (const [group, projects] of groups) {
    for (const [name, project] of Object.entries(projects)) {
      for (const path of partsOf(project)) yield without(group, name, "programs", ...path);
    }
  }
}

/** Returns the paths of the connections to a service. */
function usesOf({ services }: ClusterCase, server: string): string[][] {
  return Object.entries(services).flatMap(([name, { programs }]) =>
    Object.entries(programs).flatMap(([role, { uses }]) =>
      Object.keys(uses).filter((label) => uses[label].service === server)
        .map((label) => ["services", name, "programs", role, "uses", label])
    )
  );
}

function partsOf({ programs }: Project): string[][] {
  const roles = Object.keys(programs);
  return [
    ...roles.length > 1 ? roles.map((role) => [role]) : [],
    ...Object.entries(programs).flatMap(([role, program]) => [
      ...(["mounts", "sites", "uses"] as const)
        .flatMap((part) => Object.keys(program[part]).map((key) => [role, part, key])),
      ...["replicas", "hasAccounts"].filter((key) => key in program).map((key) => [role, key]),
    ]),
  ];
}
