/** Decides whether a directory needs another owner, and which. */
import type { Step } from "../../../plan/mod.ts";
import { type FileInfo, type Files, ifMissing } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { findUser } from "../../runtime/context/find_user.ts";
import type { DirectoryUse } from "../../services/users/directory_owners.ts";
import type { UserIds } from "../../services/users/user_ids.ts";
import { shiftMarker } from "./shift_owners.ts";
import { rangeOf, userIdOf } from "../../services/users/id_ranges.ts";
import { hasServiceIds } from "../../services/users/run_as.ts";

export interface OwnerParts extends Pick<AgentContext, "options" | "processes"> {
  readonly files: Pick<Files, "readText">;
  readonly userIds: Pick<UserIds, "isServiceUser">;
}

/** The new owner of a directory, as chown(1) takes it. */
export interface OwnerChange {
  readonly owner: string;
  readonly label: string;
  /** Set if the files keep their different owners. See `shift_owners.ts`. */
  readonly rootId?: number;
  /** The host does not have the user yet. */
  readonly isUnknown?: boolean;
  /** The mode to restore. */
  readonly mode?: string;
  /** The current owner and mode, to record for a rollback. */
  readonly record?: string;
}

/** Returns the file with the owner and mode that a directory had before a service user got it. */
export function formerOwnerPath(own: string, name: string): string {
  return `${own}/owners/${name}`;
}

export async function takeOver(
  { files, processes, userIds }: OwnerParts,
  { owners }: DirectoryUse,
  found: FileInfo | undefined,
  steps: readonly Step[],
  isInterrupted: boolean,
): Promise<OwnerChange | undefined> {
  const { run_as: runAs, user, user_id: id, root_id: rootId } = owners[0].properties;
  if (runAs === "mapped") {
    const isNeeded = !found || isInterrupted || rangeOf(found.uid) !== rootId ||
      await hasLateReplica(files, owners, steps, [`--uidmap=0:${rootId}:`]);
    return isNeeded ? shiftTo(Number(rootId)) : undefined;
  }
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
  if (isInterrupted) return change;
  const marks = [`\nUser=${label}\n`, `--user=${change.owner}`];
  return await hasLateReplica(files, owners, steps, marks) ? change : undefined;
}

/** Whether a unit is about to get one of `marks`. In a rolling update, that replica has gone on writing files as its former user. */
async function hasLateReplica(
  files: OwnerParts["files"],
  owners: DirectoryUse["owners"],
  steps: readonly Step[],
  marks: readonly string[],
): Promise<boolean> {
  for (const { item, do: effect } of steps) {
    if (!("write" in effect) || !owners.some((each) => each.id === item)) continue;
    const mark = marks.find((each) => effect.write.text?.includes(each));
    const before = mark && await files.readText(effect.write.path).catch(ifMissing(""));
    if (before && !before.includes(mark)) return true;
  }
  return false;
}

export async function giveBack(
  { files, options, userIds }: OwnerParts,
  { directory, programs }: DirectoryUse,
  found: FileInfo,
): Promise<OwnerChange | undefined> {
  const { owner } = directory.properties;
  if (rangeOf(found.uid) !== undefined) {
    // The same ids may belong to a user namespace that the template configures itself.
    const isLeft = !owner && !programs.some(hasServiceIds) &&
      await userIds.isServiceUser(userIdOf(found.uid));
    return isLeft ? shiftTo(0) : undefined;
  }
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

/** Undoes an interrupted change. The directory itself still has the owner that its contents had. */
export function undo({ uid, gid }: FileInfo, marker: string): OwnerChange {
  if (marker === shiftMarker) return shiftTo(rangeOf(uid) ?? 0);
  return { owner: `${uid}:${gid}`, label: `${uid}:${gid}` };
}

/** Returns the change into the user namespace whose root is `rootId`. The id 0 stands for the host. */
function shiftTo(rootId: number): OwnerChange {
  const label = rootId === 0 ? "the ids of the host" : "the ids of the service's user namespace";
  return { owner: `${rootId}:${rootId}`, label, rootId };
}
