/** The observed state of a request's units, timers and files. The constructor reads the host, before the first step. */
import { Host, Item, Json, readFile, Request } from "../../plugin-pdk/assemblyscript/mod";
import { fragilePath } from "../_shared/sandbox";
import { Definition } from "./definition";
import { generatorError, runGenerator } from "./generator";
import { JobTimer, timerOf, TimerStamps } from "./job_timer";
import { ineffectiveLimits, isLimited, missingControllers } from "./limits";
import { uptimeMs } from "./loaded_files";
import { PrivateTmp } from "./private_tmp";
import { boundMounts, programText } from "./program_text";
import { findReplaced, replacedIn, ReplacedUnit } from "./replaced_unit";
import { UnitLocation } from "./unit_location";
import { hasStarted } from "./unit_phase";
import { showUnits, systemctl, UnitState } from "./unit_state";
import { unitText } from "./unit_text";
import { anyNeedsWrite, readVariableFiles, VariableFile } from "./variable_files";
import { managerVersion } from "./version";

/** Resource prefix for an invocation that was running when its unit changed, and therefore needs a restart. */
const outdated = "other:outdated:";

/**
 * Resource prefix for an invocation that the agent stopped. If the item is needed again, it starts regardless of its
 * restart policy.
 */
const stoppedByAgent = "other:dismissed:";

export class ObservedUnits {
  private locations: Map<string, UnitLocation> = new Map();
  private states: Map<string, UnitState> = new Map();
  /** The text of each existing unit file, by item id. */
  files: Map<string, string> = new Map();
  variableFiles: Map<string, VariableFile[]> = new Map();
  /** The systemd version. It is queried only if needed, and is 0 otherwise. */
  version: i32 = 0;
  private hasSelinux: bool = false;
  /** The cgroup controllers that systemd cannot use. Queried only if an item has limits. */
  private missing: string[] = [];
  mounts: Map<string, UnitState> = new Map();
  /** The timers of current and former jobs, by item id. */
  timers: Map<string, JobTimer> = new Map();
  stamps: TimerStamps | null = null;
  /** Pre-existing units that items have yet to replace, by item id. */
  replaced: Map<string, ReplacedUnit> = new Map();
  /** The quadlet generator's error for each item whose file exists but produces no unit. */
  generatorErrors: Map<string, string> = new Map();
  privateTmps: Map<string, PrivateTmp> = new Map();
  /** The host's uptime. Read only if an item has reloadable files. */
  sinceBootMs: i64 = 0;

  constructor(readonly request: Request) {
    const units: string[] = [];
    const newUnits: string[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const location = new UnitLocation(item, request.host);
      this.locations.set(item.id, location);
      const text = location.readText();
      if (text !== null) this.files.set(item.id, text);
      this.variableFiles.set(item.id, readVariableFiles(item, request.host));
      // New units are queried with a glob pattern. That does not work for names with a backslash, which is special in
      // patterns.
      const isNew = text === null && item.owned.length == 0 && !location.unit.includes("\\");
      (isNew ? newUnits : units).push(location.unit);
      if (!item.properties.has("job") && !item.owns(`unit:${timerOf(item)}`)) continue;
      const timer = new JobTimer(item, request.host);
      this.timers.set(item.id, timer);
      (timer.currentText.length == 0 && !timer.unit.includes("\\") ? newUnits : units).push(
        timer.unit,
      );
    }
    this.states = showUnits(request.host, units, newUnits);
    this.observeOptionalFacts();
    if (this.timers.size > 0) this.stamps = new TimerStamps(request.host);
    this.findGeneratorErrors();
  }

  /** Finds quadlet files that the generator rejects. */
  private findGeneratorErrors(): void {
    let output: string[] = [];
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      if (!this.files.has(item.id) || !this.isMissing(item)) continue;
      const path = this.locationOf(item).path;
      if (output.length == 0) output = runGenerator(this.request.host, path);
      const why = generatorError(output, path);
      if (why.length > 0) this.generatorErrors.set(item.id, why);
    }
  }

  /** Whether the item has a quadlet for which no unit was generated. */
  isMissing(item: Item): bool {
    return this.locationOf(item).isGenerated && this.stateOf(item).get("LoadState") == "not-found";
  }

  /**
   * Reads the host facts that only some items need. This happens in advance, because observing is forbidden after the
   * first step.
   */
  private observeOptionalFacts(): void {
    const host = this.request.host;
    let needsVersion = false;
    let isOwn = false;
    let hasLimits = false;
    let mounts: string[] = [];
    let isReloaded = false;
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      needsVersion = needsVersion || fragilePath(item.properties.objectOr("sandbox")).length > 0 ||
        variableWithControls(item.properties.objectOr("environment")).length > 0;
      isOwn = isOwn || isOwnProgram(item, host);
      hasLimits = hasLimits || isLimited(item);
      isReloaded = isReloaded || item.properties.objectOr("reload").textOr("files", "").length > 0;
      const state = this.stateOf(item);
      this.privateTmps.set(item.id, new PrivateTmp(this.textOf(item), state));
      if (!state.isLive && hasStarted(state)) mounts = mounts.concat(state.mounts);
      const isDue = item.want == "running" && item.properties.has("replacedUnit") &&
        replacedIn(this.textOf(item)) != item.properties.at("replaces").asText();
      if (isDue) this.replaced.set(item.id, findReplaced(item, host));
    }
    for (let i = 0; i < this.request.items.length; i++) {
      mounts = mounts.concat(this.addedMounts(this.request.items[i]));
    }
    this.mounts = showUnits(host, mounts);
    if (isReloaded) this.sinceBootMs = uptimeMs();
    if (hasLimits) this.missing = missingControllers(host);
    if (needsVersion) this.version = managerVersion(host);
    if (isOwn) this.hasSelinux = readFile("/sys/fs/selinux/enforce") !== null;
  }

  /**
   * Returns an `env` prefix for programs from the template if SELinux is enabled. systemd (`init_t`) may not execute
   * `var_lib_t` files, but `env` may.
   */
  launcher(item: Item): string[] {
    return this.hasSelinux && isOwnProgram(item, this.request.host) ? ["/usr/bin/env"] : [];
  }

  /**
   * Returns the item's definition with inline variables if its unit has that form and defines the same program. Earlier versions
   * wrote such units, and an upgrade must not restart them.
   */
  runningInline(item: Item): Definition | null {
    if (!anyNeedsWrite(this.variableFiles.get(item.id)) || !this.files.has(item.id)) return null;
    const inline = new Definition(item, this.launcher(item), true);
    const text = unitText(item, inline, this.request.host);
    return programText(text) == programText(this.textOf(item)) ? inline : null;
  }

  /** Whether a job still has the unit of a long-running program. That program's run is not a run of the job. */
  isBecomingJob(item: Item): bool {
    const known = this.textOf(item);
    return known.length > 0 && !known.includes("\nType=oneshot\n");
  }

  timerStateOf(item: Item): UnitState {
    const unit = timerOf(item);
    return this.states.has(unit) ? this.states.get(unit) : new UnitState();
  }

  ineffectiveLimitsOf(item: Item): Json {
    return ineffectiveLimits(item, this.request.host, this.missing);
  }

  /**
   * Whether the last invocation predates the current unit, as after an agent crash. This uses invocation ids, as clocks
   * are unreliable.
   */
  isOutdated(item: Item): bool {
    return this.invocationOf(item).length > 0 && item.owned.includes(this.outdatedMark(item));
  }

  outdatedMark(item: Item): string {
    return outdated + this.invocationOf(item);
  }

  wasStoppedByAgent(item: Item): bool {
    return this.currentStopMarks(item).length > 0;
  }

  /** Returns the item's marks of its last stop. If systemd has restarted the program between the plan and the stop, they name earlier invocations. */
  currentStopMarks(item: Item): string[] {
    if (this.invocationOf(item).length == 0) return [];
    if (this.stateOf(item).restarts > 0) {
      return item.owned.filter((each: string): bool => each.startsWith(stoppedByAgent));
    }
    return item.owned.includes(this.stopMark(item)) ? [this.stopMark(item)] : [];
  }

  stopMark(item: Item): string {
    return stoppedByAgent + this.invocationOf(item);
  }

  private invocationOf(item: Item): string {
    return this.stateOf(item).get("InvocationID");
  }

  /** Returns the mounts to which a running program's unit is not bound yet. */
  addedMounts(item: Item): string[] {
    const wanted = item.properties.textsOr("boundTo", []);
    if (wanted.length == 0 || !this.stateOf(item).isLive) return [];
    const bound = boundMounts(this.textOf(item));
    const added: string[] = [];
    for (let i = 0; i < wanted.length; i++) if (!bound.includes(wanted[i])) added.push(wanted[i]);
    return added;
  }

  /** Returns the unit file's current text, or an empty string if the file does not exist. */
  textOf(item: Item): string {
    return this.files.has(item.id) ? this.files.get(item.id) : "";
  }

  stateOf(item: Item): UnitState {
    const unit = this.unitOf(item);
    return this.states.has(unit) ? this.states.get(unit) : new UnitState();
  }

  systemctl(words: string[]): string[] {
    return systemctl(this.request.host, words);
  }

  locationOf(item: Item): UnitLocation {
    return this.locations.get(item.id);
  }

  unitOf(item: Item): string {
    return this.locationOf(item).unit;
  }
}

/**
 * Whether the program is an artifact of the template. Paths with `=` are excluded, because `env` would treat them as
 * variables.
 */
function isOwnProgram(item: Item, host: Host): bool {
  const command = item.properties.textsOr("command", []);
  return host.systemd == "system" && command.length > 0 &&
    command[0].startsWith(`${host.data}/`) && !command[0].includes("=");
}

/**
 * Returns the name of a variable that old systemd versions drop for its control characters, or an empty string if there
 * is none.
 */
export function variableWithControls(environment: Json): string {
  const names = environment.keys();
  for (let i = 0; i < names.length; i++) {
    if (hasControl(environment.at(names[i]).asText())) return names[i];
  }
  return "";
}

/** Whether a string has control characters other than tabs and line feeds. */
function hasControl(text: string): bool {
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if ((code < 0x20 && code != 0x09 && code != 0x0a) || code == 0x7f) return true;
  }
  return false;
}
