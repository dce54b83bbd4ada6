/**
 * Adds the steps that give a directory to the user of its programs, and give it back after a rollback. The agent adds them, because
 * a rollback may also bring back earlier plugins.
 *
 * 1. The programs whose unit changes are stopped.
 * 2. The contents change their owner, and the directory itself does so last.
 * 3. The new units are written, and the programs start.
 *
 * A marker file exists from before step 1 until after step 3. If a plan finds the marker, it repeats all steps, even for a program
 * whose unit is unchanged, as after a rollback. The plugins would take that program for one that an administrator has stopped.
 */
import { isLongDownload, type Step } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { FileError, type FileInfo, type Files } from "../../../ports/mod.ts";
import type { PlannedItems } from "../../engine/hooks.ts";
import { ownerChangeStopKey } from "../../services/items/replica_clients.ts";
import { type DirectoryUse, directoryUses } from "../../services/users/directory_owners.ts";
import { type NestedPathParts, nestedPaths } from "./nested_paths.ts";
import {
  formerOwnerPath,
  giveBack,
  type OwnerChange,
  type OwnerParts,
  takeOver,
  undo,
} from "./owner_changes.ts";
import { shiftMarker, shiftScript } from "./shift_owners.ts";
import { runAsOf } from "../../services/users/run_as.ts";

interface Parts extends NestedPathParts, OwnerParts {
  readonly files: Pick<Files, "readText" | "realPath" | "stat">;
}

/**
 * The arguments are the owner, the directory, its new mode or "", and find(1) expressions that skip paths. `-execdir` and
 * `--no-dereference` never follow a symbolic link, even if a program swaps one in meanwhile.
 */
const chownScript =
  'PATH=/usr/bin:/bin top=$1 mode=$2; shift 2; find "$top" -xdev -mindepth 1 "$@" ' +
  '-execdir chown --no-dereference "$0" -- {} + && { test -z "$mode" || chmod "$mode" -- "$top"; } && ' +
  'chown --no-dereference "$0" -- "$top" && sync -f "$top"';

const chownMsMax = 3_600_000;
const stopMsMax = 300_000;
const stepMsMax = 60_000;
/** The exit code of `systemctl stop` for a unit that is not loaded. */
const notLoadedExit = 5;
/** The time that a process gets to exit on a host without systemd. */
const graceMs = 30_000;

/** Returns the file that exists while a change of a directory's owner is unfinished. */
export function changeMarkerPath(own: string, name: string): string {
  return `${formerOwnerPath(own, name)}.changing`;
}

export async function withOwnershipSteps(
  parts: Parts,
  planned: readonly Step[],
  { asked, clout, items }: PlannedItems,
): Promise<readonly Step[]> {
  const askedIds = new Set(asked.map(({ item }) => item.id));
  let steps = planned;
  const uses = directoryUses(items.map(({ item }) => item), clout);
  for (const use of uses) {
    const acting = use.programs.filter(({ id, want }) => askedIds.has(id) && want === "running");
    const isChanging = acting.some(({ id }) => planned.some(({ item }) => item === id));
    if (use.directory.properties.source) continue;
    const marker = changeMarkerPath(parts.options.own, use.directory.name);
    const isInterrupted = await parts.files.stat(marker) !== undefined;
    if (use.owners.length === 0 && !isChanging && !isInterrupted) continue;
    const creation = planned.find(({ key }) => key === `make directory ${use.path}`);
    const found = await parts.files.stat(use.path).catch((error) => {
      if (error instanceof FileError) return error;
      throw error;
    });
    if (found instanceof FileError) {
      // A file server that squashes root denies access. Root could not change the owner there either.
      if (found.code !== "EACCES") steps = withAccessCheck(steps, use, acting, found);
      continue;
    }
    if (found ? found.kind !== "directory" || !use.isManaged : !creation) continue;
    const change = use.owners.length > 0
      ? await takeOver(parts, use, found, planned, isInterrupted)
      : found &&
        (await giveBack(parts, use, found) ??
          (isInterrupted ? undo(found, await parts.files.readText(marker)) : undefined));
    const actor = acting.find((each) => use.owners.length === 0 || use.owners.includes(each));
    // If a script has yet to create the user, the next round of the pass changes the owner.
    if (change && (!actor || change.isUnknown && packageSteps(actor, steps).length === 0)) continue;
    if (change) {
      const nested = found ? await nestedPaths(parts, use, uses) : [];
      if (isInterrupted) steps = [...steps, ...missingStarts(parts.options, acting, steps)];
      const changing = { ...use, programs: acting, nested, isInterrupted };
      steps = await withChange(parts, steps, changing, actor!, change);
    }
    if (askedIds.has(use.directory.id) && isToClose(use, found)) {
      steps = [...steps, closingStep(use, steps)];
    }
  }
  return steps;
}

/**
 * Makes the programs' starts depend on a step that examines an unreadable directory again. The step reports the error, and keeps the
 * programs from starting with the wrong owner. Throwing would also block the service's other steps, such as stops.
 */
function withAccessCheck(
  steps: readonly Step[],
  { path }: DirectoryUse,
  programs: readonly Item[],
  { code }: FileError,
): readonly Step[] {
  const starts = steps.filter(({ gate, item }) =>
    gate === "start" && programs.some(({ id }) => id === item)
  );
  if (starts.length === 0) return steps;
  const check: Step = {
    ...{ key: `read owner of ${path}`, item: starts[0].item, needs: [], owns: [] },
    why: `read the owner of "${path}", which failed with ${code}`,
    fix: "Check the directory's disk or file server",
    timeoutMs: stepMsMax,
    do: { exec: { argv: ["stat", "--", path] } },
  };
  const waiting = (step: Step): Step => ({ ...step, needs: [...step.needs, check.key] });
  return [...steps.map((step) => starts.includes(step) ? waiting(step) : step), check];
}

/** Returns start steps for the long-running programs that have none. Without systemd, the supervisor plans them. */
function missingStarts(
  { systemd }: Parts["options"],
  programs: readonly Item[],
  steps: readonly Step[],
): Step[] {
  const isMissing = ({ id, properties }: Item): boolean =>
    systemd !== "none" && properties.job === undefined &&
    !steps.some(({ gate, item }) => item === id && gate === "start");
  return programs.filter(isMissing).map(({ id, name }) => ({
    ...{ key: `start ${id} after changing owners`, item: id, needs: [], owns: [] },
    why: `start ${id}`,
    gate: "start",
    timeoutMs: stopMsMax,
    do: { exec: { argv: ["systemctl", "start", `${name}.service`] } },
  }));
}

interface ChangingDirectory extends DirectoryUse {
  /** The paths below the directory that keep their owners. */
  readonly nested: readonly string[];
  readonly isInterrupted: boolean;
}

async function withChange(
  { files, options }: Parts,
  steps: readonly Step[],
  { directory, isInOwnFolder, isInterrupted, nested, path, programs }: ChangingDirectory,
  actor: Item,
  { owner, label, isUnknown, mode = "", record, rootId }: OwnerChange,
): Promise<Step[]> {
  const key = chownKey(path);
  const ids = new Set(programs.map(({ id }) => id));
  const creation = steps.filter((step) => step.key === `make directory ${path}`);
  const stops: Step[] = [];
  for (const program of creation.length > 0 ? [] : programs) {
    const own = steps.filter(({ item }) => item === program.id);
    const unit = own.map((step) => unitWrittenBy(step, program)).find(Boolean);
    const restarts = program.properties.job === undefined &&
      own.some(({ gate }) => gate === "start");
    if (restarts && (isInterrupted || unit && await files.stat(unit))) {
      stops.push(stopStep(options, program, steps));
    }
  }
  const common = { item: actor.id, owns: [], timeoutMs: stepMsMax };
  const marker = changeMarkerPath(options.own, directory.name);
  const marking: Step = {
    ...{ ...common, key: `write ${marker}`, needs: stops.flatMap(({ needs }) => needs) },
    why: `record that the owner of "${path}" is changing`,
    do: { write: { path: marker, mode: "0600", text: rootId === undefined ? "" : shiftMarker } },
  };
  const starts = steps.filter(({ gate, item }) => gate === "start" && ids.has(item));
  const unmarking: Step = {
    ...{ ...common, key: `remove ${marker}`, needs: [key, ...starts.map((step) => step.key)] },
    why: `record that the owner of "${path}" has changed`,
    do: { remove: { path: marker } },
  };
  const before: Step[] = creation.length > 0
    ? []
    : [marking, ...stops.map((step) => ({ ...step, needs: [marking.key] }))];
  if (record !== undefined) {
    const file = formerOwnerPath(options.own, directory.name);
    before.push({
      ...{ ...common, key: `write ${file}`, needs: [] },
      why: `record the owner of "${path}" for a rollback`,
      do: { write: { path: file, mode: "0600", text: record } },
    });
  }
  const installing = isUnknown ? packageSteps(actor, steps) : [];
  const skipped = nested.flatMap((
    each,
  ) => ["-path", each.replaceAll(/[\\*?[]/g, "\\$&"), "-prune", "-o"]);
  const chown: Step = {
    ...{ key, item: actor.id, owns: [], timeoutMs: chownMsMax },
    why: `change the owner of "${path}"${
      creation.length > 0 ? "" : " and its contents"
    } to ${label}`,
    needs: [...creation, ...installing, ...before].map((step) => step.key),
    do: {
      exec: {
        // Another host may have created the volume meanwhile, and an image may have given it an owner.
        argv: creation.length > 0 && !(isInOwnFolder && rootId !== undefined)
          ? ["chown", "--no-dereference", owner, "--", path]
          : rootId !== undefined
          ? ["sh", "-ec", shiftScript, String(rootId), path, ...skipped]
          : ["sh", "-c", chownScript, owner, path, mode, ...skipped],
      },
    },
  };
  const waits = (step: Step): boolean =>
    step.key === `set owner of ${path}` ||
    ids.has(step.item) && step.gate === "start" ||
    creation.length === 0 && programs.some((each) => unitWrittenBy(step, each));
  const added = before.filter((each) => !steps.some((step) => step.key === each.key));
  return [
    ...steps.map((step) => waits(step) ? { ...step, needs: [...step.needs, key] } : step),
    ...added,
    chown,
    // Each starting program requests the step. As a shared step, it does not delay the dependents of one program, which it waits for.
    ...creation.length > 0
      ? []
      : [unmarking, ...starts.map(({ item }) => ({ ...unmarking, item }))],
  ];
}

/** Returns the steps that install the program's packages, which may create its user. */
function packageSteps({ relations }: Item, steps: readonly Step[]): Step[] {
  const ids = relations.flatMap(({ other }) => hasTrait(other, "preparesHost") ? [other.id] : []);
  return steps.filter(({ item }) => ids.includes(item));
}

function chownKey(path: string): string {
  return `change owner of ${path}`;
}

/** Returns the path of the program's unit or quadlet, if the step writes that file. */
function unitWrittenBy({ do: effect }: Step, { name }: Item): string | undefined {
  const path = "write" in effect ? effect.write.path : "";
  return path.endsWith(`/${name}.service`) || path.endsWith(`/${name}.container`)
    ? path
    : undefined;
}

/** The stop waits for downloads and files, so that a failed image pull or a rejected configuration causes no downtime. */
function stopStep(
  { paths, systemd }: Parts["options"],
  program: Item,
  steps: readonly Step[],
): Step {
  const { id, name } = program;
  const preparations = steps.filter((step) =>
    step.item === id && step.gate === undefined &&
    (isLongDownload(step) ||
      "write" in step.do && step.do.write.path.startsWith(`${paths.data}/${name}/`))
  );
  return {
    key: ownerChangeStopKey(id),
    item: id,
    why: `stop ${id}, because the owner of its data changes`,
    needs: preparations.map(({ key }) => key),
    owns: [],
    timeoutMs: stopMsMax,
    do: systemd === "none"
      ? { end: { pidPath: `${paths.runtime}/${name}.pid`, graceMs } }
      : { exec: { argv: ["systemctl", "stop", `${name}.service`], okExit: [0, notLoadedExit] } },
  };
}

function isToClose({ directory, hasOtherUsers, owners }: DirectoryUse, found?: FileInfo): boolean {
  // The users of one container share its volumes.
  return directory.properties.is_closed === true &&
    !owners.some((each) => runAsOf(each) === "mapped") && owners.length > 0 && !hasOtherUsers &&
    (found === undefined || (found.mode & 0o007) !== 0);
}

function closingStep({ directory, path }: DirectoryUse, steps: readonly Step[]): Step {
  const earlier = [chownKey(path), `make directory ${path}`, `set mode of ${path}`];
  return {
    key: `close ${path}`,
    item: directory.id,
    why: `close "${path}" to other users`,
    needs: earlier.filter((key) => steps.some((step) => step.key === key)),
    owns: [],
    timeoutMs: stepMsMax,
    do: { exec: { argv: ["chmod", "o=", "--", path] } },
  };
}
