/** The smaller cases that shrinking tries for a case of one service. */
import { changed, withChanges } from "./changes.ts";
import { confinedPackaging, mayBeConfined } from "./confinement.ts";
import type { Case, Nodes } from "./model.ts";
import { isValid } from "./rules.ts";

/** Yields each removable part's name and the case without the part, larger parts first. */
export function* smallerCases(whole: Case): Generator<readonly [string, Case]> {
  const { steps, nodes, format, packaging } = whole;
  if (steps.length > 1) yield ["steps", { ...whole, steps: [] }];
  for (const step of steps.toReversed()) {
    yield [JSON.stringify(step), { ...whole, steps: steps.filter((each) => each !== step) }];
  }
  for (const path of pathsOf(nodes)) {
    const smaller = changed(nodes, [{ path }]);
    if (isValid(smaller, format) && (!packaging.isConfined || mayBeConfined(smaller, format))) {
      yield [`${path} of ${Object.keys(nodes).length}`, { ...whole, nodes: smaller }];
    }
  }
  for (const key of Object.keys(packaging)) {
    // The cases of a run share a cluster, in which only one namespace is confined.
    const keys = packaging.isConfined && key in confinedPackaging
      ? Object.keys(confinedPackaging)
      : [key];
    yield [keys.join(), withChanges(whole, keys.map((each) => ({ path: ["packaging", each] })))];
  }
  for (const [at, step] of steps.entries()) {
    for (const key of ["isRolledBack", "fault", "breaks"].filter((each) => each in step)) {
      yield [
        `${key} ${JSON.stringify(step)}`,
        withChanges(whole, [{ path: ["steps", String(at), key] }]),
      ];
    }
  }
}

function pathsOf(nodes: Nodes): string[][] {
  const parts = Object.entries(nodes).flatMap((
    [id, { type: _, properties, links, policies, ...flags }],
  ) => [
    ...Object.keys(links).map((to) => [id, "links", to]),
    ...Object.keys(policies).map((type) => [id, "policies", type]),
    ...Object.keys(properties).map((name) => [id, "properties", name]),
    ...Object.keys(flags).map((flag) => [id, flag]),
    ...Object.keys(links).filter((to) => links[to].scripts).map((
      to,
    ) => [id, "links", to, "scripts"]),
  ]);
  return [...Object.keys(nodes).toReversed().map((id) => [id]), ...parts];
}
