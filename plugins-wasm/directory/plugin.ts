/**
 * The directory plugin creates and removes directories with standard commands. The ledger records which directories it
 * created.
 *
 * A pre-existing directory is never removed. Its mode and owner are set only once, so later manual changes are
 * preserved. A directory with a `source` is a mount point with a mount unit, and its contents are never removed.
 */
import {
  Answer,
  Host,
  Item,
  Json,
  panic,
  Plugin,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { noSuchPath, probe } from "../_shared/probe";
import { mountUnitOf, sourceOf } from "./mount_point";
import {
  findNeeded,
  findRunningUsers,
  mountLogs,
  mountPointPrefix,
  Mounts,
  mountUnitsOf,
  removeUnit,
} from "./mounts";
import { canonicalPath, observePaths, PathStatus, unusablePath } from "./path_status";
import { isSharedVolume } from "../_shared/shared_volume";

/** Resource prefix for a directory that this plugin created and removes with its item. */
const ownedPrefix = "directory:";
/** Resource prefix for a directory that this plugin created and leaves in place when its item is removed. */
const keptPrefix = "other:kept-directory:";
/** Resource prefix for a one-time change to a pre-existing directory: `mode 0750 PATH` or `owner ann PATH`. */
const oneTimeChangePrefix = "other:set-directory:";

/** Marks a directory that this plugin has created, and that is now hidden by a scratch mount. Its files are removed with the mount. */
const coveredPrefix = "other:covered-directory:";

const usersPollMs = 1_000;

const templateMode = "other:directory-mode:";

/** The default mode. It is not applied to a pre-existing directory, because the template may not have asked for it. */
const defaultMode = "0755";

class Directory extends Plugin {
  describe(): string {
    return "Creates local directories";
  }

  override place(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const path = pathOf(item, request.host);
      const answer = new Answer(item.id).attribute("path", Json.text(path));
      const unit = mountUnitOf(path);
      if (sourceOf(item).length == 0) forgetUnit(item, answer);
      else if (mountUnitsOf(item).includes(unit)) answer.attribute("unit", Json.text(unit));
      answers.push(answer);
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    return reconcileOrObserve(request, true);
  }

  override observe(request: Request): Answer[] {
    return reconcileOrObserve(request, false);
  }

  /** Returns the output of mount(8). Directories that are not mount points have no log. */
  override logs(request: Request): Answer[] {
    return mountLogs(request, pathsOf(request));
  }

  override remove(request: Request): Answer[] {
    const paths: string[] = [];
    for (let i = 0; i < request.items.length; i++) addOwned(paths, request.items[i]);
    // A mount whose server is gone can still be unmounted.
    const observed = observePaths(paths, ["not connected", "Stale file handle"]);
    const foreign = new Set<string>();
    for (let i = 0; i < paths.length; i++) {
      if (observed.has(paths[i]) && isForeign(observed.get(paths[i]), request.host)) {
        foreign.add(paths[i]);
      }
    }
    let going: string[] = [];
    for (let i = 0; i < request.items.length; i++) {
      going = going.concat(mountUnitsOf(request.items[i]));
    }
    const needed: string[][] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      needed.push(findNeeded(item, mountUnitsOf(item), going));
    }
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const before = unmount(item, mountUnitsOf(item), needed[i], request);
      const owned: string[] = [];
      addOwned(owned, item);
      for (let p = 0; p < owned.length; p++) {
        const isMounted = needed[i].includes(mountUnitOf(owned[p]));
        if (!observed.has(owned[p]) || isMounted) continue;
        removeDirectory(item, owned[p], before, foreign.has(owned[p]));
      }
      answers.push(new Answer(item.id).phase("absent").owned([]));
    }
    return answers;
  }
}

/**
 * @param isForeign Whether a rootless container has written files as a subordinate user, which needs `podman unshare`.
 */
function removeDirectory(item: Item, path: string, before: string[], isForeign: bool): void {
  const argv = ["rm", "-rf", "--one-file-system", "--", path];
  new Step(`remove directory ${path}`, item.id, `remove the directory "${path}"`).gated("stop")
    .needingAll(before).exec(isForeign ? ["podman", "unshare"].concat(argv) : argv);
}

/**
 * In user mode, whether the directory or a subdirectory up to two levels down belongs to another user. Plain files do
 * not matter, because the directory's owner can remove them.
 */
function isForeign(found: PathStatus, host: Host): bool {
  const uid = host.facts.integerOr("uid", -1);
  if (host.mode != "user" || uid < 0) return false;
  if (found.ids.split(":")[0] != uid.toString()) return true;
  const argv = ["find", found.path, "-maxdepth", "2", "-type", "d", "!", "-uid", uid.toString()];
  return probe(argv.concat(["-print", "-quit"]), unusablePath).stdout.length > 0;
}

/**
 * Appends the steps that unmount unneeded mounts and remove their empty mount points. Returns the keys of the unmount
 * steps.
 *
 * @param inUse The path that stays in use.
 */
function unmount(
  item: Item,
  units: string[],
  needed: string[],
  request: Request,
  inUse: string = "",
): string[] {
  let keys: string[] = [];
  for (let i = 0; i < units.length; i++) {
    if (!needed.includes(units[i])) keys = keys.concat(removeUnit(item, units[i], request));
  }
  for (let i = 0; i < item.owned.length; i++) {
    if (!item.owned[i].startsWith(mountPointPrefix)) continue;
    const path = item.owned[i].substring(mountPointPrefix.length);
    const unit = mountUnitOf(path);
    if (path == inUse || !units.includes(unit) || needed.includes(unit)) continue;
    if (item.owns(coveredPrefix + path)) {
      removeDirectory(item, path, keys.slice(0), false);
      continue;
    }
    new Step(`remove mount point ${path}`, item.id, `remove the directory "${path}" if it is empty`)
      .needingAll(keys).exec(["rmdir", "--", path], [1]);
  }
  return keys;
}

/** systemd and the kernel name a mount by its canonical path, and `/srv` is a link on hosts such as Fedora CoreOS. */
function pathsOf(request: Request): string[] {
  const paths: string[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const path = pathOf(request.items[i], request.host);
    paths.push(sourceOf(request.items[i]).length > 0 ? canonicalPath(path) : path);
  }
  return paths;
}

function reconcileOrObserve(request: Request, isChanging: bool): Answer[] {
  const paths = pathsOf(request);
  const mounts = new Mounts(request, paths);
  const observed = observePaths(paths);
  const needed: string[][] = [];
  const stopped: string[][] = [];
  const waiting = new Set<string>();
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    needed.push(isChanging ? findNeeded(item, mounts.formerUnits(item)) : []);
    const unit = mountUnitOf(paths[i]);
    const isUncovered = isChanging && mounts.formerUnits(item).includes(unit) &&
      !needed[i].includes(unit);
    stopped.push(isUncovered ? findRunningUsers(unit) : []);
    // A mount at an earlier path stays until each of its users has had its turn in the update.
    const former: string[] = isChanging ? mounts.formerUnits(item) : [];
    for (let k = 0; k < former.length; k++) {
      if (former[k] == unit || findRunningUsers(former[k]).length == 0) continue;
      needed[i].push(former[k]);
      waiting.add(item.id);
    }
    if (isChanging && observed.has(paths[i]) && observed.get(paths[i]).isLink) {
      rejectLink(item, paths[i]);
    }
    if (!isChanging || !mounts.has(item)) continue;
    mounts.check(item);
    if (!mounts.hasUnit(item)) rejectHiddenFiles(item, paths[i], mounts);
  }
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    if (isChanging && mounts.has(item) && !observed.has(paths[i])) createMountPoint(item, paths[i]);
  }
  mounts.callSystemd(isChanging ? "reconcile" : "observe");
  const answers: Answer[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    const path = paths[i];
    const found = observed.has(path) ? observed.get(path) : null;
    const answer = new Answer(item.id).attribute("path", Json.text(pathOf(item, request.host)));
    if (waiting.has(item.id)) answer.again(usersPollMs);
    if (isChanging) {
      startUsers(
        item,
        stopped[i],
        unmount(item, mounts.formerUnits(item), needed[i], request, path),
      );
    }
    if (!mounts.has(item)) {
      forgetUnit(item, answer);
      if (isChanging) change(item, path, found);
      answers.push(report(answer, item, path, found, mounts));
      continue;
    }
    if (isChanging) changeMounted(item, path, found, mounts);
    if (mounts.report(item, answer)) report(answer, item, path, found, mounts);
    answers.push(answer.owned(ownedNow(item, path, mounts)));
  }
  return answers;
}

/**
 * Appends the steps that start the programs that an unmount has stopped, because their restart policies would leave them stopped. A
 * step may fail for a program whose unit is still bound to the mount. That unit changes, so the program's own plugin starts it.
 */
function startUsers(item: Item, units: string[], after: string[]): void {
  for (let i = 0; i < units.length; i++) {
    new Step(`start ${units[i]} after unmount`, item.id, `start ${units[i]}, which uses ${item.id}`)
      .needingAll(after.slice(0)).exec(["systemctl", "--no-block", "start", units[i]], [1, 5]);
  }
}

/** The users of a directory must no longer be bound to the unit of its former mount. */
function forgetUnit(item: Item, answer: Answer): void {
  if (item.attributes.has("unit")) answer.attribute("unit", Json.text(""));
}

/**
 * Rejects a new `source` if the service has already written files to its local directory, because the mount would hide
 * or replace those files.
 */
function rejectHiddenFiles(item: Item, path: string, mounts: Mounts): void {
  if (item.properties.textOr("content", "") == "scratch") return;
  for (let i = 0; i < item.owned.length; i++) {
    const prefix = item.owned[i].startsWith(keptPrefix) ? keptPrefix : ownedPrefix;
    if (!item.owned[i].startsWith(prefix)) continue;
    const written = item.owned[i].substring(prefix.length);
    if (written == path && mounts.isMounted(item)) continue;
    if (probe(["find", written, "-maxdepth", "0", "!", "-empty"], noSuchPath).stdout.length == 0) {
      continue;
    }
    panic(
      `${item.id}: "${written}" has files that the service wrote before it had a source. ` +
        `Copy the files that the service needs to the source, and move "${written}" away`,
    );
  }
}

/** A link is not followed, because a move, a restore or a removal would replace the link instead of the data. */
function rejectLink(item: Item, path: string): void {
  const target = canonicalPath(path);
  panic(`${item.id}: "${path}" is a symbolic link to "${target}". Set path to "${target}"`);
}

function createMountPoint(item: Item, path: string): void {
  new Step(makeKey(path), item.id, `create the directory "${path}"`).owning(mountPointPrefix + path)
    .exec(["mkdir", "-p", "-m", defaultMode, "--", path]);
}

/** Appends the steps that set the mode and owner of the mounted file system before it is used. */
function changeMounted(item: Item, path: string, found: PathStatus | null, mounts: Mounts): void {
  const seen = mounts.isMounted(item) ? found : null;
  setMode(item, path, seen, mounts.stepsOf(item));
  setOwner(item, path, seen, mounts.stepsOf(item));
}

function makeKey(path: string): string {
  return `make directory ${path}`;
}

/** Appends the steps that create the directory, or correct its mode and owner. */
function change(item: Item, path: string, found: PathStatus | null): void {
  const make = makeKey(path);
  const owner = item.properties.textOr("owner", "");
  if (found === null) {
    const needs: string[] = [];
    // The image determines the volume's mode, so a new parent directory keeps the host's users out.
    if (isSharedVolume(item.properties) && isPopulatedByImage(item)) {
      const parent = path.substring(0, path.lastIndexOf("/") + 1);
      needs.push(`make parent of ${path}`);
      new Step(needs[0], item.id, `create the directory "${parent}"`).exec([
        "mkdir",
        "-p",
        "-m",
        "0700",
        "--",
        parent,
      ]);
    }
    new Step(make, item.id, `create the directory "${path}"`).owning(resourceOf(item, path))
      .needingAll(needs)
      .exec(["mkdir", "-p", "-m", modeOf(item), "--", path]);
    if (owner.length > 0) chownStep(item, path, owner).needing(make).exec(chown(path, owner));
    return;
  }
  if (!found.isDirectory) return;
  setMode(item, path, found, []);
  setOwner(item, path, found, []);
}

/** @param found The observed directory, or `null` if it is not mounted yet. */
function setMode(item: Item, path: string, found: PathStatus | null, needs: string[]): void {
  if (!hasOtherMode(item, path, found)) return;
  const why = `set the mode of "${path}" to ${modeOf(item)}`;
  const step = new Step(`set mode of ${path}`, item.id, why).needingAll(needs);
  appendChange(item, path, step, `mode ${modeOf(item)}`, ["chmod", modeOf(item), "--", path]);
}

/** @param found The observed directory, or `null` if it is not mounted yet. */
function setOwner(item: Item, path: string, found: PathStatus | null, needs: string[]): void {
  if (!hasOtherOwner(item, found)) return;
  const owner = item.properties.textOr("owner", "");
  const step = chownStep(item, path, owner).needingAll(needs);
  appendChange(item, path, step, `owner ${owner}`, chown(path, owner));
}

/**
 * Appends a chmod or chown step. For a pre-existing directory it is tried only once, because a network file system may
 * reject it.
 */
function appendChange(item: Item, path: string, step: Step, what: string, argv: string[]): void {
  if (isOwned(item, path)) return step.exec(argv);
  const mark = `${oneTimeChangePrefix}${what} ${path}`;
  if (!item.owns(mark)) step.owning(mark).exec(argv, [1]);
}

function hasOtherMode(item: Item, path: string, found: PathStatus | null): bool {
  const mode = modeOf(item);
  if (found === null) return mode != defaultMode;
  const wanted = parseInt(mode, 8) as i32;
  if (found.mode == wanted) return false;
  if (mode != defaultMode) return true;
  if (!isOwned(item, path) || isPopulatedByImage(item)) return false;
  // The default never reopens a directory that an administrator or a program has restricted, unless the template set that mode.
  const isNarrower = (found.mode & ~wanted & 0o777) == 0;
  if (isNarrower && item.properties.booleanOr("is_closed", false)) return false;
  return !isNarrower || item.owns(modeMark(path, found.mode));
}

/** Records that a directory of ours has its mode from the template, so that removing `mode` restores the default. */
function modeMark(path: string, mode: i32): string {
  return `${templateMode}${mode.toString(8)} ${path}`;
}

/** Whether a container image populates the directory. The image then determines the directory's owner and mode. */
function isPopulatedByImage(item: Item): bool {
  if (item.properties.has("path") && !isSharedVolume(item.properties)) return false;
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    const isUser = relation.side == "target" && relation.isOf("org.khutulun:1.0::Uses");
    if (isUser && relation.other.at("types").asTexts().includes("org.khutulun:1.0::Container")) {
      return true;
    }
  }
  return false;
}

function hasOtherOwner(item: Item, found: PathStatus | null): bool {
  const owner = item.properties.textOr("owner", "");
  return owner.length > 0 && (found === null || !found.isOwnedBy(owner));
}

function chownStep(item: Item, path: string, owner: string): Step {
  return new Step(`set owner of ${path}`, item.id, `change the owner of "${path}" to ${owner}`);
}

function chown(path: string, owner: string): string[] {
  return ["chown", owner, "--", path];
}

function report(
  answer: Answer,
  item: Item,
  path: string,
  found: PathStatus | null,
  mounts: Mounts,
): Answer {
  if (found === null && item.want == "absent") return answer.phase("absent").owned([]);
  if (found === null) return answer.phase("pending", `"${path}" does not exist`).owned(item.owned);
  if (!found.isDirectory) {
    return answer.phase("failed", `"${path}" is not a directory`).owned(item.owned);
  }
  const differs = hasOtherMode(item, path, found) || hasOtherOwner(item, found);
  if (differs || item.attributes.has("as_found")) {
    const text = differs ? `${found.names} ${found.mode.toString(8)}` : "";
    answer.attribute("as_found", Json.text(text));
  }
  const owned = ownedNow(item, path, mounts);
  const mark = modeMark(path, found.mode);
  const isFromTemplate = item.owns(mark) || found.mode == (parseInt(modeOf(item), 8) as i32);
  const isDefault = found.mode == (parseInt(defaultMode, 8) as i32);
  if (isOwned(item, path) && isFromTemplate && !isDefault) owned.push(mark);
  return answer.phase("ready").owned(owned);
}

/**
 * Returns the resources that the item owns: its directory if this plugin created it, marked according to `keep`, and
 * its directories at earlier paths. Those may hold data, so they stay until the item is removed. A directory hidden by
 * a mount has no owner.
 */
function ownedNow(item: Item, path: string, mounts: Mounts): string[] {
  const owned = mounts.ownedBy(item);
  const former = mounts.formerUnits(item);
  const isMade = item.owns(mountPointPrefix + path);
  if (mounts.has(item)) {
    if (isMade || isOwned(item, path)) owned.push(mountPointPrefix + path);
    const hasFiles = item.owns(ownedPrefix + path) || item.owns(coveredPrefix + path);
    if (hasFiles && item.properties.textOr("content", "") == "scratch") {
      owned.push(coveredPrefix + path);
    }
  } else if (isOwned(item, path) || (isMade && !former.includes(mountUnitOf(path)))) {
    owned.push(resourceOf(item, path));
  }
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    const isOfFormer = each.startsWith(mountPointPrefix) &&
      former.includes(mountUnitOf(each.substring(mountPointPrefix.length)));
    const isDirectory = (each.startsWith(ownedPrefix) && each != ownedPrefix + path) ||
      (each.startsWith(keptPrefix) && each != keptPrefix + path);
    const isSet = each.startsWith(oneTimeChangePrefix) && !isObsoleteChange(item, path, each);
    if ((isOfFormer || isDirectory || isSet) && !owned.includes(each)) owned.push(each);
  }
  return owned;
}

/** Whether a resource records a one-time mode or owner change that the template no longer asks for. */
function isObsoleteChange(item: Item, path: string, each: string): bool {
  if (!each.startsWith(oneTimeChangePrefix) || !each.endsWith(` ${path}`)) return false;
  return each != `${oneTimeChangePrefix}mode ${modeOf(item)} ${path}` &&
    each != `${oneTimeChangePrefix}owner ${item.properties.textOr("owner", "")} ${path}`;
}

function addOwned(paths: string[], item: Item): void {
  for (let i = 0; i < item.owned.length; i++) {
    if (item.owned[i].startsWith(ownedPrefix)) {
      paths.push(item.owned[i].substring(ownedPrefix.length));
    }
  }
}

function isOwned(item: Item, path: string): bool {
  return item.owns(ownedPrefix + path) || item.owns(keptPrefix + path);
}

function resourceOf(item: Item, path: string): string {
  return (item.properties.booleanOr("keep", false) ? keptPrefix : ownedPrefix) + path;
}

function pathOf(item: Item, host: Host): string {
  const path = item.properties.textOr("path", `${host.data}/${item.name}`);
  if (!path.startsWith("/") || path.includes("/../") || path.endsWith("/..")) {
    panic(`${item.id}: path must be absolute and without "..", found "${path}"`);
  }
  for (let i = 0; i < path.length; i++) {
    if (path.charCodeAt(i) < 0x20) panic(`${item.id}: path must not contain control characters`);
  }
  return path.length > 1 && path.endsWith("/") ? path.substring(0, path.length - 1) : path;
}

function modeOf(item: Item): string {
  return item.properties.textOr("mode", defaultMode);
}

export function call(): i32 {
  return serve(new Directory());
}
