import * as fc from "fast-check";
import { deepEqual, equal, ok } from "node:assert/strict";
import {
  inOrderOfNeed,
  type MappingDestination,
  type MappingShare,
  shareTargets,
} from "./share_targets.ts";

/** The minimum, requested and maximum number of targets of a mapping's destination. */
type Numbers = readonly [needed: number, asked: number, max: number];

function endOf([needed, asked, max]: Numbers): MappingDestination {
  return { needed, asked, max, given: 0 };
}

function share(limit: number, ...ends: readonly MappingDestination[]): MappingShare {
  return { limit, ends, count: 0, wanted: 0 };
}

/** Distributes `available` targets and returns the number that each mapping receives. */
function shared(available: number, ...shares: readonly MappingShare[]): number[] {
  shareTargets(shares, available);
  return shares.map(({ count }) => count);
}

const optional: Numbers = [0, 0, 1];
const mandatory: Numbers = [1, 1, 1];
const any: Numbers = [0, 0, Infinity];

Deno.test("shareTargets() gives each mapping one target, in order", () => {
  deepEqual(shared(2, share(1, endOf(any)), share(1, endOf(any)), share(1, endOf(any))), [1, 1, 0]);
});

Deno.test("shareTargets() serves mandatory requirements before optional requirements, regardless of order", () => {
  deepEqual(shared(1, share(1, endOf(optional)), share(1, endOf(mandatory))), [0, 1]);
  deepEqual(shared(2, share(1, endOf(optional)), share(1, endOf(mandatory))), [1, 1]);
});

Deno.test("shareTargets() serves explicitly assigned requirements before unassigned requirements", () => {
  deepEqual(shared(1, share(1, endOf(any)), share(1, endOf([0, 1, Infinity]))), [0, 1]);
  deepEqual(shared(1, share(1, endOf([0, 1, 1])), share(1, endOf(mandatory))), [0, 1]);
});

Deno.test("shareTargets() gives an unbounded mapping all remaining targets, up to the destination's maximum", () => {
  const first = endOf(any);
  deepEqual(shared(5, share(1, first), share(1, endOf(any)), share(Infinity, first)), [1, 1, 3]);
  deepEqual(shared(3, share(Infinity, endOf(optional))), [1]);
});

Deno.test("shareTargets() passes targets that one mapping cannot accept to the next mapping", () => {
  deepEqual(shared(2, share(2, endOf(optional)), share(1, endOf(any))), [1, 1]);
  deepEqual(shared(1, share(1, endOf([0, 0, 0])), share(1, endOf(any))), [0, 1]);
});

Deno.test("inOrderOfNeed() keeps the order if every mapping has a target, and otherwise puts mandatory mappings first", () => {
  const [spare, core] = [share(1, endOf(optional)), share(1, endOf(mandatory))];
  const rest = share(Infinity, endOf(any));
  shareTargets([spare, core, rest], 2);
  deepEqual(inOrderOfNeed([spare, core], 2), [spare, core]);
  deepEqual(inOrderOfNeed([spare, core], 1), [core, spare]);
  deepEqual(inOrderOfNeed([rest, spare, core], 5), [core, spare, rest]);
});

const ends: fc.Arbitrary<readonly Numbers[]> = fc.array(
  fc.tuple(fc.nat(2), fc.nat(2), fc.nat(2)).map(([needed, asked, more]): Numbers => [
    needed,
    needed + asked,
    needed + asked + more,
  ]),
  { minLength: 1, maxLength: 3 },
);
const mappings = fc.array(
  fc.record({ limit: fc.constantFrom(1, 1, 2, 3, Infinity), end: fc.nat(2) }),
  { minLength: 1, maxLength: 4 },
);

Deno.test("shareTargets() finds a distribution that is as good as the best one found by brute force", async () => {
  await fc.assert(
    fc.property(ends, mappings, fc.nat(6), (numbers, drawn, available) => {
      const all = numbers.map(endOf);
      const shares = drawn.map(({ limit, end }) => share(limit, all[end % all.length]));
      shareTargets(shares, available);
      const counts = shares.map(({ count }) => count);
      ok(shares.every(({ count, limit }) => count <= limit));
      const best = ways(drawn.map(({ limit }) => limit), available).map((way) =>
        worth(way, drawn.map(({ end }) => end % numbers.length), numbers)
      ).reduce((one, other) => isBetter(other, one) ? other : one);
      deepEqual(worth(counts, drawn.map(({ end }) => end % numbers.length), numbers), best);
      for (const end of all) ok(end.given <= end.max);
      equal(counts.reduce((sum, each) => sum + each, 0) <= available, true);
    }),
    { numRuns: 400 },
  );
});

/** Enumerates every distribution of `available` targets over mappings with the given limits. */
function ways([limit, ...rest]: readonly number[], available: number): number[][] {
  if (limit === undefined) return [[]];
  return Array.from({ length: Math.min(limit, available) + 1 }, (_, count) => count).flatMap(
    (count) => ways(rest, available - count).map((way) => [count, ...way]),
  );
}

/**
 * Scores a distribution by how much of the minimum, requested and maximum counts it satisfies, in that order of
 * priority.
 */
function worth(
  way: readonly number[],
  endsOfWay: readonly number[],
  numbers: readonly Numbers[],
): readonly number[] {
  const given = numbers.map((_, end) =>
    way.reduce((sum, count, index) => sum + (endsOfWay[index] === end ? count : 0), 0)
  );
  return [0, 1, 2].map((kind) =>
    numbers.reduce((sum, each, end) => sum + Math.min(each[kind], given[end]), 0)
  );
}

function isBetter(one: readonly number[], other: readonly number[]): boolean {
  const at = one.findIndex((each, index) => each !== other[index]);
  return at >= 0 && one[at] > other[at];
}
