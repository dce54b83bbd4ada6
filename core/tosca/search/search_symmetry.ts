import type { SearchOption, SearchProblem } from "./problem.ts";

/**
 * Returns the equivalence class of each variable. Variables are interchangeable if they have the same options and are
 * either in the same group or each alone in a group.
 */
export function variableClasses({ variables }: SearchProblem): readonly number[] {
  const sizes = groupSizes(variables);
  const texts = new Map<readonly SearchOption[], string>();
  const classes = new Map<string, number>();
  return variables.map(({ options, group }) => {
    let text = texts.get(options);
    if (text === undefined) texts.set(options, text = options.map(textOf).join(" "));
    const key = `${sizes.get(group) === 1 ? "alone" : group}|${text}`;
    const known = classes.get(key);
    if (known !== undefined) return known;
    classes.set(key, classes.size);
    return classes.size - 1;
  });
}

function textOf({ place, takes }: SearchOption): string {
  return `${place}:${takes.map(({ resource, amount }) => `${resource}-${amount}`).join()}`;
}

function groupSizes(variables: SearchProblem["variables"]): ReadonlyMap<number, number> {
  const sizes = new Map<number, number>();
  for (const { group } of variables) sizes.set(group, (sizes.get(group) ?? 0) + 1);
  return sizes;
}

/**
 * Symmetry breaking for places. Two places are equivalent if every variable allocates the same amounts at both, neither
 * shares a resource with another place, and both have the same remaining capacity. A choice that fails at one place
 * also fails at the other.
 */
export class PlaceSymmetry {
  readonly #classes = new Map<number, number>();
  readonly #resources = new Map<number, readonly number[]>();

  constructor({ variables, kinds }: SearchProblem) {
    if (variables.some((each, index) => index > 0 && each.group === variables[index - 1].group)) {
      return; // Within a group, one of two equal places may already be taken.
    }
    const kindOf = (resource: number) => kinds?.[resource] ?? 0;
    const owners = new Map<number, number>();
    const texts = new Map<number, string[]>();
    const listed = new Map<readonly SearchOption[], number>();
    for (const { options } of variables) {
      if (listed.has(options)) continue;
      listed.set(options, listed.size);
      for (const { place, takes } of options) {
        const sorted = takes.toSorted((a, b) => kindOf(a.resource) - kindOf(b.resource));
        const text = sorted.map(({ resource, amount }) => `${kindOf(resource)}-${amount}`).join();
        texts.set(place, [...texts.get(place) ?? [], `${listed.get(options)}:${text}`]);
        for (const { resource } of sorted) {
          if ((owners.get(resource) ?? place) !== place) return; // Places that share a resource are not independent.
          owners.set(resource, place);
        }
      }
    }
    this.#classify(owners, texts, kindOf);
  }

  #classify(
    owners: ReadonlyMap<number, number>,
    texts: ReadonlyMap<number, readonly string[]>,
    kindOf: (resource: number) => number,
  ): void {
    const classes = new Map<string, number>();
    for (const [place, parts] of texts) {
      const own = [...owners].filter(([, owner]) => owner === place).map(([resource]) => resource);
      own.sort((a, b) => kindOf(a) - kindOf(b));
      const key = `${own.map(kindOf).join()}|${parts.join(" ")}`;
      const known = classes.get(key) ?? classes.size;
      classes.set(key, known);
      this.#classes.set(place, known);
      this.#resources.set(place, own);
    }
  }

  /** Returns a key that is equal for equivalent places, or `undefined` if symmetry breaking does not apply. */
  markOf(place: number, left: readonly number[]): string | undefined {
    const known = this.#classes.get(place);
    if (known === undefined) return undefined;
    return `${known}|${this.#resources.get(place)!.map((each) => left[each]).join()}`;
  }
}
