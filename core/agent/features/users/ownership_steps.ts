/**
 * Adds the steps that give a directory to the user of its programs, and give it back after a rollback. The agent adds them, because
 * a rollback may also bring back earlier plugins.
 *
 * 1. The programs whose unit changes are stopped.
 * 2. The contents change their owner, and the directory itself does so last. An interrupted change is therefore planned again.
 * 3. The new units are written, and the programs start.
 */
import { isLongDownload, type Step } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import type { FileInfo, Files } from "../../../ports/mod.ts";
import type { PlannedItems } from "../../engine/hooks.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { findUser } from "../../runtime/context/find_user.ts";
import { ownerChangeStopKey } from "../../services/items/replica_clients.ts";
import {
  type DirectoryUse,
  directoryUses,
  isManaged,
} from "../../services/users/directory_owners.ts";
import type { UserIds } from "../../services/users/user_ids.ts";
import { ifMissing } from "./accounts.ts";

interface Parts extends Pick<AgentContext, "options" | "processes"> {
  readonly files: Pick<Files, "readText" | "stat">;
  readonly userIds: Pick<UserIds, "isServiceUser">;
}

/** The new owner of a directory, as chown(1) takes it. */
interface OwnerChange {
  readonly owner: string;
  readonly label: string;
  /** The host does not have the user yet. */
  readonly isUnknown?: boolean;
  /** The mode to restore. */
  readonly mode?: string;
  /** The current owner and mode, to record for a rollback. */
  readonly record?: string;
}

/**
 * The arguments are the owner, the directory, its new mode or "", and find(1) expressions that skip paths. `-execdir` and
 * `--no-dereference` never follow a symbolic link, even if a program swaps one in meanwhile.
 */
const chownScript =
  'PATH=/usr/bin:/bin top=$1 mode=$2; shift 2; find "$top" -xdev -mindepth 1 "$@" ' +
  '-execdir chown --no-dereference "$0" -- {} + && { test -z "$mode" || chmod "$mode" -- "$top"; } && ' +
  'chown --no-dereference "$0" -- "$top"';

const chownMsMax = 3_600_000;
const stopMsMax = 300_000;
const stepMsMax = 60_000;
/** The exit code of `systemctl stop` for a unit that is not loaded. */
const notLoadedExit = 5;
/** The time that a process gets to exit on a host without systemd. */
const graceMs = 30_000;

/** Returns the file with the owner and mode that a directory had before a service user got it. */
export function formerOwnerPath(own: string, name: string): string {
  return `${own}/owners/${name}`;
}

export async function withOwnershipSteps(
  parts: Parts,
  planned: readonly Step[],
  { asked, items }: PlannedItems,
): Promise<readonly Step[]> {
  const askedIds = new Set(asked.map(({ item }) => item.id));
  let steps = planned;
  const uses = directoryUses(items.map(({ item }) => item));
  for (const use of uses) {
    const acting = use.programs.filter(({ id, want }) => askedIds.has(id) && want === "running");
    const isChanging = acting.some(({ id }) => planned.some(({ item }) => item === id));
    // An unchanged 1.0 service causes no I/O.
    if (use.directory.properties.source || (use.owners.length === 0 && !isChanging)) continue;
    const creation = planned.find(({ key }) => key === `make directory ${use.path}`);
    const found = await parts.files.stat(use.path).catch(() => undefined);
    if (found ? found.kind !== "directory" || !isManaged(use) : !creation) continue;
    const change = use.owners.length > 0
      ? await takeOver(parts, use, found, planned)
      : found && await giveBack(parts, use, found);
    const actor = acting.find((each) => use.owners.length === 0 || use.owners.includes(each));
    // If a script has yet to create the user, the next round of the pass changes the owner.
    if (change && (!actor || change.isUnknown && packageSteps(actor, steps).length === 0)) continue;
    if (change) {
      const nested = uses.map(({ path }) => path).filter((path) => path.startsWith(`${use.path}/`));
      steps = await withChange(parts, steps, { ...use, programs: acting, nested }, actor!, change);
    }
    if (askedIds.has(use.directory.id) && isToClose(use, found)) {
      steps = [...steps, closingStep(use, steps)];
    }
  }
  return steps;
}

async function takeOver(
  { files, processes, userIds }: Parts,
  { owners }: DirectoryUse,
  found: FileInfo | undefined,
  steps: readonly Step[],
): Promise<OwnerChange | undefined> {
  const { run_as: runAs, user, user_id: id } = owners[0].properties;
  const label = String(user);
  const isService = runAs === "service";
  const isNumber = /^\d+$/.test(label);
  const uid = isService ? id : isNumber ? Number(label) : (await findUser(processes, label))?.uid;
  const owner = isService ? `${id}:${id}` : isNumber ? label : `${label}:`;
  const change = { owner, label, isUnknown: uid === undefined };
  if (found === undefined) return change;
  if (found.uid !== uid) {
    const isRecorded = isService && !await userIds.isServiceUser(found.uid);
    const record = `${found.uid}:${found.gid} ${found.mode.toString(8).padStart(5, "0")}\n`;
    return { ...change, ...(isRecorded && { record }) };
  }
  // In a rolling update, a later replica has gone on writing files as its former user.
  const marks = [`\nUser=${label}\n`, `--user=${change.owner}`];
  for (const { item, do: effect } of steps) {
    if (!("write" in effect) || !owners.some((each) => each.id === item)) continue;
    const mark = marks.find((each) => effect.write.text?.includes(each));
    const before = mark && await files.readText(effect.write.path).catch(ifMissing(""));
    if (before && !before.includes(mark)) return change;
  }
}

async function giveBack(
  { files, options, userIds }: Parts,
  { directory, programs }: DirectoryUse,
  found: FileInfo,
): Promise<OwnerChange | undefined> {
  const { owner } = directory.properties;
  if (!await userIds.isServiceUser(found.uid)) return undefined;
  // The template may name a service user as the owner, or share the directory between that user and others.
  if (new RegExp(`^(khutulun-)?${found.uid}(:|$)`).test(String(owner))) return undefined;
  const isNeeded = programs.some(({ properties: { user, user_id: id } }) =>
    id === found.uid || user === `khutulun-${found.uid}`
  );
  if (isNeeded && !owner) return undefined;
  const path = formerOwnerPath(options.own, directory.name);
  const recorded = /^(\d+:\d+) ([0-7]+)\n$/.exec(await files.readText(path).catch(ifMissing("")));
  const label = typeof owner === "string" ? owner : recorded?.[1] ?? "0:0";
  const isDefaultMode = directory.properties.mode === "0755";
  const mode = recorded?.[2] ?? (found.mode === 0o750 ? "0755" : undefined);
  return {
    owner: /^\d+$|:/.test(label) ? label : `${label}:`,
    label: label === "0:0" ? "root" : label,
    ...(isDefaultMode && { mode }),
  };
}

async function withChange(
  { files, options }: Parts,
  steps: readonly Step[],
  { directory, nested, path, programs }: DirectoryUse & { readonly nested: readonly string[] },
  actor: Item,
  { owner, label, isUnknown, mode = "", record }: OwnerChange,
): Promise<Step[]> {
  const key = chownKey(path);
  const ids = new Set(programs.map(({ id }) => id));
  const creation = steps.filter((step) => step.key === `make directory ${path}`);
  const before: Step[] = [];
  for (const program of creation.length > 0 ? [] : programs) {
    const own = steps.filter(({ item }) => item === program.id);
    const unit = own.map((step) => unitWrittenBy(step, program)).find(Boolean);
    const restarts = program.properties.job === undefined &&
      own.some(({ gate }) => gate === "start");
    if (restarts && unit && await files.stat(unit)) before.push(stopStep(options, program, steps));
  }
  if (record !== undefined) {
    const file = formerOwnerPath(options.own, directory.name);
    before.push({
      ...{ key: `write ${file}`, item: actor.id, needs: [], owns: [], timeoutMs: stepMsMax },
      why: `record the owner of "${path}" for a rollback`,
      do: { write: { path: file, mode: "0600", text: record } },
    });
  }
  const installing = isUnknown ? packageSteps(actor, steps) : [];
  // A nested Directory has an owner of its own.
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
        argv: creation.length > 0
          ? ["chown", "--no-dereference", owner, "--", path]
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
  return directory.properties.is_closed === true && owners.length > 0 && !hasOtherUsers &&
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
