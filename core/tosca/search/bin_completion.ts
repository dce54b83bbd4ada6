import type { SearchProblem, SearchResult } from "./problem.ts";

/** Bin completion is skipped if the product of a place's two capacities exceeds this limit. */
const cellsMax = 200_000;

/** The number of ways to fill a place that are tried before backtracking to the previous place. */
const waysMax = 24;

/** A place with its capacities for up to two resource kinds. */
interface Bin {
  readonly place: number;
  readonly capacity: readonly [number, number];
}

/** The amounts that a variable would allocate from a place. */
interface Piece {
  readonly index: number;
  readonly at: number;
  readonly size: readonly [number, number];
}

/**
 * Bin completion: fills one place at a time, using subset sums to choose variables that leave little waste. This finds
 * tight packings that variable-by-variable backtracking rarely reaches, but cannot prove that no solution exists.
 *
 * Supports only integer amounts, at most two resource kinds, and resources that are not shared between places.
 */
export class BinCompletion {
  readonly #problem: SearchProblem;
  readonly #bins: readonly Bin[] | undefined;
  readonly #needs: (readonly [number, number])[] = [];
  readonly #choice: number[];
  #work = 0;

  constructor(problem: SearchProblem, readonly workMax: number) {
    this.#problem = problem;
    this.#choice = problem.variables.map(() => -1);
    this.#bins = this.#findBins();
  }

  run(): SearchResult {
    const rooms = this.#bins;
    if (!rooms) return { failed: "budget" };
    const spare: [number, number] = [0, 0];
    for (const { capacity } of rooms) {
      spare[0] += capacity[0];
      spare[1] += capacity[1];
    }
    for (const [first, second] of this.#needs) {
      spare[0] -= first;
      spare[1] -= second;
    }
    return this.#fill(rooms, 0, spare) ? { choice: this.#choice } : { failed: "budget" };
  }

  /** Returns the places, smallest first, or `undefined` if bin completion does not support the problem. */
  #findBins(): Bin[] | undefined {
    const { variables, capacities, kinds } = this.#problem;
    const resources = new Map<number, [number, number]>();
    const owners = new Map<number, number>();
    for (const { options } of variables) {
      let need: readonly [number, number] | undefined;
      for (const { place, takes } of options) {
        const known = resources.get(place) ?? [-1, -1];
        resources.set(place, known);
        const size: [number, number] = [0, 0];
        for (const { resource, amount } of takes) {
          const kind = kinds?.[resource] ?? 0;
          const isOwn = (owners.get(resource) ?? place) === place;
          if (kind > 1 || !isOwn || !Number.isSafeInteger(amount) || amount < 0) return undefined;
          owners.set(resource, place);
          known[kind] = resource;
          size[kind] += amount;
        }
        if (need && (need[0] !== size[0] || need[1] !== size[1])) return undefined;
        need = size;
      }
      this.#needs.push(need ?? [0, 0]);
    }
    const rooms = [...resources].map(([place, of]): Bin => ({
      place,
      capacity: [of[0] < 0 ? 0 : capacities[of[0]], of[1] < 0 ? 0 : capacities[of[1]]],
    }));
    const isSmall = ({ capacity: [first, second] }: Bin) =>
      Number.isSafeInteger(first) && Number.isSafeInteger(second) && first >= 0 && second >= 0 &&
      (first + 1) * (second + 1) <= cellsMax;
    if (!rooms.every(isSmall)) return undefined;
    const sizeOf = ({ capacity }: Bin) => capacity[0] + capacity[1];
    return rooms.sort((a, b) => sizeOf(a) - sizeOf(b) || a.place - b.place);
  }

  #fill(rooms: readonly Bin[], from: number, spare: readonly [number, number]): boolean {
    if (!this.#choice.includes(-1)) return true;
    if (from === rooms.length || this.#work > this.workMax) return false;
    const { capacity, place } = rooms[from];
    const pieces = this.#piecesFor(place);
    const sums = new SubsetSums(pieces.map(({ size }) => size), capacity);
    this.#work += sums.work;
    let ways = 0;
    for (const goal of sums.goals(spare)) {
      const left: [number, number] = [
        spare[0] - (capacity[0] - goal[0]),
        spare[1] - (capacity[1] - goal[1]),
      ];
      const isDone = this.#take(pieces, sums, 0, goal, () => {
        ways++;
        return this.#fill(rooms, from + 1, left);
      }, () => ways >= waysMax || this.#work > this.workMax);
      if (isDone) return true;
      if (ways >= waysMax || this.#work > this.workMax) return false;
    }
    return false;
  }

  /** Returns the amounts that each unassigned variable would allocate from a place, largest first. */
  #piecesFor(place: number): Piece[] {
    const pieces: Piece[] = [];
    for (const [index, { options }] of this.#problem.variables.entries()) {
      if (this.#choice[index] >= 0) continue;
      const at = options.findIndex((each) => each.place === place);
      if (at >= 0) pieces.push({ index, at, size: this.#needs[index] });
    }
    const sizeOf = ({ size }: Piece) => size[0] + size[1];
    return pieces.sort((a, b) => sizeOf(b) - sizeOf(a) || a.index - b.index);
  }

  /** Tries each subset of pieces that sums to exactly `goal`, until `goOn` succeeds. */
  #take(
    pieces: readonly Piece[],
    sums: SubsetSums,
    from: number,
    goal: readonly [number, number],
    goOn: () => boolean,
    isSpent: () => boolean,
  ): boolean {
    this.#work++;
    if (from === pieces.length) return goOn();
    const { index, at, size } = pieces[from];
    const rest: [number, number] = [goal[0] - size[0], goal[1] - size[1]];
    if (sums.has(from + 1, rest) && !this.#isTaken(index, pieces[from])) {
      this.#choice[index] = at;
      if (this.#take(pieces, sums, from + 1, rest, goOn, isSpent)) return true;
      this.#choice[index] = -1;
      if (isSpent()) return false;
    }
    return sums.has(from + 1, goal) &&
      this.#take(pieces, sums, from + 1, goal, goOn, isSpent);
  }

  /** Whether another variable of the same group already occupies the piece's place. */
  #isTaken(index: number, { at }: Piece): boolean {
    const { variables } = this.#problem;
    const { group, options } = variables[index];
    const { place } = options[at];
    for (const beside of [-1, 1]) {
      for (let other = index + beside; variables[other]?.group === group; other += beside) {
        const chosen = this.#choice[other];
        if (chosen >= 0 && variables[other].options[chosen].place === place) return true;
      }
    }
    return false;
  }
}

/** Bitsets of the two-dimensional subset sums of each suffix of a list of pieces. */
class SubsetSums {
  work = 0;
  readonly #width: number;
  readonly #bits: Uint32Array[] = [];

  constructor(
    sizes: readonly (readonly [number, number])[],
    readonly capacity: readonly [number, number],
  ) {
    this.#width = (capacity[1] >> 5) + 1;
    const length = this.#width * (capacity[0] + 1);
    let bits: Uint32Array = new Uint32Array(length);
    bits[0] = 1;
    this.#bits[sizes.length] = bits;
    for (let at = sizes.length - 1; at >= 0; at--) {
      bits = this.#with(bits, sizes[at]);
      this.#bits[at] = bits;
      this.work += length / 16;
    }
  }

  /** Whether some subset of the pieces starting at index `from` has exactly the given sum. */
  has(from: number, [first, second]: readonly [number, number]): boolean {
    if (first < 0 || second < 0) return false;
    return (this.#bits[from][first * this.#width + (second >> 5)] >>> (second & 31) & 1) === 1;
  }

  /** Yields the reachable sums whose waste is within `spare`, least waste first. */
  *goals(spare: readonly [number, number]): Iterable<readonly [number, number]> {
    const [first, second] = this.capacity;
    const most = Math.min(spare[0], first) + Math.min(spare[1], second);
    for (let over = 0; over <= most; over++) {
      for (
        let a = Math.max(0, over - Math.min(spare[1], second));
        a <= Math.min(over, spare[0], first);
        a++
      ) {
        const goal: readonly [number, number] = [first - a, second - (over - a)];
        if (this.has(0, goal)) yield goal;
      }
    }
  }

  /** Extends a subset-sum bitset with one more piece. */
  #with(bits: Uint32Array, [first, second]: readonly [number, number]): Uint32Array {
    const result = bits.slice();
    const width = this.#width;
    const [whole, part] = [second >> 5, second & 31];
    for (let row = first; row <= this.capacity[0]; row++) {
      const [to, from] = [row * width, (row - first) * width];
      for (let word = width - 1; word >= whole; word--) {
        let moved = bits[from + word - whole] << part;
        if (part > 0 && word > whole) moved |= bits[from + word - whole - 1] >>> (32 - part);
        result[to + word] |= moved;
      }
    }
    return result;
  }
}
