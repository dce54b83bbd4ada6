/** Finds import cycles between files. Type-only and dynamic imports count too. */

/** Maps each file to the files that it imports. */
export type ImportGraph = ReadonlyMap<string, readonly string[]>;

/** Returns short cycles that together cover every file that is part of a cycle. Each cycle starts and ends with the same file. */
export function findCycles(imports: ImportGraph): string[][] {
  const cycles: string[][] = [];
  for (const file of imports.keys()) {
    if (cycles.some((cycle) => cycle.includes(file))) continue;
    const cycle = shortestCycle(imports, file);
    if (cycle !== undefined) cycles.push(cycle);
  }
  return cycles;
}

/** Breadth-first search. Iterating over a `Map` also visits the entries that the loop adds. */
function shortestCycle(imports: ImportGraph, start: string): string[] | undefined {
  const paths = new Map([[start, [start]]]);
  for (const [file, path] of paths) {
    for (const target of imports.get(file) ?? []) {
      if (target === start) return [...path, start];
      if (!paths.has(target)) paths.set(target, [...path, target]);
    }
  }
  return undefined;
}
