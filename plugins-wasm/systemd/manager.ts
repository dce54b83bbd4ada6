import {
  Answer,
  Host,
  Item,
  Json,
  panic,
  readFile,
  Request,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { asUser } from "./as_user";
import { Definition } from "./definition";
import { withEnvironmentFiles } from "./environment_files";
import { askGenerator, generatorCommand, whyRefused } from "./generator";
import { isRunning, tellJob } from "./job_phase";
import { JobSteps } from "./job_steps";
import { JobTimer, Stamps, timerOf } from "./job_timer";
import { journalCommand } from "./journal";
import { idleLimits, idleNote, isLimited, missingControllers, tellLimits } from "./limits";
import { Loaded, restLeftMs, restMs, timesTold, uptimeMs } from "./loaded";
import { LogOptions, Provider } from "./provider";
import { hasStarted, isKilled, tellPhase } from "./unit_phase";
import { programText } from "./program_text";
import { findReplaced, replacedIn, ReplacedUnit } from "./replaced_unit";
import { withSecretValues } from "./secret_values";
import { isForgiven, restartPause } from "./restart_pause";
import { UnitFile } from "./unit_file";
import { UnitPlace } from "./unit_place";
import { showUnits, systemctl, UnitState } from "./unit_state";
import { unitText } from "./unit_text";
import { anyNeedsWrite, readVariableFiles, VariableFile } from "./variable_files";
import { managerVersion } from "./version";
import { Visit } from "./visit";

const reload = "daemon-reload";
/** Resource prefix for an invocation that was running when its unit changed, and therefore needs a restart. */
const outdated = "other:outdated:";

/**
 * Resource prefix for an invocation that the agent stopped. If the item is needed again, it starts regardless of its
 * restart policy.
 */
const dismissed = "other:dismissed:";

const reloadAfterRemoval = "daemon-reload after removal";

/** The first systemd version that accepts all control characters in `Environment=`. */
const controlsFrom: i32 = 248;

/** The exit code of `systemctl start` if the unit does not exist. */
const notFoundExit: i32 = 5;

/** The upper bound on waiting for a stop. The unit's own stop timeout applies first. */
const stopTimeoutMs: i32 = 300_000;

const packagePollMs: i32 = 3_000;

/** The difference between a unit's desired text and its existing file. */
class Difference {
  constructor(
    readonly isChanged: bool,
    /** Whether the change affects the process, and therefore needs a restart. */
    readonly isAnother: bool,
  ) {}
}

/** Runs items as systemd units. */
export class Manager extends Provider {
  private places: Map<string, UnitPlace> = new Map();
  private states: Map<string, UnitState> = new Map();
  /** The text of each existing unit file, by item id. */
  private files: Map<string, string> = new Map();
  private variableFiles: Map<string, VariableFile[]> = new Map();
  /** The systemd version. It is queried only if needed, and is 0 otherwise. */
  private version: i32 = 0;
  private hasSelinux: bool = false;
  /** The cgroup controllers that systemd cannot use. Queried only if an item has limits. */
  private missing: string[] = [];
  private mounts: Map<string, UnitState> = new Map();
  /** The timers of current and former jobs, by item id. */
  private timers: Map<string, JobTimer> = new Map();
  private stamps: Stamps | null = null;
  /** Pre-existing units that items have yet to replace, by item id. */
  private replaced: Map<string, ReplacedUnit> = new Map();
  /** The quadlet generator's error for each item whose file exists but produces no unit. */
  private refused: Map<string, string> = new Map();
  /** The host's uptime. Read only if an item has reloadable files. */
  private sinceBootMs: i64 = 0;
  /** The delay after which each item must be reconciled again. */
  private againMs: Map<string, i64> = new Map();

  constructor(private readonly request: Request) {
    super();
    const units: string[] = [];
    const strangers: string[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const place = new UnitPlace(item, request.host);
      this.places.set(item.id, place);
      const text = place.readText();
      if (text !== null) this.files.set(item.id, text);
      this.variableFiles.set(item.id, readVariableFiles(item, request.host));
      // New units are queried with a glob pattern. That does not work for names with a backslash, which is special in
      // patterns.
      const isNew = text === null && item.owned.length == 0 && !place.unit.includes("\\");
      (isNew ? strangers : units).push(place.unit);
      if (!item.properties.has("job") && !item.owns(`unit:${timerOf(item)}`)) continue;
      const timer = new JobTimer(item, request.host);
      this.timers.set(item.id, timer);
      (timer.known.length == 0 && !timer.unit.includes("\\") ? strangers : units).push(timer.unit);
    }
    this.states = showUnits(request.host, units, strangers);
    this.look();
    if (this.timers.size > 0) this.stamps = new Stamps(request.host);
    this.findRefused();
  }

  /** Finds quadlet files that the generator rejects. */
  private findRefused(): void {
    let said: string[] = [];
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      if (!this.files.has(item.id) || !this.isMissing(item)) continue;
      const path = this.placeOf(item).path;
      if (said.length == 0) said = askGenerator(this.request.host, path);
      const why = whyRefused(said, path);
      if (why.length > 0) this.refused.set(item.id, why);
    }
  }

  /** Whether the item has a quadlet for which no unit was generated. */
  private isMissing(item: Item): bool {
    return this.placeOf(item).isGenerated && this.stateOf(item).get("LoadState") == "not-found";
  }

  /**
   * Reads the host facts that only some items need. This happens in advance, because observing is forbidden after the
   * first step.
   */
  private look(): void {
    const host = this.request.host;
    let isStrange = false;
    let isOwn = false;
    let hasLimits = false;
    let mounts: string[] = [];
    let isReloaded = false;
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      isStrange = isStrange || strangeVariable(item.properties.objectOr("environment")).length > 0;
      isOwn = isOwn || isOwnProgram(item, host);
      hasLimits = hasLimits || isLimited(item);
      isReloaded = isReloaded || item.properties.objectOr("reload").textOr("files", "").length > 0;
      const state = this.stateOf(item);
      if (!state.isLive && hasStarted(state)) mounts = mounts.concat(state.mounts);
      const isDue = item.want == "running" && item.properties.has("replacedUnit") &&
        replacedIn(this.textOf(item)) != item.properties.at("replaces").asText();
      if (isDue) this.replaced.set(item.id, findReplaced(item, host));
    }
    this.mounts = showUnits(host, mounts);
    if (isReloaded) this.sinceBootMs = uptimeMs();
    if (hasLimits) this.missing = missingControllers(host);
    if (isStrange) this.version = managerVersion(host);
    if (isOwn) this.hasSelinux = readFile("/sys/fs/selinux/enforce") !== null;
  }

  override reconcile(item: Item): Answer {
    if (this.replaced.has(item.id) && item.properties.booleanOr("awaitsPackage", false)) {
      return this.awaitPackage(item);
    }
    if (item.want == "running") this.run(item, new Definition(item, this.through(item), false));
    else if (item.want == "stopped") this.halt(item);
    else return this.remove(item);
    return this.withKeys(this.observe(item));
  }

  /**
   * Defers the replacement until the package is installed. The package may start the unit to replace, and a unit is
   * replaced only once.
   */
  private awaitPackage(item: Item): Answer {
    const answer = this.observe(item).again(packagePollMs);
    if (!this.stateOf(item).isLive) {
      const unit = this.replaced.get(item.id).unit;
      answer.phase("pending", `It replaces ${unit} after its packages are installed`);
    }
    return this.withKeys(answer);
  }

  override observe(item: Item): Answer {
    const state = this.stateOf(item);
    if (item.properties.has("job") && item.want == "running") return this.observeJob(item);
    const answer = tellPhase(new Answer(item.id), item, this.unitOf(item), state, this.request.host)
      .attribute("unit", Json.text(this.unitOf(item)));
    tellLimits(answer, item, this.idleOf(item));
    if (this.refused.has(item.id) && item.want == "running") this.tellRefused(item, answer);
    const replaced = replacedIn(this.textOf(item));
    if (replaced.length > 0 || item.attributes.has("replaced")) {
      answer.attribute("replaced", Json.text(replaced));
    }
    const dropIns = state.dropIns(this.unitOf(item));
    if (dropIns.length > 0 || item.attributes.has("drop_ins")) {
      answer.attribute("drop_ins", Json.texts(dropIns));
    }
    if (state.isLive && state.pid > 0) {
      answer.attribute("pid", Json.number(state.pid as f64));
    }
    if (state.restarts > 0 || item.attributes.has("restarts")) {
      answer.attribute("restarts", Json.number(state.restarts as f64));
    }
    if (!this.files.has(item.id)) return answer.owned(this.variableResources(item));
    const owned = this.resourcesOf(item);
    const marks: string[] = [];
    if (this.isOutdated(item)) marks.push(this.mark(item));
    if (!state.isLive && this.isDismissed(item)) marks.push(this.dismissal(item));
    const loaded = new Loaded(item).mark;
    if (loaded.length > 0) marks.push(loaded);
    if (this.againMs.has(item.id)) answer.again(this.againMs.get(item.id) as i32);
    return answer.owned(owned.concat(marks));
  }

  private observeJob(item: Item): Answer {
    const timer = this.timers.get(item.id);
    const isDue = item.properties.at("job").textOr("calendar", "").length > 0;
    const isThere = this.files.has(item.id);
    const isSetUp = isThere && (!isDue || this.timerStateOf(item).isLive);
    const answer = tellJob(new Answer(item.id), this.stateOf(item), isSetUp)
      .attribute("unit", Json.text(this.unitOf(item)));
    tellLimits(answer, item, this.idleOf(item));
    const owned = isThere ? this.resourcesOf(item) : this.variableResources(item);
    return answer.owned(timer.known.length > 0 ? owned.concat(timer.resources()) : owned);
  }

  /** Returns the resources of an item's unit, and its existing variable files. */
  private resourcesOf(item: Item): string[] {
    return this.placeOf(item).resources().concat(this.variableResources(item));
  }

  private variableResources(item: Item): string[] {
    const owned: string[] = [];
    const files = this.variableFiles.get(item.id);
    for (let i = 0; i < files.length; i++) if (files[i].exists) owned.push(`file:${files[i].path}`);
    return owned;
  }

  private tellRefused(item: Item, answer: Answer): void {
    const start = this.stateOf(item).isLive ? "It keeps running, but cannot be restarted: " : "";
    answer.phase("failed", `${start}podman refuses its unit: ${this.refused.get(item.id)}`)
      .fix(
        `Correct the template, or the drop-in files in ${this.placeOf(item).path}.d. ` +
          `For podman's full output, run: ${generatorCommand(this.request.host).join(" ")}`,
      );
  }

  override remove(item: Item): Answer {
    const state = this.stateOf(item);
    const unit = this.unitOf(item);
    // Remove the timer first, because it could start the job again.
    const needs = this.removeTimer(item);
    if (state.isLive) {
      this.step(item, `stop ${unit}`, `stop ${item.id}`).owning(this.dismissal(item))
        .needingAll(needs.slice(0)).gated("stop").within(stopTimeoutMs).joinable().exec(
          this.systemctl(["stop", unit]),
        );
      needs.push(`stop ${unit}`);
    }
    const place = this.placeOf(item);
    if (this.files.has(item.id)) {
      if (!place.isGenerated) {
        this.step(item, `disable ${unit}`, `do not start ${item.id} at boot`)
          .needingAll(needs.slice(0)).joinable()
          .exec(this.systemctl(["--no-reload", "disable", unit]));
        needs.push(`disable ${unit}`);
      }
      this.changeFile(item, new UnitFile(`remove ${unit}`, `remove the systemd unit for ${item.id}`, needs));
      needs.push(`remove ${unit}`);
    }
    this.removeVariableFiles(item, needs, true);
    // A generated unit outlives its quadlet until the next reload, and the agent may have been killed before that
    // reload.
    if (this.files.has(item.id) || place.isGenerated && state.isKnown) {
      this.reloading(item, reloadAfterRemoval, needs.slice(-1));
      this.step(item, `forget ${unit}`, `clear systemd's state of ${item.id}`)
        .needing(reloadAfterRemoval).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    } else if (state.isFailed) {
      this.step(item, `forget ${unit}`, `clear systemd's state of ${item.id}`)
        .needingAll(needs).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    }
    return this.withKeys(new Answer(item.id).phase("absent").owned([]));
  }

  /**
   * Returns a command that runs in its own systemd scope. The scope is visible in `systemctl`, is independent of the
   * agent, and stops with the unit. systemd sets the user's `HOME`, `SHELL` and groups. Health checks get no scope,
   * because systemd would log each run.
   */
  override interact(item: Item, it: Visit): Answer {
    if (it.isCheck) {
      const command = asUser(it.user, it.group, it.argv, it.environment);
      return new Answer(item.id).command(
        withEnvironmentFiles(it.environmentFiles, withSecretValues(it.secretValuesFile, command)),
        it.environment,
        it.directory,
      );
    }
    let argv = ["systemd-run"];
    if (this.request.host.systemd == "user") argv.push("--user");
    argv = argv.concat(["--scope", "--quiet", "--collect"]);
    // From version 258, systemd-run expands "${NAME}" in the command by default.
    if (managerVersion(this.request.host) >= 254) argv.push("--expand-environment=no");
    argv.push(`--description=Command in ${item.id} of ${item.service}`);
    argv.push(`--property=PartOf=${this.unitOf(item)}`);
    if (it.user.length > 0) argv.push(`--uid=${it.user}`);
    if (it.group.length > 0) argv.push(`--gid=${it.group}`);
    argv.push("--");
    const command = withSecretValues(it.secretValuesFile, argv.concat(it.argv));
    return new Answer(item.id)
      .command(withEnvironmentFiles(it.environmentFiles, command), it.environment, it.directory);
  }

  override logs(item: Item, options: LogOptions): Answer {
    const argv = journalCommand(
      item,
      this.placeOf(item),
      this.stateOf(item),
      this.request.host,
      options,
    );
    const answer = new Answer(item.id).command(argv, Json.object(), "");
    return options.isTimed ? answer.lines("journal") : answer;
  }

  /**
   * Writes the changed files, then starts a stopped unit or restarts a unit whose program has changed. Changes that
   * systemd applies on daemon-reload, such as ordering or the restart policy, cause no restart.
   */
  private run(item: Item, it: Definition): void {
    if (it.job.isJob) return this.runJob(item, it);
    const unit = this.unitOf(item);
    const state = this.stateOf(item);
    const known = this.textOf(item);
    const inline = this.runningInline(item);
    const current = inline === null ? it : inline;
    const asked = unitText(item, current, this.request.host);
    const hasOtherVariables = inline === null && anyNeedsWrite(this.variableFiles.get(item.id));
    if (this.refused.has(item.id) && known == asked && !hasOtherVariables) return;
    const isAnother = hasOtherVariables || programText(known) != programText(asked);
    if (isAnother) this.checkEnvironment(item, it);
    const isStarted = isAnother || it.needs.length > 0 ||
      (state.isLive ? it.unwell || this.isOutdated(item) : this.isStartOwed(item, it));
    // Inline variables move to their file only with a start that is due anyway.
    const written = isStarted ? it : current;
    const text = isStarted
      ? unitText(item, it, this.request.host)
      : this.paced(item, current, asked, known);
    const replaced = this.replace(item, it);
    const difference = new Difference(known != text, isAnother);
    const halted = isAnother ? this.endRestarts(item, it) : [] as string[];
    const before = this.removeTimer(item)
      .concat(this.install(item, written, text, difference, replaced.concat(halted)));
    // A quadlet has no unit until the next daemon-reload, and the agent may have been interrupted before that reload.
    const isUnread = known.length > 0 && this.isMissing(item);
    if (before.length > 0 || isUnread || state.get("NeedDaemonReload") == "yes") {
      const key = replaced.length > 0 ? `${reload} after ${replaced[0]}` : reloadOf(it);
      this.reloading(item, key, before);
      before.push(key);
    }
    this.removeVariableFiles(item, before, false);
    const needs = before.concat(it.needs).concat(it.reloadNeeds);
    if (state.isLive) {
      if (!isStarted) {
        this.reload(item, it, needs);
        return this.forgive(item, it);
      }
      this.countAnew(item, it, before, needs);
      // Restarting a mount also restarts the units that require it.
      const others = unit.endsWith(".mount") ? " and the units that use it" : "";
      this.loading(item, it, this.step(item, `restart ${unit}`, `restart ${item.id}${others}`))
        .gated("start").needingAll(needs)
        .within((it.stopMs as i32) + 30_000).joinable()
        .exec(this.systemctl(["restart", unit]), this.okExit(item));
      return;
    }
    if (!isStarted) return;
    if (state.isFailed) {
      this.step(item, `forget ${unit}`, `reset the failed state of ${item.id}`)
        .needingAll(before).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
      needs.push(`forget ${unit}`);
    } else {
      this.countAnew(item, it, before, needs);
    }
    const start = this.loading(item, it, this.step(item, `start ${unit}`, `start ${item.id}`))
      .gated("start").needingAll(needs).joinable();
    // Allow more time for units such as mounts, whose start blocks until they are ready and may wait for a slow server.
    if (it.restart.length == 0) start.within((it.stopMs as i32) + 30_000);
    start.exec(this.systemctl(["start", unit]), this.okExit(item));
  }

  /**
   * Stops a unit in a crash loop before its new text is written, and returns the step's key. Otherwise systemd may start the new
   * version just before our restart, which then interrupts its start-up, such as a database migration or the boot of a machine.
   */
  private endRestarts(item: Item, it: Definition): string[] {
    const state = this.stateOf(item);
    const isFailing = state.restarts > 0 && state.get("ActiveState") == "activating";
    if (!isFailing) return [];
    const unit = this.unitOf(item);
    this.step(item, `stop ${unit}`, `stop ${item.id}, which keeps failing`)
      .owning(this.dismissal(item)).needingAll(it.needs).within(stopTimeoutMs)
      .exec(this.systemctl(["stop", unit]));
    return [`stop ${unit}`];
  }

  /**
   * Returns the item's definition with inline variables if its unit has that form and defines the same program. Earlier versions
   * wrote such units, and an upgrade must not restart them.
   */
  private runningInline(item: Item): Definition | null {
    if (!anyNeedsWrite(this.variableFiles.get(item.id)) || !this.files.has(item.id)) return null;
    const inline = new Definition(item, this.through(item), true);
    const text = unitText(item, inline, this.request.host);
    return programText(text) == programText(this.textOf(item)) ? inline : null;
  }

  /** Appends the steps that remove an item's unused variable files, or all of them. */
  private removeVariableFiles(item: Item, after: string[], isAll: bool): void {
    const files = this.variableFiles.get(item.id);
    for (let i = 0; i < files.length; i++) {
      if (!files[i].exists || (!isAll && files[i].wanted.length > 0)) continue;
      this.step(item, `remove ${files[i].path}`, `remove the environment file for ${item.id}`)
        .needingAll(after.slice(0)).remove(files[i].path);
    }
  }

  /** Writes a job's changed files and manages its timer. A run in progress continues with its old definition. */
  private runJob(item: Item, it: Definition): void {
    const unit = this.unitOf(item);
    const state = this.stateOf(item);
    const known = this.textOf(item);
    const inline = this.runningInline(item);
    const written = it.job.isToRun ? it : inline === null ? it : inline;
    const text = unitText(item, written, this.request.host);
    const steps = this.jobStepsOf(item);
    let before: string[] = [];
    const isOther = known.length > 0 && !known.includes("\nType=oneshot\n");
    // A former run-once job stays active after it exits, which would prevent the timer from starting it.
    const isOver = state.get("SubState") == "exited" && !it.job.isKept;
    if (state.isLive && (isOther || isOver)) {
      const why = isOver
        ? `reset ${item.id} so that it can run again`
        : `stop ${item.id}, which is becoming a job`;
      this.step(item, `stop ${unit}`, why).within(stopTimeoutMs)
        .exec(this.systemctl(["stop", unit]));
      before.push(`stop ${unit}`);
    }
    before = this.install(item, written, text, new Difference(known != text, false), before)
      .concat(steps.install(it, this.stamps!));
    const isUnread = state.get("NeedDaemonReload") == "yes" ||
      this.timerStateOf(item).get("NeedDaemonReload") == "yes";
    if (before.length > 0 || isUnread) {
      const key = reloadOf(it);
      this.reloading(item, key, before);
      before.push(key);
    }
    this.removeVariableFiles(item, before, false);
    const needs = before.concat(it.needs).concat(it.reloadNeeds);
    steps.schedule(it, needs);
    steps.act(it, unit, isRunning(state), needs);
    this.note(steps.keys);
  }

  /** Appends the steps that remove the timer of a former or removed job, and returns their keys. */
  private removeTimer(item: Item): string[] {
    if (!this.timers.has(item.id)) return [];
    const steps = this.jobStepsOf(item);
    const keys = steps.remove();
    this.note(steps.keys);
    return keys;
  }

  private jobStepsOf(item: Item): JobSteps {
    const timer = this.timers.get(item.id);
    return new JobSteps(item, this.request.host, timer, this.timerStateOf(item));
  }

  private timerStateOf(item: Item): UnitState {
    const unit = timerOf(item);
    return this.states.has(unit) ? this.states.get(unit) : new UnitState();
  }

  /** Makes a start step record the current file versions as loaded, so that no reload follows. */
  private loading(item: Item, it: Definition, step: Step): Step {
    const loaded = new Loaded(item);
    const isKnown = it.reloadFiles.length == 0 || loaded.timesOf(it.reloadFiles) >= timesTold;
    return isKnown ? step : step.owning(loaded.after(it.reloadFiles, timesTold));
  }

  /** Signals a running program to reload its changed files, after the minimum delay since its start or last reload. */
  private reload(item: Item, it: Definition, needs: string[]): void {
    const loaded = new Loaded(item);
    const times = loaded.timesOf(it.reloadFiles);
    if (it.reloadFiles.length == 0 || times >= timesTold) return;
    const leftMs = restLeftMs(this.stateOf(item), this.sinceBootMs);
    if (leftMs > 0) {
      this.againMs.set(item.id, leftMs);
      return;
    }
    const unit = this.unitOf(item);
    const why = times == 0
      ? `signal ${item.id} to reload its files`
      : `signal ${item.id} again to reload its files`;
    this.step(item, `reload ${unit}`, why).needingAll(needs)
      .owning(loaded.after(it.reloadFiles, times + 1)).joinable()
      .exec(this.systemctl(["reload", unit]));
    if (times + 1 < timesTold) this.againMs.set(item.id, restMs);
  }

  /**
   * Stops and disables the replaced unit, as late as possible. The new unit file then records the replacement, so the
   * old unit is left alone if an administrator starts it again.
   */
  private replace(item: Item, it: Definition): string[] {
    const replaced = this.replaced.has(item.id) ? this.replaced.get(item.id) : null;
    if (replaced === null || replaced.commands.length == 0) return [];
    const last = replaced.commands.length - 1;
    let needs = it.needs.concat(it.reloadNeeds);
    for (let i = 0; i <= last; i++) {
      const what = i == last ? replaced.unit : `what starts ${replaced.unit}`;
      const target = i == last ? replaced.unit : `the triggers of ${replaced.unit}`;
      this.step(item, `replace ${what}`, `stop and disable ${target}, which ${item.id} replaces`)
        .gated("start").needingAll(needs).within(stopTimeoutMs)
        .exec(this.systemctl(replaced.commands[i]));
      needs = [`replace ${what}`];
    }
    return needs;
  }

  /**
   * Tolerates "unit not found" for a quadlet. If the generator rejected the file, the next observation reports the
   * reason.
   */
  private okExit(item: Item): i32[] {
    return this.placeOf(item).isGenerated ? [notFoundExit] : [];
  }

  /** Rejects a variable that this systemd version would silently drop. */
  private checkEnvironment(item: Item, it: Definition): void {
    const name = strangeVariable(it.environment);
    if (name.length == 0 || this.version == 0 || this.version >= controlsFrom) return;
    panic(
      `${item.id}: environment has a control character in "${name}", such as a Windows line ending. ` +
        `systemd ${this.version} drops such variables; ${controlsFrom} and newer accept them`,
    );
  }

  /**
   * Returns an `env` prefix for programs from the template if SELinux is enabled. systemd (`init_t`) may not execute
   * `var_lib_t` files, but `env` may.
   */
  private through(item: Item): string[] {
    return this.hasSelinux && isOwnProgram(item, this.request.host) ? ["/usr/bin/env"] : [];
  }

  /**
   * Returns the unit text with the restart backoff for a crash-looping program. Manual edits of the unit are reverted.
   */
  private paced(item: Item, it: Definition, asked: string, known: string): string {
    const state = this.stateOf(item);
    const pauseMs = restartPause(it, state, known);
    const text = unitText(item, it, this.request.host, pauseMs);
    return state.isRestarting || text == known ? text : asked;
  }

  /** Resets systemd's restart counter if the program ran for a long time, which also resets the backoff. */
  private forgive(item: Item, it: Definition): void {
    const state = this.stateOf(item);
    if (!state.isRestarting || state.restarts < 2 || it.startLimit > 0 || !isForgiven(state)) {
      return;
    }
    const unit = this.unitOf(item);
    this.step(item, `forget ${unit}`, `reset the restart counter of ${item.id}`)
      .joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
  }

  /** Resets the start counter before a requested start, so that the start limit counts only automatic restarts. */
  private countAnew(item: Item, it: Definition, before: string[], needs: string[]): void {
    if (it.startLimit == 0 || !hasStarted(this.stateOf(item))) return;
    const unit = this.unitOf(item);
    this.step(item, `forget ${unit}`, `reset the start limit counter of ${item.id}`)
      .needingAll(before).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    needs.push(`forget ${unit}`);
  }

  /** Appends the steps that write, link and enable the unit after the steps in `after`. Returns their keys. */
  private install(
    item: Item,
    it: Definition,
    text: string,
    file: Difference,
    after: string[],
  ): string[] {
    const place = this.placeOf(item);
    const unit = place.unit;
    const state = this.stateOf(item);
    const keys: string[] = [];
    const isOutdated = file.isAnother && (hasStarted(state) || state.isLive);
    // Write a supplied unit only after its image is fetched, so that the host can still start the old version during a
    // slow pull.
    const needs = it.text.length > 0 ? after.concat(it.needs) : after;
    const variables = this.variableFiles.get(item.id);
    for (let i = 0; i < variables.length && !it.isInline; i++) {
      if (!variables[i].needsWrite) continue;
      const path = variables[i].path;
      const step = this.step(item, `write ${path}`, `write the environment file for ${item.id}`)
        .needingAll(needs).owning(`file:${path}`);
      if (isOutdated) step.owning(this.mark(item));
      step.write(path, "0600", variables[i].wanted);
      keys.push(`write ${path}`);
    }
    if (file.isChanged) {
      const note = idleNote(this.idleOf(item));
      const owned = place.resources();
      if (isOutdated) owned.push(this.mark(item));
      const why = `write the systemd unit for ${item.id}${note}`;
      this.changeFile(item, new UnitFile(`write ${unit}`, why, needs.concat(keys), owned, text));
      keys.push(`write ${unit}`);
    }
    if (place.isGenerated) return keys;
    if (this.request.host.unitsLinked && !state.isKnown) {
      this.step(item, `link ${unit}`, `link the unit of ${item.id} into systemd`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.systemctl(["--no-reload", "link", place.path]));
      keys.push(`link ${unit}`);
    }
    if ((it.fenced || it.job.isJob) && state.isEnabled) {
      this.step(item, `disable ${unit}`, `do not start ${item.id} at boot`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.systemctl(["--no-reload", "disable", unit]));
      keys.push(`disable ${unit}`);
    }
    // After an interrupted removal, systemd reports a disabled unit as enabled until the next reload.
    const mayBeDisabled = !this.files.has(item.id) || !state.isLive && this.isDismissed(item);
    if (!it.fenced && !it.job.isJob && (!state.isEnabled || mayBeDisabled)) {
      this.step(item, `enable ${unit}`, `start ${item.id} at every boot`)
        .needingAll(keys.slice(0)).joinable().exec(this.systemctl(["--no-reload", "enable", unit]));
      keys.push(`enable ${unit}`);
    }
    return keys;
  }

  private idleOf(item: Item): Json {
    return idleLimits(item, this.request.host, this.missing);
  }

  /**
   * Whether the last invocation predates the current unit, as after an agent crash. This uses invocation ids, as clocks
   * are unreliable.
   */
  private isOutdated(item: Item): bool {
    return this.invocationOf(item).length > 0 && item.owned.includes(this.mark(item));
  }

  private mark(item: Item): string {
    return outdated + this.invocationOf(item);
  }

  private isDismissed(item: Item): bool {
    return this.invocationOf(item).length > 0 && item.owned.includes(this.dismissal(item));
  }

  private dismissal(item: Item): string {
    return dismissed + this.invocationOf(item);
  }

  private invocationOf(item: Item): string {
    return this.stateOf(item).get("InvocationID");
  }

  /** Whether a stopped unit must be started, according to its restart policy. */
  private isStartOwed(item: Item, it: Definition): bool {
    const state = this.stateOf(item);
    // Always start a unit whose program never ran, and a unit that is not a program. The restart policy covers only
    // program exits.
    if (!hasStarted(state) || it.restart.length == 0) return true;
    if (this.isOutdated(item) || this.isDismissed(item) || it.restart == "always") return true;
    // The fence stops a program cleanly, so a clean exit does not mean that the program finished.
    if (it.fenced && it.restart != "no") return true;
    return it.restart == "on-failure" && (state.isFailed || this.isDiskBack(state));
  }

  /**
   * Whether a required mount has returned since the unit stopped. systemd stops a unit with its mount, but does not
   * restart it.
   */
  private isDiskBack(state: UnitState): bool {
    const endedUs = state.time("ActiveExitTimestampMonotonic");
    // If the process exited before the unit left the active state, systemd did not stop it.
    if (state.time("ExecMainExitTimestampMonotonic") <= endedUs) return false;
    const needed = state.mounts;
    for (let i = 0; i < needed.length; i++) {
      const mount = this.mounts.get(needed[i]);
      if (mount.get("ActiveState") != "active") return false;
    }
    for (let i = 0; i < needed.length; i++) {
      if (this.mounts.get(needed[i]).time("ActiveEnterTimestampMonotonic") > endedUs) return true;
    }
    return false;
  }

  private halt(item: Item): void {
    const unit = this.unitOf(item);
    const state = this.stateOf(item);
    if (this.timers.has(item.id)) {
      const steps = this.jobStepsOf(item);
      const disabled = steps.halt();
      this.note(steps.keys);
      // systemd reports the timer as enabled until the next reload.
      if (disabled.length > 0) this.reloading(item, reload, disabled);
    }
    if (state.isEnabled) {
      this.step(item, `disable ${unit}`, `do not start ${item.id} at boot`)
        .joinable().exec(this.systemctl(["--no-reload", "disable", unit]));
      this.reloading(item, reload, [`disable ${unit}`]);
    }
    const known = this.textOf(item);
    const install = this.placeOf(item).isGenerated ? known.indexOf("\n[Install]\n") : -1;
    if (install >= 0) {
      const why = `do not start ${item.id} at boot`;
      const text = known.substring(0, install);
      this.changeFile(item, new UnitFile(`write ${unit}`, why, [], [], text));
      this.reloading(item, reload, [`write ${unit}`]);
    }
    if (state.isLive) {
      this.step(item, `stop ${unit}`, `stop ${item.id}`).gated("stop").within(stopTimeoutMs)
        .joinable().exec(this.systemctl(["stop", unit]));
    } else if (isKilled(state)) {
      this.step(item, `forget ${unit}`, `reset the failed state of ${item.id}, which was killed`)
        .joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    }
  }

  /**
   * Writes or removes a unit file. Changes to a quadlet file are delegated to the calling plugin, which owns the file.
   */
  private changeFile(item: Item, file: UnitFile): void {
    const place = this.placeOf(item);
    if (place.isGenerated) this.leaveToCaller(file);
    else file.change(this.step(item, file.key, file.why), place.path);
  }

  /** Appends a daemon-reload step. Steps with the same key are merged, so all units share one reload. */
  private reloading(item: Item, key: string, after: string[]): void {
    new Step(key, item.id, "reload the systemd configuration").needingAll(after)
      .exec(this.systemctl(["daemon-reload"]));
  }

  /** Returns the unit file's current text, or an empty string if the file does not exist. */
  private textOf(item: Item): string {
    return this.files.has(item.id) ? this.files.get(item.id) : "";
  }

  private stateOf(item: Item): UnitState {
    const unit = this.unitOf(item);
    return this.states.has(unit) ? this.states.get(unit) : new UnitState();
  }

  private systemctl(words: string[]): string[] {
    return systemctl(this.request.host, words);
  }

  private placeOf(item: Item): UnitPlace {
    return this.places.get(item.id);
  }

  private unitOf(item: Item): string {
    return this.placeOf(item).unit;
  }
}

/**
 * Returns the key of a unit's daemon-reload step. Units share one reload, except those that wait for a slow step such
 * as a pull.
 */
function reloadOf(it: Definition): string {
  const last = it.needs.length > 0 ? it.needs[it.needs.length - 1] : "";
  const isLong = it.text.length > 0 && last.length > 0 && !last.startsWith("write ");
  return isLong ? `${reload} after ${last}` : reload;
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
function strangeVariable(environment: Json): string {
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
