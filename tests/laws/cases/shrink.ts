/** Cases as a fast-check arbitrary, which shrinks a case by removing its parts. */
import fc from "fast-check";
import { changed, withChanges } from "./changes.ts";
import type { Case, Nodes } from "./model.ts";
import { isValid } from "./rules.ts";

/** An arbitrary that generates only the given case. */
export class Shrinking extends fc.Arbitrary<Case> {
  /** The parts whose removal was tried. A part that the failure needs is not tried again after another removal. */
  readonly #tried = new Set<string>();

  constructor(readonly first: Case) {
    super();
  }

  generate(): fc.Value<Case> {
    return new fc.Value(this.first, undefined);
  }

  canShrinkWithoutContext(_value: unknown): _value is Case {
    return false;
  }

  shrink(value: Case): fc.Stream<fc.Value<Case>> {
    return new fc.Stream(smallerCases(value))
      .filter(([part]) => !this.#tried.has(part) && Boolean(this.#tried.add(part)))
      .map(([, smaller]) => new fc.Value(smaller, undefined));
  }
}

/** Yields each removable part's name and the case without the part, larger parts first. */
function* smallerCases(whole: Case): Generator<readonly [string, Case]> {
  const { steps, nodes, format, packaging } = whole;
  if (steps.length > 1) yield ["steps", { ...whole, steps: [] }];
  for (const step of steps.toReversed()) {
    yield [JSON.stringify(step), { ...whole, steps: steps.filter((each) => each !== step) }];
  }
  for (const path of pathsOf(nodes)) {
    const smaller = changed(nodes, [{ path }]);
    if (isValid(smaller, format)) {
      yield [`${path} of ${Object.keys(nodes).length}`, { ...whole, nodes: smaller }];
    }
  }
  for (const key of Object.keys(packaging)) {
    yield [key, withChanges(whole, [{ path: ["packaging", key] }])];
  }
  for (const [at, step] of steps.entries()) {
    for (const key of ["isRolledBack", "breaks"].filter((each) => each in step)) {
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
