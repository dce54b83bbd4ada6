import * as fc from "fast-check";
import { deepEqual, equal, ok } from "node:assert/strict";
import { BinCompletion } from "./bin_completion.ts";
import type { SearchProblem, SearchResult } from "./problem.ts";
import { search } from "./search.ts";

/** Decides by exhaustive search whether a problem has a solution. */
function bruteForce({ variables, capacities }: SearchProblem): boolean {
  const left = [...capacities];
  const taken = new Map<number, Set<number>>();
  const assign = (index: number): boolean => {
    if (index === variables.length) return true;
    const { options, group } = variables[index];
    const places = taken.get(group) ?? new Set();
    taken.set(group, places);
    for (const { place, takes } of options) {
      if (places.has(place) || takes.some(({ resource, amount }) => amount > left[resource])) {
        continue;
      }
      places.add(place);
      for (const { resource, amount } of takes) left[resource] -= amount;
      const isDone = assign(index + 1);
      places.delete(place);
      for (const { resource, amount } of takes) left[resource] += amount;
      if (isDone) return true;
    }
    return false;
  };
  return assign(0);
}

function isValid({ variables, capacities }: SearchProblem, result: SearchResult): boolean {
  if (!("choice" in result)) return false;
  const left = [...capacities];
  const seen = new Set<string>();
  for (const [index, at] of result.choice.entries()) {
    const { options, group } = variables[index];
    const { place, takes } = options[at];
    if (seen.has(`${group} ${place}`)) return false;
    seen.add(`${group} ${place}`);
    for (const { resource, amount } of takes) left[resource] -= amount;
  }
  return left.every((each) => each >= 0);
}

const problems: fc.Arbitrary<SearchProblem> = fc.record({
  places: fc.array(fc.nat(6), { minLength: 1, maxLength: 4 }),
  wants: fc.array(
    fc.record({
      amount: fc.nat(4),
      hidden: fc.nat(15),
      isSecond: fc.boolean(),
    }),
    { maxLength: 8 },
  ),
}).map(({ places, wants }) => {
  let group = 0;
  let last: SearchProblem["variables"][number]["options"] = [];
  const variables = wants.map(({ amount, hidden, isSecond }, index) => {
    if (isSecond && index > 0) return { options: last, group };
    group++;
    last = places.flatMap((_, place) =>
      hidden >> place & 1 ? [] : [{ place, takes: [{ resource: place, amount }] }]
    );
    return { options: last, group };
  });
  return { variables, capacities: places };
});

/** Generates tight problems with two resource kinds and many identical places. Each variable uses one or both kinds. */
const twoKinds: fc.Arbitrary<SearchProblem> = fc.record({
  places: fc.array(fc.record({ first: fc.nat(5), second: fc.nat(5) }), {
    minLength: 1,
    maxLength: 4,
  }),
  wants: fc.array(
    fc.record({ first: fc.nat(3), second: fc.nat(3), both: fc.boolean(), isAgain: fc.boolean() }),
    { maxLength: 7 },
  ),
}).map(({ places, wants }) => {
  const variables = wants.map(({ first, second, both, isAgain }, index) => ({
    group: isAgain ? Math.max(0, index - 1) : index,
    options: places.map((_, place) => ({
      place,
      takes: [
        { resource: 2 * place, amount: first },
        ...(both ? [{ resource: 2 * place + 1, amount: second }] : []),
      ],
    })),
  }));
  return {
    variables,
    capacities: places.flatMap(({ first, second }) => [first, second]),
    kinds: places.flatMap(() => [0, 1]),
  };
});

Deno.test("search() agrees with brute force on problems with two resource kinds", async () => {
  await fc.assert(
    fc.property(twoKinds, (problem) => {
      const result = search(problem);
      if (bruteForce(problem)) ok(isValid(problem, result), JSON.stringify(result));
      else deepEqual(result, { failed: "unsatisfiable" });
    }),
    { numRuns: 2_000 },
  );
});

Deno.test("search() agrees with brute force", async () => {
  await fc.assert(
    fc.property(problems, (problem) => {
      const result = search(problem);
      if (bruteForce(problem)) ok(isValid(problem, result), JSON.stringify(result));
      else deepEqual(result, { failed: "unsatisfiable" });
    }),
    { numRuns: 2_000 },
  );
});

Deno.test("search() chooses the first options if they have enough capacity", () => {
  const options = [0, 1].map((place) => ({ place, takes: [{ resource: place, amount: 1 }] }));
  const variables = [0, 1, 2].map((group) => ({ options, group }));
  deepEqual(search({ variables, capacities: [2, 2] }), { choice: [0, 0, 1] });
});

Deno.test('search() returns "budget" if it runs out of work before deciding', () => {
  // An infeasible problem with many similar places, which the bound on total capacity does not detect.
  const rooms = Array.from({ length: 12 }, (_, index) => 2 + index % 2);
  const options = rooms.map((_, place) => ({
    place,
    takes: [{ resource: place, amount: 1.6 + place * 0.001 }],
  }));
  const variables = Array.from({ length: 13 }, (_, group) => ({ options, group }));
  const result = search({ variables, capacities: rooms }, 50);
  equal("failed" in result && result.failed, "budget");
});

Deno.test("bin completion returns only valid solutions", async () => {
  for (const each of [problems, twoKinds]) {
    await fc.assert(
      fc.property(each, (problem) => {
        const result = new BinCompletion(problem, 10_000).run();
        if ("choice" in result) ok(isValid(problem, result), JSON.stringify(result));
      }),
      { numRuns: 1_000 },
    );
  }
});

/** Generates problems whose variables exactly fill all places in both resource kinds. */
const full: fc.Arbitrary<SearchProblem> = fc.record({
  places: fc.integer({ min: 2, max: 6 }),
  things: fc.array(
    fc.record({
      first: fc.integer({ min: 1, max: 20 }),
      second: fc.integer({ min: 1, max: 20 }),
      home: fc.nat(5),
    }),
    { minLength: 2, maxLength: 40 },
  ),
}).map(({ places, things }) => {
  const capacities = Array<number>(2 * places).fill(0);
  for (const { first, second, home } of things) {
    capacities[2 * (home % places)] += first;
    capacities[2 * (home % places) + 1] += second;
  }
  const variables = things.map(({ first, second }, group) => ({
    group,
    options: Array.from({ length: places }, (_, place) => ({
      place,
      takes: [
        { resource: 2 * place, amount: first },
        { resource: 2 * place + 1, amount: second },
      ],
    })),
  }));
  return { variables, capacities, kinds: capacities.map((_, index) => index % 2) };
});

Deno.test("search() deterministically solves exact packings with two resource kinds", async () => {
  await fc.assert(
    fc.property(full, (problem) => {
      const result = search(problem);
      ok(isValid(problem, result), JSON.stringify(result));
      deepEqual(search(problem), result);
    }),
    { numRuns: 60 },
  );
});
