import { Collisions } from "../resolve/collisions.ts";
import { importGroups } from "../resolve/import_groups.ts";
import type { Model, ResolvedImport, ToscaFile } from "../resolve/model.ts";
import { cacheOf } from "../resolve/resolved_cache.ts";
import type { CheckedGroup, ToscaFileCache } from "../resolve/tosca_file_cache.ts";
import { checkTypes } from "./check_types.ts";

/**
 * Resolves and checks all types and functions in the files. Returns a map from each file to the instance to use from
 * here on, which is the cached instance if neither the file nor its imports changed.
 *
 * Files are processed in dependency order, and files that import each other form one group. A group's types and
 * problems therefore depend only on its files and the groups it imports, so cached and fresh results are identical.
 */
export function checkFiles(
  model: Model,
  toscaFiles: readonly ToscaFile[],
  cache: ToscaFileCache | undefined,
): ReadonlyMap<ToscaFile, ToscaFile> {
  const collisions = new Collisions(model.report, toscaFiles);
  const current = new Map<ToscaFile, ToscaFile>();
  for (const group of importGroups(toscaFiles)) {
    const known = findCachedGroup(group, current, cache);
    if (known) group.forEach((toscaFile, index) => current.set(toscaFile, known.toscaFiles[index]));
    else for (const toscaFile of group) redirectImports(toscaFile, current);
    collisions.add(group.map((each) => current.get(each)!));
    const checked = known ?? checkGroup(model, collisions, group);
    if (!known) cache?.store(checked);
    model.names.markUsed(checked.used);
    model.report.include(
      checked.findings,
      (file) => checked.toscaFiles.some((toscaFile) => toscaFile.file === file),
    );
  }
  return current;
}

function checkGroup(
  model: Model,
  collisions: Collisions,
  toscaFiles: readonly ToscaFile[],
): CheckedGroup {
  const findings = model.report.collect(() => {
    for (const toscaFile of toscaFiles) collisions.check(toscaFile);
    for (const toscaFile of toscaFiles) checkTypes(model, toscaFile);
    model.runDeferred();
  });
  for (const toscaFile of toscaFiles) {
    const { types } = cacheOf(toscaFile);
    for (const type of types.values()) if (type !== "resolving") type.seal();
  }
  const used = toscaFiles.flatMap(({ imports }) =>
    imports.filter((each) => model.names.isUsed(each))
  );
  return { toscaFiles, findings, used };
}

/** Redirects a file's imports to the cached instances of the imported files. */
function redirectImports(toscaFile: ToscaFile, current: Map<ToscaFile, ToscaFile>): void {
  current.set(toscaFile, toscaFile);
  toscaFile.imports.forEach((each, index) => {
    const target = current.get(each.toscaFile);
    if (target && target !== each.toscaFile) {
      toscaFile.imports[index] = { ...each, toscaFile: target };
    }
  });
}

/** Returns the cached result for a group of files, if the files and their imports are unchanged. */
function findCachedGroup(
  group: readonly ToscaFile[],
  current: ReadonlyMap<ToscaFile, ToscaFile>,
  cache: ToscaFileCache | undefined,
): CheckedGroup | undefined {
  const known = cache?.groupOf(group[0].file);
  if (known?.toscaFiles.length !== group.length) return undefined;
  const isSame = group.every((toscaFile, index) => {
    const before = known.toscaFiles[index];
    return toscaFile.definition === before.definition && toscaFile.path === before.path &&
      toscaFile.profile === before.profile && toscaFile.isContained === before.isContained &&
      toscaFile.artifactPrefix === before.artifactPrefix &&
      isSameList(toscaFile.failed, before.failed, Object.is) &&
      isSameList(toscaFile.imports, before.imports, (now, then) => isSameImport(now, then));
  });
  return isSame ? known : undefined;

  function isSameImport(now: ResolvedImport, then: ResolvedImport): boolean {
    const target = current.get(now.toscaFile) ?? known!.toscaFiles[group.indexOf(now.toscaFile)];
    return now.definition === then.definition && target === then.toscaFile;
  }
}

function isSameList<T>(
  one: readonly T[],
  two: readonly T[],
  isSame: (a: T, b: T) => boolean,
): boolean {
  return one.length === two.length && one.every((each, index) => isSame(each, two[index]));
}
