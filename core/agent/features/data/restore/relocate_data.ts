import {
  message,
  parentOf,
  type Problem,
  problem,
  theTemplate,
  toProblem,
} from "../../../../base/mod.ts";
import {
  contentKind,
  type Instance,
  isSharedVolume,
  mountedType,
  type Step,
} from "../../../../plan/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import type { DataContext } from "../directories/data_context.ts";
import type { DirectoryTracker } from "../directories/directory_tracker.ts";
import { Restore, usersOfData } from "./restore_data.ts";

/**
 * Renames directories whose path has changed in the template. Their instances are stopped first, and the pass starts
 * them afterwards. Returns problems by instance id. An instance with a problem must not start.
 */
export async function relocateData(
  context: DataContext,
  snapshot: ServiceSnapshot,
  tracker: DirectoryTracker,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Problem>> {
  const { files } = context;
  const problems = new Map<string, Problem>();
  for (const instance of snapshot.instances) {
    if (instance.host !== context.host || instance.want !== "running" || signal.aborted) continue;
    const reportProblem = (why: Problem) => {
      const users = usersOfData(snapshot.clout, snapshot.instances, instance);
      for (const each of [instance, ...users]) problems.set(each.id, why);
    };
    if (isMountPoint(snapshot, instance)) {
      const content = snapshot.clout.vertexes.get(instance.vertex)?.properties.get("content");
      const left = contentKind(content) === "scratch"
        ? undefined
        : await tracker.leftAt(instance.id);
      if (left !== undefined) reportProblem(notMounted(context, instance, left));
      continue;
    }
    if (isOnShare(snapshot, instance)) continue;
    const from = tracker.records.of(instance.id)?.path;
    const to = snapshot.attributes.get(instance.id)?.path;
    if (from === undefined || typeof to !== "string" || from === to) continue;
    if (await files.stat(from) === undefined) continue;
    try {
      await tracker.rename(instance.id, to, async () => {
        if (await files.stat(to) !== undefined && (await files.list(to)).length > 0) {
          throw new Error("The new directory already contains files");
        }
        const copy = { copy: "renamed", path: to, aside: from };
        const source = { source: "renamed", path: from, to } as const;
        await new Restore(context, snapshot, instance, copy).run(source, signal);
      });
    } catch (error) {
      const found = toProblem(error, `rename "${from}"`);
      const isCrossDevice = error instanceof FileError && error.code === "EXDEV";
      reportProblem(problem("AGENT_DATA_MISSING", {
        what: `The data of ${instance.id} is not at its new path`,
        where: { host: context.options.hostName, subject: instance.id },
        why: `It cannot be renamed from "${from}" to "${to}": ${
          isCrossDevice ? "they are on different file systems" : found.why ?? found.what
        }`,
        fix: message(
          `Copy it by hand, then remove "${from}"; or use the old path in `,
          theTemplate,
          " again",
        ),
      }));
    }
  }
  return problems;
}

/** Refuses to mount a source while the service has files in its old directory: it would run without these files. */
function notMounted({ options }: DataContext, { id }: Instance, left: string): Problem {
  return problem("AGENT_DATA_MISSING", {
    what: `Cannot mount the source of ${id}: the service still has files in its old directory`,
    where: { host: options.hostName, subject: id },
    why: `The service wrote files to "${left}" before the node had a "source"`,
    fix: `Copy the files that the service needs to the source, then move "${left}" away`,
  });
}

/** Returns the steps that show pending renames in a printed plan. */
export async function plannedRenames(
  { files, host, own }: DataContext,
  snapshot: ServiceSnapshot,
): Promise<Step[]> {
  const { ref, instances, attributes } = snapshot;
  const { marks = [] } = await own.marks(ref).read() ?? {};
  const steps: Step[] = [];
  for (const { directory: { id }, path: from } of marks) {
    const isHere = instances.some((each) =>
      each.id === id && each.host === host && each.want === "running" &&
      !isMountPoint(snapshot, each) && !isOnShare(snapshot, each)
    );
    const to = attributes.get(id)?.path;
    if (!isHere || typeof to !== "string" || from === to || !await files.stat(from)) continue;
    const parent = parentOf(to) || "/";
    const needs = await files.stat(parent) ? [] : [`make directory ${parent} for ${id}`];
    for (const key of needs) {
      const why = `make the directory "${parent}"`;
      const exec = { argv: ["mkdir", "-p", "--", parent] };
      steps.push({ key, item: id, why, needs: [], owns: [], timeoutMs: 60_000, do: { exec } });
    }
    steps.push({
      key: `rename directory ${from}`,
      item: id,
      why: `rename the directory "${from}" with its contents, while its instances are stopped`,
      needs,
      owns: [],
      timeoutMs: 60_000,
      do: { exec: { argv: ["mv", "-T", "--", from, to] } },
    });
  }
  return steps;
}

/** Whether the node mounts a file system. A new path then needs only a new mount, and no rename. */
function isMountPoint({ clout }: ServiceSnapshot, { vertex }: Instance): boolean {
  const node = clout.vertexes.get(vertex);
  return node !== undefined && mountedType(node) !== undefined;
}

/** The user copies the files to a shared volume. The local directory stays as it is. */
function isOnShare({ clout }: ServiceSnapshot, { vertex }: Pick<Instance, "vertex">): boolean {
  const node = clout.vertexes.get(vertex);
  return node !== undefined && isSharedVolume(node);
}
