/**
 * Changes to data directories before a reconcile pass starts instances: `restoreData` puts restored or moved data in
 * place, and `relocateData` follows a changed path.
 */
import {
  fail,
  formatServiceRef,
  type Message,
  message,
  parentOf,
  type Problem,
  problem,
  ProblemError,
  type ProblemParts,
  shellQuote,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import {
  type HostPlan,
  type Instance,
  isProgram,
  isSharedVolume,
  mayHoldData,
  type Step,
} from "../../../../plan/mod.ts";
import { type Files, ifMissing } from "../../../../ports/mod.ts";
import type { AsideSpec } from "../../../../store/mod.ts";
import { executePlan } from "../../../engine/execute/execute_plan.ts";
import type { EventValues } from "../../../runtime/context/events.ts";
import { copyOfKey, isEmptyKey, restoreKey } from "../../../services/data/restore_keys.ts";
import type { BuiltItem, ServiceSnapshot } from "../../../services/items/built_item.ts";
import { instanceKey, wire } from "../../../services/state/wiring.ts";
import { checkProgramFolder } from "../../../services/users/program_folders.ts";
import { copyOf, pathOf } from "../directories/copy_of.ts";
import type { DataContext } from "../directories/data_context.ts";
import type { DirectoryTracker } from "../directories/directory_tracker.ts";
import { LocalDirectories } from "../directories/local_directories.ts";
import { movedKey, moveOf } from "../directories/moved_data.ts";

/**
 * Performs the restores that the graph requests on this host. The directory's instances are stopped, its current
 * data is set aside, and the requested copy is renamed into place. The pass starts the instances afterwards.
 *
 * A restore is complete when the directory's record names the copy, and the next pass resumes an interrupted restore. Returns
 * problems by instance id. A failed restore leaves the current data in place.
 */
export async function restoreData(
  context: DataContext,
  snapshot: ServiceSnapshot,
  tracker: DirectoryTracker,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Problem>> {
  const problems = new Map<string, Problem>();
  const wanted = snapshot.instances.filter(({ host, want, rests, restores }) =>
    host === context.host && restores !== undefined &&
    (want !== "absent" || (rests && !isEmptyKey(restores)))
  );
  if (wanted.length === 0) return problems;
  const copies = await context.setAsideStore.list();
  for (const instance of wanted) {
    const restores = instance.restores!;
    if (signal.aborted || tracker.records.hasRestored(instance.id, restores)) continue;
    const move = moveOf(restores);
    if (move !== undefined) {
      try {
        await adoptMovedCopy(context, snapshot, instance, move, tracker);
      } catch (error) {
        const found = adoptionProblem(context, instance, toProblem(error, "take over a copy"));
        const users = usersOfData(snapshot.clout, snapshot.instances, instance);
        for (const each of [instance, ...users]) problems.set(each.id, found);
      }
      continue;
    }
    const copy = copies.find((each) => restoreKey(each) === restores && !each.purging);
    try {
      if (copy === undefined && !isEmptyKey(restores)) {
        await settleMissingCopy(context, snapshot, instance, tracker);
        continue;
      }
      const path = await new Restore(context, snapshot, instance, copy).run(sourceOf(copy), signal);
      await tracker.accept(instance, path, restores);
    } catch (error) {
      problems.set(instance.id, toProblem(error, `restore the data of ${instance.id}`));
    }
  }
  return problems;
}

/** Records a restore whose copy is already in place. Fails if the copy was deleted instead. */
async function settleMissingCopy(
  context: DataContext,
  snapshot: ServiceSnapshot,
  instance: Instance,
  tracker: DirectoryTracker,
): Promise<void> {
  const { id, restores, vertex, want } = instance;
  const node = snapshot.clout.vertexes.get(vertex);
  const path = tracker.records.of(id)?.path ?? pathOf(snapshot, id, context.options.paths.data);
  // Other directories have no record, so a missing copy is the only sign of a completed restore.
  const hasRecord = want !== "absent" && node !== undefined && mayHoldData(node) &&
    await new LocalDirectories(context).isPersistent(path);
  if (!hasRecord) return;
  if (await tracker.isReplaced(id, path)) return await tracker.accept(instance, path, restores!);
  const service = formatServiceRef(snapshot.ref);
  fail("AGENT_DATA_RESTORE", {
    what: `Cannot restore the data of ${id}`,
    where: { host: context.options.hostName, subject: id },
    why: `The copy ${copyOfKey(restores!)} no longer exists`,
    fix: message(
      "Choose another copy: ",
      suggest(`data list ${service} -o wide`),
      "; or continue with the current data: ",
      suggest(`service restart ${service} ${id}`),
    ),
  });
}

/** Adopts the copy that a move has made as the data of a directory. */
async function adoptMovedCopy(
  context: DataContext,
  snapshot: ServiceSnapshot,
  instance: Instance,
  move: string,
  tracker: DirectoryTracker,
): Promise<void> {
  const { id } = instance;
  const copy = copyOf(context, snapshot, { move, directory: id });
  await copy.place();
  const path = pathOf(snapshot, id, context.options.paths.data);
  if (await context.files.stat(path) === undefined) {
    fail("AGENT_DATA_MISSING", { what: `The copy at "${path}" does not exist` });
  }
  await context.own.ledger.add(snapshot.ref, [{ item: id, resources: [`directory:${path}`] }]);
  await tracker.accept(instance, path, movedKey(move));
  await copy.forget();
}

/** The problem that keeps instances stopped, so that they do not start with an empty directory. */
function adoptionProblem(
  { options }: DataContext,
  { id }: Instance,
  { what, why }: Problem,
): Problem {
  return problem("AGENT_DATA_MISSING", {
    what: `The data of ${id} is missing`,
    where: { host: options.hostName, subject: id },
    why: why === undefined ? what : `${what}: ${why}`,
    fix: message(
      "Mount its disk: the agent tries again automatically; or use the data that its previous host has set ",
      "aside: ",
      suggest("data list"),
    ),
  });
}

type Replacement = Pick<AsideSpec, "copy" | "path" | "aside">;

/** Replaces the content of one directory while its instances are stopped. */
export class Restore {
  readonly #context: DataContext;
  readonly #snapshot: ServiceSnapshot;
  readonly #instance: Instance;
  /** If `undefined`, the directory restarts empty. */
  readonly #copy?: Replacement;
  readonly #items: readonly BuiltItem[];

  constructor(
    context: DataContext,
    snapshot: ServiceSnapshot,
    instance: Instance,
    copy?: Replacement,
  ) {
    this.#context = context;
    this.#snapshot = snapshot;
    this.#instance = instance;
    this.#copy = copy;
    this.#items = context.planner.items(snapshot);
  }

  /** Returns the directory's path. */
  async run(source: EventValues["restored"], signal: AbortSignal): Promise<string> {
    const path = this.#path();
    // Do this before stopping instances, so that a failure causes no downtime.
    await this.#prepare(path);
    const clearPath = await this.#clearPathStep(path);
    await this.#stopUsers(signal);
    if (clearPath) await this.#executePlan([clearPath], signal);
    await this.#putInPlace(path, source);
    return path;
  }

  /** Restores a directory that no program has used yet. The path must be empty or absent. */
  async fillEmpty(path: string, source: EventValues["restored"]): Promise<void> {
    await this.#prepare(path);
    await this.#context.files.removeDirectory(path).catch(ifMissing(undefined));
    await this.#putInPlace(path, source);
  }

  async #prepare(path: string): Promise<void> {
    if (this.#copy === undefined) return;
    const { id, vertex } = this.#instance;
    await this.#checkSameFileSystem(this.#copy, path);
    if (isProgram(this.#snapshot.clout.vertexes.get(vertex))) {
      const unsafe = await checkProgramFolder(this.#context, id, this.#copy.aside);
      if (unsafe) throw new ProblemError(unsafe);
    }
    await this.#makeParent(path);
  }

  async #putInPlace(path: string, source: EventValues["restored"]): Promise<void> {
    const { setAsideStore: copies, own, recorder } = this.#context;
    const { ref } = this.#snapshot;
    const { id } = this.#instance;
    if (this.#copy) {
      await own.ledger.add(ref, [{ item: id, resources: [`directory:${path}`] }]);
      await copies.restore(this.#copy, path);
    }
    await copies.publish();
    await recorder.record({ ref, item: id, type: "restored", data: source });
  }

  /** Returns the directory's current path, which may differ from the path at which the copy was set aside. */
  #path(): string {
    const path = this.#snapshot.attributes.get(this.#instance.id)?.path;
    if (typeof path === "string") return path;
    if (this.#copy) return this.#copy.path;
    const what = `Cannot start ${this.#instance.id} with an empty directory yet`;
    this.#fail({ what, why: "Its path is not known" });
  }

  /** Fails if the copy cannot be renamed to the path. */
  async #checkSameFileSystem({ aside }: Replacement, path: string): Promise<void> {
    const { files } = this.#context;
    const { device } = await files.stat(aside) ?? this.#fail({
      why: `"${aside}" is not there`,
      fix: "Mount the disk that has this directory; the agent tries again automatically",
    });
    if (await deviceOf(files, path) === device) return;
    this.#fail({
      why: `"${aside}" is on another file system than "${path}"`,
      fix: message(
        `Stop the instances that use the directory, and copy the data: cp -a ${
          shellQuote(`${aside}/.`)
        } ${shellQuote(path)}; or continue without it: `,
        this.#restartCommand(),
      ),
    });
  }

  async #makeParent(path: string): Promise<void> {
    const { disks, files } = this.#context;
    const parent = parentOf(path) || "/";
    if (await files.stat(parent) !== undefined) return;
    const disk = await disks.missing(path);
    if (disk !== undefined) {
      this.#fail({
        what: `Cannot create "${parent}" for the data of ${this.#instance.id}`,
        why: `The disk "${disk.at}" is not mounted`,
        fix: "Mount the disk; the agent tries again automatically",
      });
    }
    await files.makeDirectory(parent, { parents: true });
    await new LocalDirectories(this.#context).syncParents(parent);
  }

  /** Returns the step that clears the path. The current data is protected in the same way as in a deletion. */
  async #clearPathStep(path: string): Promise<Step | undefined> {
    const { files, planner } = this.#context;
    if (await files.stat(path) === undefined) return undefined;
    const { id } = this.#instance;
    const step: Step = {
      key: `make way at ${path}`,
      item: id,
      why: `remove the directory "${path}"`,
      needs: [],
      owns: [],
      timeoutMs: 60_000,
      do: { remove: { path, recursive: true } },
    };
    const { steps: [protectedStep], stays } = await planner.keepData({
      ref: this.#snapshot.ref,
      steps: [step],
      items: this.#items.map(({ item }) =>
        item.id === id ? { ...item, owned: [...item.owned, `directory:${path}`] } : item
      ),
      moved: new Set(),
      purged: new Set(),
    });
    if (protectedStep !== undefined) return protectedStep;
    // An empty disk that is mounted at the path already is the requested empty directory.
    const isEmpty = !(await new LocalDirectories(this.#context).inspect(path)).hadFiles;
    if (isEmpty && this.#copy === undefined) return undefined;
    this.#fail({
      why: `"${path}" cannot be replaced: ${stays[0].why}`,
      fix: this.#copy
        ? message(
          `Copy it by hand: cp -a ${shellQuote(`${this.#copy.aside}/.`)} ${
            shellQuote(path)
          }; or continue without it: `,
          this.#restartCommand(),
        )
        : message("Remove it by hand, then: ", this.#restartCommand()),
    });
  }

  /** Stops the instances that use the directory. */
  async #stopUsers(signal: AbortSignal): Promise<void> {
    const using = usersOfData(this.#snapshot.clout, this.#snapshot.instances, this.#instance);
    const users = new Set(using.map(({ id }) => id));
    const { planner } = this.#context;
    const instances = this.#snapshot.instances.map((each) =>
      users.has(each.id) && each.host === this.#context.host && each.want === "running"
        ? { ...each, want: "stopped" as const }
        : each
    );
    const others = this.#items.filter(({ item }) => !users.has(item.id));
    const held = new Map(others.map(({ item }) => [
      item.id,
      { code: "WAIT_DATA", why: "its data is not restored" } as const,
    ]));
    const { plan } = await planner.plan({ ...this.#snapshot, instances }, held);
    await this.#executePlan(plan.steps, signal, plan);
  }

  async #executePlan(steps: readonly Step[], signal: AbortSignal, plan?: HostPlan): Promise<void> {
    const { host } = this.#context;
    const { ref } = this.#snapshot;
    const hostPlan = plan ?? { host, ref, steps, waits: [], later: [], problems: [] };
    const { outcomes, problems } = await executePlan(this.#context, ref, hostPlan, {
      // No gate is needed, because a stop step returns only after the instance has stopped.
      gate: () => Promise.resolve(undefined),
      report: () => {},
    }, signal);
    const unfinished = [...outcomes.values()].find(({ kind }) => kind !== "done");
    if (unfinished === undefined) return;
    const [cause] = problems;
    this.#fail({
      what: `Cannot restore the data of ${this.#instance.id} yet`,
      why: cause?.what ?? "The instances that use the directory have not stopped",
      ...(cause && { cause }),
    });
  }

  #restartCommand(): Message {
    return suggest(`service restart ${formatServiceRef(this.#snapshot.ref)} ${this.#instance.id}`);
  }

  #fail(parts: Partial<ProblemParts>): never {
    const { id } = this.#instance;
    const where = { host: this.#context.options.hostName, subject: id };
    fail("AGENT_DATA_RESTORE", { what: `Cannot restore the data of ${id}`, where, ...parts });
  }
}

/**
 * Returns the instances that use a directory, which are on all hosts for a shared volume. If `instance` is itself a program, its files
 * belong to it alone.
 */
export function usersOfData(
  clout: Clout,
  instances: readonly Instance[],
  instance: Instance,
): readonly Instance[] {
  const node = clout.vertexes.get(instance.vertex);
  if (isProgram(node)) return [instance];
  const { incoming } = wire(clout, instances);
  const directories = node && isSharedVolume(node)
    ? instances.filter(({ vertex }) => vertex === instance.vertex)
    : [instance];
  const links = directories.flatMap((each) => incoming.get(instanceKey(each)) ?? []);
  return links.map(({ source }) => source).filter((each) =>
    each.want !== "absent" && isProgram(clout.vertexes.get(each.vertex))
  );
}

/** Returns the device of a path, or of its nearest existing parent. */
async function deviceOf(files: Files, path: string): Promise<number | undefined> {
  for (let at = path; at !== ""; at = at.slice(0, at.lastIndexOf("/"))) {
    const info = await files.stat(at);
    if (info) return info.device;
  }
  return (await files.stat("/"))?.device;
}

export function sourceOf(
  copy: Pick<AsideSpec, "at" | "from"> | undefined,
): EventValues["restored"] {
  if (copy === undefined) return { source: "nothing" };
  return copy.from === undefined
    ? { source: "set-aside", at: copy.at }
    : { source: "backup", path: copy.from };
}
