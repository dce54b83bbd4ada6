import { isLongDownload, isLongRunning, type Step } from "./step.ts";

/** The resources being removed from a host, and the programs that may have used them. */
export interface Released {
  /** The removed items that run no program: directories, mounts and networks. */
  readonly items: ReadonlySet<string>;
  /** The programs that were started earlier and remain on the host. */
  readonly users: ReadonlySet<string>;
}

/**
 * Returns extra dependencies, by step key, so that a resource is removed only after its former users have restarted
 * without it.
 *
 * A program's own files are removed after that program's start. The users of a removed item are unknown, so the item is
 * removed after all restarts, unless a restart depends on the removal.
 */
export function releaseLast(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
  { items, users }: Released,
): ReadonlyMap<string, readonly string[]> {
  const starts = steps.filter(({ gate, item }) => gate === "start" && users.has(item));
  if (starts.length === 0) return new Map();
  const byKey = new Map(steps.map((step) => [step.key, step]));
  const needed = withNeeds(starts, byKey, needsOf);
  return new Map(steps.flatMap((step) => {
    if (needed.has(step)) return [];
    const isTaken = items.has(step.item) && step.gate === "stop";
    const isOwnFile = users.has(step.item) && "remove" in step.do;
    const before = starts.filter(({ item }) => isTaken || isOwnFile && item === step.item);
    return before.length > 0 ? [[step.key, before.map(({ key }) => key)] as const] : [];
  }));
}

/** The instances on a host whose nodes were removed from the template, and the new instances that may replace them. */
export interface Replaced {
  /** The items being removed. */
  readonly going: ReadonlySet<string>;
  /** The removed items that run a program. */
  readonly programs: ReadonlySet<string>;
  /** The new items, which have never run. */
  readonly coming: ReadonlySet<string>;
}

/**
 * Returns extra dependencies, by step key, so that removed programs keep running until all long downloads (such as
 * container images) have finished, and stop before new programs start.
 *
 * It is unknown which new program replaces which old program, and they may use the same port or directory.
 */
export function replaceLast(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
  shared: ReadonlySet<string>,
  { going, programs, coming }: Replaced,
): ReadonlyMap<string, readonly string[]> {
  const stops = steps.filter(({ gate, item }) => gate === "stop" && programs.has(item));
  if (stops.length === 0) return new Map();
  const downloads = steps.filter((step) => isLongDownload(step) && !going.has(step.item));
  const byKey = new Map(steps.map((step) => [step.key, step]));
  const neededByDownloads = withNeeds(downloads, byKey, needsOf);
  const before = withNeeds([...downloads, ...stops], byKey, needsOf);
  return new Map(steps.flatMap((step) => {
    const isGoing = going.has(step.item) && !shared.has(step.key) && !neededByDownloads.has(step);
    const isComing = coming.has(step.item) && step.gate === "start" && !before.has(step);
    const first = isGoing ? downloads : isComing ? stops : [];
    return first.length > 0 ? [[step.key, first.map(({ key }) => key)] as const] : [];
  }));
}

/** The roles of a host's instances in the handovers from removed nodes. */
export interface Handovers {
  /** The removed programs that serve until their successors are ready, with their ports, directories and networks. */
  readonly serving: ReadonlySet<string>;
  readonly successors: ReadonlySet<string>;
  /** The removed programs that must be gone before the instances in `waiting` start. */
  readonly first: ReadonlySet<string>;
  readonly waiting: ReadonlySet<string>;
}

/** Returns extra dependencies, by step key, so that the steps that match `isLater` follow `first`, unless `first` depends on them. */
function runAfter(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
  first: readonly Step[],
  isLater: (step: Step) => boolean,
): ReadonlyMap<string, readonly string[]> {
  if (first.length === 0) return new Map();
  const needed = withNeeds(first, new Map(steps.map((step) => [step.key, step])), needsOf);
  const keys = first.map(({ key }) => key);
  const later = steps.filter((step) => isLater(step) && !needed.has(step));
  return new Map(later.map(({ key }) => [key, keys]));
}

/** Returns extra dependencies, by step key, so that no teardown script can undo the work of a setup script. */
export function tearDownFirst(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const teardowns = steps.filter((step) => isLongRunning(step) && step.gate === "stop");
  return runAfter(
    steps,
    needsOf,
    teardowns,
    (step) => isLongRunning(step) && step.gate === "start",
  );
}

/** Returns extra dependencies, by step key, so that serving programs are removed after their successors have started. */
export function handOverLast(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
  shared: ReadonlySet<string>,
  { serving, successors }: Pick<Handovers, "serving" | "successors">,
): ReadonlyMap<string, readonly string[]> {
  const starts = steps.filter(({ gate, item }) => gate === "start" && successors.has(item));
  return runAfter(steps, needsOf, starts, ({ item, key }) => serving.has(item) && !shared.has(key));
}

/**
 * Returns extra dependencies, by step key, so that a `sole` step follows the steps with which other items take over its resource.
 * Otherwise it would remove a resource that these items have found in place.
 */
export function takeOverFirst(
  steps: readonly Step[],
  needsOf: (step: Step) => readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const removed = new Set(steps.map(({ sole }) => sole));
  const takers = steps.filter(({ gate, owns }) => !gate && owns.some((each) => removed.has(each)));
  if (takers.length === 0) return new Map();
  const needed = withNeeds(takers, new Map(steps.map((step) => [step.key, step])), needsOf);
  return new Map(steps.flatMap((step) => {
    const { key, item, sole } = step;
    if (sole === undefined || needed.has(step)) return [];
    const first = takers.filter((each) => each.item !== item && each.owns.includes(sole));
    return first.length > 0 ? [[key, first.map((each) => each.key)] as const] : [];
  }));
}

/** Returns the given steps together with their transitive dependencies. */
function withNeeds(
  steps: readonly Step[],
  byKey: ReadonlyMap<string, Step>,
  needsOf: (step: Step) => readonly string[],
): ReadonlySet<Step> {
  const found = new Set(steps);
  for (const step of found) {
    for (const key of needsOf(step)) {
      const need = byKey.get(key);
      if (need) found.add(need);
    }
  }
  return found;
}
