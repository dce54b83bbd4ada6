/**
 * Spelling suggestion: returns the candidate closest to `word`, or `undefined` if no candidate is close.
 *
 * A candidate is close if its case-insensitive edit distance (optimal string alignment) is at most a third of the
 * word's length, and at least one edit is allowed for words of two or more letters. Ties are broken by matching case,
 * then alphabetically.
 *
 * If no candidate is close, returns the shortest candidate that starts with the word: `working_directory` for
 * `working_dir`.
 */
export function nearest(word: string, candidates: Iterable<string>): string | undefined {
  const limit = word.length > 1 ? Math.max(1, Math.floor(word.length / 3)) : 0;
  const lower = word.toLowerCase();
  const letters = new LetterCounts(lower);
  let best: string | undefined;
  let bestDistance = limit;
  let longer: string | undefined;
  for (const candidate of candidates) {
    if (best === undefined && isPrefix(lower, candidate) && isShorter(candidate, longer)) {
      longer = candidate;
    }
    if (Math.abs(candidate.length - word.length) > bestDistance) continue;
    const other = candidate.toLowerCase();
    // Fast path: letter counts rule out most candidates without computing the edit distance.
    if (letters.leastDistance(other) > bestDistance) continue;
    const distance = editDistance(lower, other, bestDistance);
    if (distance > bestDistance) continue;
    if (distance < bestDistance || best === undefined || isNearer(word, candidate, best)) {
      best = candidate;
    }
    bestDistance = distance;
  }
  return best ?? longer;
}

/** The minimum length of a word that is completed as a prefix. */
const prefixLengthMin = 3;

function isPrefix(lower: string, candidate: string): boolean {
  return lower.length >= prefixLengthMin && candidate.length > lower.length &&
    candidate.slice(0, lower.length).toLowerCase() === lower;
}

function isShorter(one: string, other: string | undefined): boolean {
  return other === undefined || one.length < other.length ||
    one.length === other.length && one < other;
}

/** Breaks a tie between two candidates by case-sensitive edit distance, then alphabetically. */
function isNearer(word: string, candidate: string, other: string): boolean {
  const [one, two] = [candidate, other].map((each) => editDistance(word, each, Infinity));
  return one < two || one === two && candidate < other;
}

/** Returns `Did you mean "x"?` for the closest candidate, or `undefined` if no candidate is close. */
export function didYouMean(word: string, candidates: Iterable<string>): string | undefined {
  const near = nearest(word, candidates);
  return near === undefined ? undefined : `Did you mean "${near}"?`;
}

/** A histogram of a word's letters. Characters with the same low seven bits share a bucket. */
class LetterCounts {
  readonly #counts = new Int32Array(128);
  readonly #length: number;

  constructor(word: string) {
    this.#length = word.length;
    for (let at = 0; at < word.length; at++) this.#counts[word.charCodeAt(at) & 127]++;
  }

  /** Returns a lower bound of the edit distance: one edit fixes at most one extra letter and one missing letter. */
  leastDistance(other: string): number {
    const counts = this.#counts;
    let shared = 0;
    for (let at = 0; at < other.length; at++) {
      if (counts[other.charCodeAt(at) & 127]-- > 0) shared++;
    }
    for (let at = 0; at < other.length; at++) counts[other.charCodeAt(at) & 127]++;
    return Math.max(this.#length, other.length) - shared;
  }
}

/** Returns the edit distance of two texts. Stops early and returns `limit + 1` once the distance exceeds `limit`. */
function editDistance(a: string, b: string, limit: number): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    let least = i;
    for (let j = 1; j <= b.length; j++) {
      const replaced = last[j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1);
      let cost = Math.min(replaced, last[j] + 1, row[j - 1] + 1);
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (swapped) cost = Math.min(cost, beforeLast[j - 2] + 1);
      row.push(cost);
      if (cost < least) least = cost;
    }
    if (least > limit) return limit + 1;
    [beforeLast, last] = [last, row];
  }
  return last[b.length];
}
