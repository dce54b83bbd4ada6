import { Item, Json, Request } from "../../plugin-pdk/assemblyscript/mod";
import { packageFilesOf } from "../_shared/package_files";
import { shellWords } from "../_shared/texts";
import { bootOfStart, currentBoot, recordBoot, withBoot, withoutBoot } from "./boot";
import { formerPrefix, OperationsFolder, recordFiles } from "./folder";
import { formerAddressIn, FormerSources } from "./former_sources";
import { isRepetitionDue, trackRepetition } from "./former_targets";
import { repeatMark, voidPrefix } from "./once";
import { Operation, operationsOf } from "./operation";
import { withoutRestores, withRestores } from "./restores";
import { creating, Roles, rolesOf, starting } from "./roles";
import { SecretVersions } from "./secret_versions";

/** The timeout of a script. */
const scriptMsMax: i32 = 600_000;

/** The version marker of operations that do not rerun when their script or inputs change. */
const unmarked = "-";

/** Tracks an item's completed operations on its host, and plans the operations that are due. */
export class Lifecycle {
  readonly folder: OperationsFolder;
  private readonly roles: Roles;
  private readonly operations: Map<string, Operation>;
  /**
   * Whether the scripts accompany a program that another plugin runs. They then run before its start and after its
   * stop.
   */
  private readonly isBeside: bool;
  /** The host's current boot. Empty if a boot does not rerun `start`, because systemd starts the item's program. */
  private readonly boot: string;
  private readonly secrets: SecretVersions;
  private readonly former: FormerSources;
  /** The content of the teardown file after the steps that are planned so far. */
  private teardown: Json;

  /** Reads the host, so it must be called before the first step. */
  constructor(private readonly item: Item, request: Request) {
    const isBeside = request.options.booleanOr("beside", false);
    const roles = rolesOf(item);
    this.roles = roles;
    const folder = new OperationsFolder(item, request.host, isBeside ? ".operations" : "");
    const operations = operationsOf(item);
    this.folder = folder;
    this.secrets = new SecretVersions(item, folder, operations.values());
    this.former = new FormerSources(
      item,
      folder,
      teardownOf(roles, operations).find(roles.undoing),
    );
    this.teardown = folder.teardown;
    this.operations = operations;
    this.isBeside = isBeside;
    this.boot = !isBeside && operations.has(starting) ? currentBoot() : "";
  }

  /** Returns the operations that are due, in execution order. */
  due(): string[] {
    if (this.item.want == "running") return this.dueToRun();
    const undoing = this.folder.teardown.find(this.roles.undoing);
    if (this.folder.isUndone(this.roles.undoing)) return [];
    const due = this.former.due();
    if (undoing === null) return due;
    const after = undoing.at("after").asText();
    if (after.length == 0 || this.folder.hasBegun(after)) due.push(this.roles.undoing);
    return due;
  }

  /**
   * Returns the operations to run before the item is removed. `delete` is skipped for a moved item, which may still use
   * the resources.
   */
  dueForRemoval(): string[] {
    const due = this.due();
    const deleting = this.roles.deleting;
    const call = this.folder.teardown.find(deleting);
    if (call === null || this.folder.isDone(deleting) || this.item.isMoved) return due;
    const isSetUp = this.folder.hasBegunAny || call.textOr("after", "").length == 0;
    if (this.isBeside || isSetUp) due.push(deleting);
    return due;
  }

  /** Appends the steps that copy the scripts and store the state for later operations. Returns their keys. */
  prepare(): string[] {
    const folder = this.folder;
    const undoing = this.roles.undoing;
    const changing = this.roles.changing;
    const leave = this.former.addedTo(teardownOf(this.roles, this.operations));
    this.teardown = leave;
    const hasOnce = folder.hasOnce;
    const differing = folder.differing(this.operations.values());
    const keys: string[] = [];
    const isUsed = this.operations.size > 0 || folder.exists;
    if (!hasOnce && isUsed) keys.push(folder.writeOnce());
    const paths = differing.keys();
    for (let i = 0; i < paths.length; i++) {
      keys.push(folder.copy(paths[i], differing.get(paths[i])));
    }
    if (leave.toString() != folder.teardown.toString()) keys.push(folder.writeTeardown(leave));
    if (this.isNew() && this.has(changing) && !this.isCurrent(changing)) {
      const why = `record the initial configuration of ${this.item.id}`;
      keys.push(folder.write(`${changing}.done`, "0644", `${this.markOf(changing)}\n`, why));
    }
    if (this.boot.length > 0 && folder.isDone(starting) && bootOfStart(folder).length == 0) {
      keys.push(recordBoot(folder, this.item.id, this.boot));
    }
    const last = this.last();
    const isPermanent = last.length == 0 || last == creating;
    if (isPermanent && folder.isDone(undoing)) keys.push(folder.clearRecord(undoing));
    const repetition = this.has(undoing) ? trackRepetition(this.item, folder) : new Array<string>();
    return keys.concat(repetition).concat(this.secrets.pin());
  }

  /** Appends the steps that run operations in sequence, and returns the keys on which later steps must depend. */
  run(names: string[], after: string[], gate: string): string[] {
    let needs = after;
    for (let i = 0; i < names.length; i++) {
      const name = names[i];
      if (formerAddressIn(name).length > 0) {
        needs = [this.runDeferred(formerAddressIn(name), needs, gate)];
        continue;
      }
      const isLeaving = name == this.roles.undoing || name == this.roles.deleting;
      const call = isLeaving ? this.folder.teardown.at(name) : this.operations.get(name).call();
      const key = `${name} ${this.folder.path}`;
      const argv = [`${this.folder.path}/once`, name, this.markOf(name)];
      const records = this.undoneBy(name).concat(this.voidedBy(name));
      this.folder.step(key, `run "${name}" of ${this.item.id}`, recordFiles(name))
        .needingAll(needs).gated(gate).lasting().within(scriptMsMax).fix(this.fixOf(name))
        .having(this.withIdentity(call.at("variables")))
        .exec(argv.concat([call.at("script").asText()]).concat(records));
      needs = [key];
    }
    return needs;
  }

  /** Whether a teardown on this host, or on the target's former host, may have undone the setup. */
  get mustRepeat(): bool {
    return this.folder.isFlagged ||
      this.has(this.roles.undoing) && isRepetitionDue(this.item, this.folder);
  }

  /** Appends the step that repeats the last setup operation of an item that is up to date, without its teardown. */
  repeat(after: string[]): void {
    const name = this.last();
    if (name.length == 0) return;
    const call = this.operations.get(name).call();
    const why = `repeat "${name}" of ${this.item.id}`;
    this.folder.step(`${repeatMark} ${this.folder.path}`, why, recordFiles(name))
      .needingAll(after).gated("start").lasting().within(scriptMsMax)
      .having(this.withIdentity(call.at("variables")))
      .exec([`${this.folder.path}/once`, name, repeatMark, call.at("script").asText()]);
  }

  /**
   * Returns the operation digests whose change restarts the program. Empty if a `modify` operation handles changes
   * instead.
   */
  content(): Json {
    const content = Json.object();
    if (this.has(this.roles.changing)) return content;
    const names = this.roles.settingUp;
    for (let i = 0; i < names.length; i++) {
      if (names[i] != creating && this.has(names[i])) {
        content.setText(names[i], this.operations.get(names[i]).mark);
      }
    }
    return content;
  }

  /** Appends the steps that run a deferred teardown and remove it from the teardown file. Returns the last key. */
  private runDeferred(address: string, needs: string[], gate: string): string {
    const name = this.roles.undoing;
    const call = this.former.take(address);
    const key = `${name} ${address} ${this.folder.path}`;
    const why = `run "${name}" of ${this.item.id} for its former address ${address}`;
    const argv = [`${this.folder.path}/once`, name, formerPrefix + address];
    this.folder.step(key, why, recordFiles(name))
      .needingAll(needs).gated(gate).lasting().within(scriptMsMax).fix(this.fixOf(name))
      .having(this.withIdentity(call.at("variables")))
      .exec(argv.concat([call.at("script").asText(), call.at("after").asText()]));
    return this.folder.writeRemainingTeardown(this.former.addedTo(this.teardown), key, gate);
  }

  /** Adds the names of the service and its namespace. They are in no marker, so their addition has rerun no script. */
  private withIdentity(variables: Json): Json {
    const all = Json.object().setText("KHUTULUN_NAMESPACE", this.item.json.at("namespace").asText())
      .setText("KHUTULUN_SERVICE", this.item.service);
    const names = variables.keys();
    for (let i = 0; i < names.length; i++) all.set(names[i], variables.at(names[i]));
    return all;
  }

  private fixOf(name: string): string {
    const isLeaving = this.item.want != "running";
    if (!isLeaving) {
      return "Correct the script or its inputs, then deploy the template again; the agent also retries automatically";
    }
    const skip = shellWords(["touch", `${this.folder.path}/${name}.done`]);
    return `Correct the cause; the agent retries automatically. To skip it: ${skip}`;
  }

  private dueToRun(): string[] {
    const names = this.roles.settingUp;
    let due: string[] = [];
    for (let i = 0; i < names.length; i++) {
      if (this.has(names[i]) && (due.length > 0 || this.isOutdated(names[i]))) due.push(names[i]);
    }
    const undoing = this.roles.undoing;
    const isUp = this.folder.isDone(this.last()) && !this.folder.isDone(undoing) &&
      !this.folder.markOf(starting).startsWith(voidPrefix);
    const isReplaced = due.length > 0 && isUp && !this.isOnlyRestored(due) &&
      !this.former.defers(this.folder.markOf(this.last()));
    const deferred = this.former.due();
    if (deferred.length > 0 && due.length == 0 && this.has(this.last())) due.push(this.last());
    due = deferred.concat(due);
    if (isReplaced && !this.isBeside && this.folder.teardown.has(undoing)) due.unshift(undoing);
    // The boot has ended the program, and `stop` could signal another process with the program's former id.
    if (due.length == 0 && this.hasBootedSinceStart()) due.push(starting);
    const changing = this.roles.changing;
    if (!this.isNew() && this.has(changing) && !this.isCurrent(changing)) due.push(changing);
    return due;
  }

  /** Whether operations are due only because of a restore. Their teardown must not run then, because it could delete restored data. */
  private isOnlyRestored(due: string[]): bool {
    for (let i = 0; i < due.length; i++) {
      const recorded = withoutRestores(this.folder.markOf(due[i]));
      if (recorded != withoutRestores(this.markOf(due[i]))) return false;
    }
    return true;
  }

  private hasBootedSinceStart(): bool {
    const before = bootOfStart(this.folder);
    return this.boot.length > 0 && before.length > 0 && before != this.boot;
  }

  private has(name: string): bool {
    return this.operations.has(name);
  }

  /** Returns the item's last setup operation, or an empty string if it has none. */
  private last(): string {
    return lastSetupOf(this.roles, this.operations);
  }

  /** Whether the item's first operation has not succeeded yet. */
  private isNew(): bool {
    const names = this.roles.settingUp;
    for (let i = 0; i < names.length; i++) {
      if (this.has(names[i])) return !this.folder.isDone(names[i]);
    }
    return !this.folder.isDone(this.roles.changing);
  }

  /**
   * Whether a setup operation must run. If the item has an operation for changes, a changed script does not rerun the
   * setup.
   */
  private isOutdated(name: string): bool {
    if (!this.folder.isDone(name)) return true;
    if (name == creating) return false;
    if (!this.has(this.roles.changing)) return !this.isCurrent(name);
    return name == starting && !this.folder.markOf(name).startsWith(this.startPrefix());
  }

  /** Returns the part of the marker of `start` whose change requires a restart, even if the item has an operation for changes. */
  private startPrefix(): string {
    const packageFiles = packageFilesOf(this.item);
    return `${this.item.revision}${packageFiles.length > 0 ? "+" : ""}${packageFiles}.`;
  }

  private isCurrent(name: string): bool {
    return withoutBoot(this.folder.markOf(name)) == withoutBoot(this.markOf(name));
  }

  /** Returns the operations whose success records are invalidated when this operation starts. */
  private undoneBy(name: string): string[] {
    const names = this.roles.settingUp;
    if (name == this.roles.undoing) {
      const last = this.folder.teardown.at(name).at("after").asText();
      return last.length == 0 || last == creating ? [] : [last];
    }
    if (name == this.roles.deleting) return names;
    const at = names.indexOf(name);
    if (at < 0) return [];
    const others = names.slice(at + 1);
    if (this.has(this.roles.undoing)) others.push(this.roles.undoing);
    if (this.has(this.roles.deleting)) others.push(this.roles.deleting);
    return others;
  }

  /**
   * Returns the wrapper's arguments for the records whose effects this operation may overwrite, even if it fails. A rollback then
   * reruns their scripts. The records are not deleted, because the item would look new.
   */
  private voidedBy(name: string): string[] {
    const changing = this.roles.changing;
    const names = this.roles.settingUp;
    if (name == creating || name != changing && !names.includes(name)) return [];
    const voided = [voidPrefix + name];
    // The version that a rollback restores may have an operation for changes although this version has none, or the reverse.
    if (name == changing) {
      for (let i = 0; i < names.length; i++) {
        if (names[i] != creating && names[i] != starting) voided.push(voidPrefix + names[i]);
      }
    } else if (!this.has(changing) && this.folder.isDone(changing)) {
      voided.push(voidPrefix + changing);
    }
    return voided;
  }

  /** Returns the version marker that is recorded when the operation succeeds. */
  private markOf(name: string): string {
    if (name == creating || name == this.roles.undoing || name == this.roles.deleting) {
      return unmarked;
    }
    const own = this.has(name) ? this.operations.get(name).mark : unmarked;
    if (name == starting) return withBoot(this.startPrefix() + own, this.boot);
    if (name != this.roles.changing) return withRestores(own, this.item);
    const marks: string[] = [own];
    const names = this.roles.settingUp;
    for (let i = 0; i < names.length; i++) {
      if (names[i] != creating && this.has(names[i])) {
        marks.push(this.operations.get(names[i]).mark);
      }
    }
    return marks.join(".");
  }
}

function lastSetupOf(roles: Roles, operations: Map<string, Operation>): string {
  const names = roles.settingUp;
  for (let i = names.length - 1; i >= 0; i--) if (operations.has(names[i])) return names[i];
  return "";
}

/** Returns the calls of an item's teardown operations, by name. */
function teardownOf(roles: Roles, operations: Map<string, Operation>): Json {
  const teardown = Json.object();
  const names = [roles.undoing, roles.deleting];
  for (let i = 0; i < names.length; i++) {
    if (!operations.has(names[i])) continue;
    const call = operations.get(names[i]).call();
    teardown.set(names[i], call.setText("after", lastSetupOf(roles, operations)));
  }
  return teardown;
}
