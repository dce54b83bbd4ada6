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
import { generatorCommand, generatorError, runGenerator } from "./generator";
import { isRunning, reportJob } from "./job_phase";
import { JobSteps } from "./job_steps";
import { JobTimer, timerOf, TimerStamps } from "./job_timer";
import { journalCommand } from "./journal";
import {
  ineffectiveLimits,
  ineffectiveSuffix,
  isLimited,
  missingControllers,
  reportLimits,
} from "./limits";
import {
  LoadedFiles,
  remainingDelayMs,
  signalCount,
  signalDelayMs,
  uptimeMs,
} from "./loaded_files";
import { probeExists } from "../_shared/probe";
import { runDependency, runDescription } from "../_shared/unit_syntax";
import { PrivateTmp, recreateScript } from "./private_tmp";
import { LogOptions, Provider } from "./provider";
import { hasStarted, isKilled, reportPhase } from "./unit_phase";
import { boundMounts, losesMount, programText } from "./program_text";
import { findReplaced, replacedIn, ReplacedUnit } from "./replaced_unit";
import { fragilePath, fragilePathsFrom } from "../_shared/sandbox";
import { sandboxedCommand } from "./sandboxed_command";
import { withSecretValues } from "./secret_values";
import { ranLongEnough, restartBackoffMs } from "./restart_backoff";
import { UnitFileChange } from "./unit_file";
import { UnitLocation } from "./unit_location";
import { showUnits, systemctl, UnitState } from "./unit_state";
import { unitText } from "./unit_text";
import { anyNeedsWrite, readVariableFiles, VariableFile } from "./variable_files";
import { managerVersion } from "./version";
import { ExecRequest } from "./exec_request";
import { nextStartLines, nextStartLinesIn } from "./next_start";

/** A little more than systemd's default timeout for `ExecReload`. */
const reloadTimeoutMs: i32 = 100_000;

const reload = "daemon-reload";
/** Resource prefix for an invocation that was running when its unit changed, and therefore needs a restart. */
const outdated = "other:outdated:";

/**
 * Resource prefix for an invocation that the agent stopped. If the item is needed again, it starts regardless of its
 * restart policy.
 */
const stoppedByAgent = "other:dismissed:";

const reloadAfterRemoval = "daemon-reload after removal";

/** The first systemd version that accepts all control characters in `Environment=`. */
const controlsFrom: i32 = 248;

/** The exit code of `systemctl start` if the unit does not exist. */
const notFoundExit: i32 = 5;

/** Longer than systemd's default of 90 s, so that systemd decides whether a slow start has failed. */
const startTimeoutMs: i32 = 120_000;

/** The upper bound on waiting for a stop. The unit's own stop timeout applies first. */
const stopTimeoutMs: i32 = 300_000;

const packagePollMs: i32 = 3_000;

/** The difference between a unit's desired text and its existing file. */
class Difference {
  constructor(
    readonly isChanged: bool,
    /** Whether the change affects the process, and therefore needs a restart. */
    readonly needsRestart: bool,
  ) {}
}

/** Runs items as systemd units. */
export class SystemdProvider extends Provider {
  private locations: Map<string, UnitLocation> = new Map();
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
  private stamps: TimerStamps | null = null;
  /** Pre-existing units that items have yet to replace, by item id. */
  private replaced: Map<string, ReplacedUnit> = new Map();
  /** The quadlet generator's error for each item whose file exists but produces no unit. */
  private generatorErrors: Map<string, string> = new Map();
  private privateTmps: Map<string, PrivateTmp> = new Map();
  /** The host's uptime. Read only if an item has reloadable files. */
  private sinceBootMs: i64 = 0;
  /** The delay after which each item must be reconciled again. */
  private requeueAfterMs: Map<string, i64> = new Map();

  constructor(private readonly request: Request) {
    super();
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
    if (request.verb == "reconcile") this.checkPodman();
  }

  /** Ends the call if a running container is due for a restart, and podman does not answer. The container would stop and not start. */
  private checkPodman(): void {
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      const name = item.properties.objectOr("unit").textOr("container", "");
      if (
        name == "" || item.properties.has("job") || !this.stateOf(item).isLive ||
        this.runningInline(item) !== null
      ) continue;
      const asked = unitText(item, new Definition(item, [], false), this.request.host);
      if (
        this.isOutdated(item) || anyNeedsWrite(this.variableFiles.get(item.id)) ||
        programText(this.textOf(item)) != programText(asked)
      ) {
        probeExists(["podman", "container", "exists", name]);
        return;
      }
    }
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
  private isMissing(item: Item): bool {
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

  override reconcile(item: Item): Answer {
    if (this.replaced.has(item.id) && item.properties.booleanOr("awaitsPackage", false)) {
      return this.awaitPackage(item);
    }
    if (item.want == "running" || item.want == "stopped") this.recreatePrivateTmp(item);
    if (item.want == "running") this.run(item, new Definition(item, this.launcher(item), false));
    else if (item.want == "stopped") this.stop(item);
    else return this.remove(item);
    return this.withKeys(this.observe(item));
  }

  private recreatePrivateTmp(item: Item): void {
    const missing = this.privateTmps.get(item.id).missing;
    // A full disk must not prevent a stop.
    const okExit: i32[] = item.want == "running" ? [] : [1];
    for (let i = 0; i < missing.length; i++) {
      const key = `create ${missing[i]}`;
      this.step(item, key, `recreate the deleted temporary directory of ${item.id}`)
        .exec(["sh", "-ec", recreateScript, missing[i]], okExit);
      this.prerequisites.push(key);
    }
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
    const answer = reportPhase(
      new Answer(item.id),
      item,
      this.unitOf(item),
      state,
      this.request.host,
    )
      .attribute("unit", Json.text(this.unitOf(item)));
    reportLimits(answer, item, this.ineffectiveLimitsOf(item));
    this.privateTmps.get(item.id).report(answer, item);
    if (this.generatorErrors.has(item.id) && item.want == "running") {
      this.reportGeneratorError(item, answer);
    }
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
    const timer = this.timerResources(item);
    if (!this.files.has(item.id)) return answer.owned(this.variableResources(item).concat(timer));
    const owned = this.resourcesOf(item).concat(timer);
    const marks: string[] = [];
    if (this.isOutdated(item)) marks.push(this.outdatedMark(item));
    if (!state.isLive && this.wasStoppedByAgent(item)) marks.push(this.stopMark(item));
    const loaded = new LoadedFiles(item).mark;
    if (loaded.length > 0) marks.push(loaded);
    if (this.requeueAfterMs.has(item.id)) answer.again(this.requeueAfterMs.get(item.id) as i32);
    return answer.owned(owned.concat(marks));
  }

  private observeJob(item: Item): Answer {
    const isDue = item.properties.at("job").textOr("calendar", "").length > 0;
    const isThere = this.files.has(item.id);
    const isSetUp = isThere && (!isDue || this.timerStateOf(item).isLive);
    const state: UnitState | null = this.isBecomingJob(item) ? null : this.stateOf(item);
    const answer = reportJob(new Answer(item.id), state, isSetUp)
      .attribute("unit", Json.text(this.unitOf(item)));
    reportLimits(answer, item, this.ineffectiveLimitsOf(item));
    const owned = isThere ? this.resourcesOf(item) : this.variableResources(item);
    return answer.owned(owned.concat(this.timerResources(item)));
  }

  /** Returns the resources of an item's timer, if the timer exists. A stopped job keeps its timer. */
  private timerResources(item: Item): string[] {
    const exists = this.timers.has(item.id) && this.timers.get(item.id).currentText.length > 0;
    return exists ? this.timers.get(item.id).resources() : [];
  }

  /** Returns the resources of an item's unit, and its existing variable files. */
  private resourcesOf(item: Item): string[] {
    return this.locationOf(item).resources().concat(this.variableResources(item));
  }

  private variableResources(item: Item): string[] {
    const owned: string[] = [];
    const files = this.variableFiles.get(item.id);
    for (let i = 0; i < files.length; i++) if (files[i].exists) owned.push(`file:${files[i].path}`);
    return owned;
  }

  private reportGeneratorError(item: Item, answer: Answer): void {
    const start = this.stateOf(item).isLive ? "It keeps running, but cannot be restarted: " : "";
    answer.phase("failed", `${start}podman refuses its unit: ${this.generatorErrors.get(item.id)}`)
      .fix(
        `Correct the template or compose file, or the drop-in files in ${
          this.locationOf(item).path
        }.d. ` +
          `For podman's full output, run: ${generatorCommand(this.request.host).join(" ")}`,
      );
  }

  override remove(item: Item): Answer {
    const state = this.stateOf(item);
    const unit = this.unitOf(item);
    this.recreatePrivateTmp(item);
    // Remove the timer first, because it could start the job again.
    const needs = this.removeTimer(item);
    if (state.isLive) {
      this.step(item, `stop ${unit}`, `stop ${item.id}`).owning(this.stopMark(item))
        .needingAll(needs.slice(0)).gated("stop").within(stopTimeoutMs).joinable().exec(
          this.systemctl(["stop", unit]),
        );
      needs.push(`stop ${unit}`);
    }
    const location = this.locationOf(item);
    if (this.files.has(item.id)) {
      if (!location.isGenerated) {
        this.step(item, `disable ${unit}`, `disable the start of ${item.id} at boot`)
          .needingAll(needs.slice(0)).joinable()
          .exec(this.systemctl(["--no-reload", "disable", unit]));
        needs.push(`disable ${unit}`);
      }
      this.changeFile(
        item,
        new UnitFileChange(`remove ${unit}`, `remove the systemd unit for ${item.id}`, needs),
      );
      needs.push(`remove ${unit}`);
    }
    this.removeVariableFiles(item, needs, true);
    // The reload is shared with items that may wait for other hosts, so teardown scripts do not wait for it.
    const stopped = Json.object().set("stopped", Json.texts(needs));
    // A generated unit outlives its quadlet until the next reload, and the agent may have been killed before that
    // reload.
    if (this.files.has(item.id) || location.isGenerated && state.isKnown) {
      this.daemonReload(item, reloadAfterRemoval, needs.slice(-1));
      this.step(item, `forget ${unit}`, `clear systemd's state of ${item.id}`)
        .needing(reloadAfterRemoval).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    } else if (state.isFailed) {
      this.step(item, `forget ${unit}`, `clear systemd's state of ${item.id}`)
        .needingAll(needs).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    }
    return this.withKeys(new Answer(item.id).phase("absent").owned([]), stopped);
  }

  /**
   * Returns a command that runs in its own systemd scope. The scope is visible in `systemctl`, is independent of the
   * agent, and stops with the unit. systemd sets the user's `HOME`, `SHELL` and groups. Health checks get no scope,
   * because systemd would log each run.
   */
  override interact(item: Item, execRequest: ExecRequest): Answer {
    if (execRequest.isSandboxed) {
      const argv = sandboxedCommand(item, execRequest, this.unitOf(item), this.request.host);
      return new Answer(item.id).command(argv, Json.object(), "/");
    }
    if (execRequest.isCheck) {
      const command = asUser(
        execRequest.user,
        execRequest.group,
        execRequest.argv,
        execRequest.environment,
      );
      return new Answer(item.id).command(
        withEnvironmentFiles(
          execRequest.environmentFiles,
          withSecretValues(execRequest.secretValuesFile, command),
        ),
        execRequest.environment,
        execRequest.directory,
      );
    }
    let argv = ["systemd-run"];
    if (this.request.host.systemd == "user") argv.push("--user");
    argv = argv.concat(["--scope", "--quiet", "--collect"]);
    // From version 258, systemd-run expands "${NAME}" in the command by default.
    if (managerVersion(this.request.host) >= 254) argv.push("--expand-environment=no");
    argv.push(runDescription(`Command in ${item.id} of ${item.service}`));
    argv.push(runDependency("PartOf", this.unitOf(item)));
    if (execRequest.user.length > 0) argv.push(`--uid=${execRequest.user}`);
    if (execRequest.group.length > 0) argv.push(`--gid=${execRequest.group}`);
    argv.push("--");
    const command = withSecretValues(execRequest.secretValuesFile, argv.concat(execRequest.argv));
    return new Answer(item.id)
      .command(
        withEnvironmentFiles(execRequest.environmentFiles, command),
        execRequest.environment,
        execRequest.directory,
      );
  }

  override logs(item: Item, options: LogOptions): Answer {
    const argv = journalCommand(
      item,
      this.locationOf(item),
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
  private run(item: Item, definition: Definition): void {
    this.checkSandbox(item, definition);
    if (definition.job.isJob) return this.runJob(item, definition);
    const unit = this.unitOf(item);
    const state = this.stateOf(item);
    const known = this.textOf(item);
    const inline = this.runningInline(item);
    const current = inline === null ? definition : inline;
    if (state.isLive) current.nextStart = nextStartLinesIn(known);
    const asked = unitText(item, current, this.request.host);
    const hasOtherVariables = inline === null && anyNeedsWrite(this.variableFiles.get(item.id));
    if (this.generatorErrors.has(item.id) && known == asked && !hasOtherVariables) return;
    const needsRestart = hasOtherVariables || programText(known) != programText(asked) ||
      losesMount(known, asked) || this.precedesMount(item);
    if (needsRestart) this.checkEnvironment(item, definition);
    const isStarted = needsRestart || definition.needs.length > 0 ||
      (state.isLive
        ? definition.isUnhealthy || this.isOutdated(item)
        : this.needsStart(item, definition));
    if (isStarted) definition.nextStart = nextStartLines(item.properties);
    // Inline variables move to their file only with a start that is due anyway.
    const written = isStarted ? definition : current;
    const text = isStarted
      ? unitText(item, definition, this.request.host)
      : this.withBackoff(item, current, asked, known);
    const replaced = this.replace(item, definition);
    const difference = new Difference(known != text, needsRestart);
    const halted = needsRestart ? this.stopCrashLoop(item, definition) : [] as string[];
    const before = this.removeTimer(item)
      .concat(this.install(item, written, text, difference, replaced.concat(halted)));
    // A quadlet has no unit until the next daemon-reload, and the agent may have been interrupted before that reload.
    const isUnread = known.length > 0 && this.isMissing(item);
    if (before.length > 0 || isUnread || state.get("NeedDaemonReload") == "yes") {
      const key = replaced.length > 0 ? `${reload} after ${replaced[0]}` : reloadOf(definition);
      this.daemonReload(item, key, before);
      before.push(key);
    }
    this.removeVariableFiles(item, before, false);
    const needs = before.concat(definition.needs).concat(definition.reloadNeeds);
    if (state.isLive) {
      if (!isStarted) {
        this.reload(item, definition, needs);
        return this.resetBackoff(item, definition);
      }
      this.resetStartLimit(item, definition, before, needs);
      // Restarting a mount also restarts the units that require it.
      const others = unit.endsWith(".mount") ? " and the units that use it" : "";
      this.markLoaded(
        item,
        definition,
        this.step(item, `restart ${unit}`, `restart ${item.id}${others}`),
      )
        .gated("start").needingAll(needs)
        .within((definition.stopMs as i32) + startTimeoutMs).joinable()
        .exec(this.systemctl(["restart", unit]), this.okExit(item));
      return;
    }
    if (!isStarted) return;
    if (state.isFailed) {
      this.step(item, `forget ${unit}`, `reset the failed state of ${item.id}`)
        .needingAll(before).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
      needs.push(`forget ${unit}`);
    } else {
      this.resetStartLimit(item, definition, before, needs);
    }
    const start = this.markLoaded(
      item,
      definition,
      this.step(item, `start ${unit}`, `start ${item.id}`),
    )
      .gated("start").needingAll(needs).within(startTimeoutMs).joinable();
    // Allow more time for units such as mounts, whose start blocks until they are ready and may wait for a slow server.
    if (definition.restart.length == 0) start.within((definition.stopMs as i32) + startTimeoutMs);
    start.exec(this.systemctl(["start", unit]), this.okExit(item));
  }

  /**
   * Stops a unit in a crash loop before its new text is written, and returns the step's key. Otherwise systemd may start the new
   * version just before our restart, which then interrupts its start-up, such as a database migration or the boot of a machine.
   */
  private stopCrashLoop(item: Item, definition: Definition): string[] {
    const state = this.stateOf(item);
    const isFailing = state.restarts > 0 && state.get("ActiveState") == "activating";
    if (!isFailing) return [];
    const unit = this.unitOf(item);
    this.step(item, `stop ${unit}`, `stop ${item.id}, which keeps failing`)
      .owning(this.stopMark(item)).needingAll(definition.needs).within(stopTimeoutMs)
      .exec(this.systemctl(["stop", unit]));
    return [`stop ${unit}`];
  }

  /**
   * Returns the item's definition with inline variables if its unit has that form and defines the same program. Earlier versions
   * wrote such units, and an upgrade must not restart them.
   */
  private runningInline(item: Item): Definition | null {
    if (!anyNeedsWrite(this.variableFiles.get(item.id)) || !this.files.has(item.id)) return null;
    const inline = new Definition(item, this.launcher(item), true);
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
  private runJob(item: Item, definition: Definition): void {
    const unit = this.unitOf(item);
    const state = this.stateOf(item);
    const known = this.textOf(item);
    const inline = this.runningInline(item);
    const written = definition.job.isToRun ? definition : inline === null ? definition : inline;
    const text = unitText(item, written, this.request.host);
    const steps = this.jobStepsOf(item);
    let before: string[] = [];
    // A former run-once job stays active after it exits, which would prevent the timer from starting it.
    const isOver = state.get("SubState") == "exited" && !definition.job.isKept;
    if (state.isLive && (this.isBecomingJob(item) || isOver)) {
      const why = isOver
        ? `reset ${item.id} so that it can run again`
        : `stop ${item.id}, which is becoming a job`;
      const stop = this.step(item, `stop ${unit}`, why).within(stopTimeoutMs);
      // Without the gate, the step would count as a part of the build, which runs while the item waits for a dependency.
      if (definition.builds.length > 0) stop.gated("start").needingAll(definition.builds);
      stop.exec(this.systemctl(["stop", unit]));
      before.push(`stop ${unit}`);
    }
    before = this.install(item, written, text, new Difference(known != text, false), before)
      .concat(steps.install(definition, this.stamps!));
    const isUnread = state.get("NeedDaemonReload") == "yes" ||
      this.timerStateOf(item).get("NeedDaemonReload") == "yes";
    if (before.length > 0 || isUnread) {
      const key = reloadOf(definition);
      this.daemonReload(item, key, before);
      before.push(key);
    }
    this.removeVariableFiles(item, before, false);
    const needs = before.concat(definition.needs).concat(definition.reloadNeeds);
    steps.schedule(definition, needs);
    steps.handleRequests(definition, unit, isRunning(state), needs);
    this.recordKeys(steps.keys);
  }

  /** Whether a job still has the unit of a long-running program. That program's run is not a run of the job. */
  private isBecomingJob(item: Item): bool {
    const known = this.textOf(item);
    return known.length > 0 && !known.includes("\nType=oneshot\n");
  }

  /** Appends the steps that remove the timer of a former or removed job, and returns their keys. */
  private removeTimer(item: Item): string[] {
    if (!this.timers.has(item.id)) return [];
    const steps = this.jobStepsOf(item);
    const keys = steps.remove();
    this.recordKeys(steps.keys);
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
  private markLoaded(item: Item, definition: Definition, step: Step): Step {
    const loaded = new LoadedFiles(item);
    const isKnown = definition.reloadFiles.length == 0 ||
      loaded.timesOf(definition.reloadFiles) >= signalCount;
    return isKnown ? step : step.owning(loaded.after(definition.reloadFiles, signalCount));
  }

  /** Signals a running program to reload its changed files, after the minimum delay since its start or last reload. */
  private reload(item: Item, definition: Definition, needs: string[]): void {
    const loaded = new LoadedFiles(item);
    const times = loaded.timesOf(definition.reloadFiles);
    if (definition.reloadFiles.length == 0 || times >= signalCount) return;
    const state = this.stateOf(item);
    const unit = this.unitOf(item);
    // The template's own command waits for the program, so it needs neither a delay nor a repetition.
    if (definition.settings.has("ExecReload")) {
      if (loaded.isReloaded(definition.reloadFiles, state)) return;
      this.step(item, `reload ${unit}`, `reload ${item.id}`).needingAll(needs)
        .owning(loaded.beforeCommand(definition.reloadFiles, state)).within(reloadTimeoutMs)
        .exec(this.systemctl(["reload", unit]));
      return;
    }
    const leftMs = remainingDelayMs(state, this.sinceBootMs);
    if (leftMs > 0) {
      this.requeueAfterMs.set(item.id, leftMs);
      return;
    }
    const why = times == 0
      ? `signal ${item.id} to reload its files`
      : `signal ${item.id} again to reload its files`;
    this.step(item, `reload ${unit}`, why).needingAll(needs)
      .owning(loaded.after(definition.reloadFiles, times + 1)).joinable()
      .exec(this.systemctl(["reload", unit]));
    if (times + 1 < signalCount) this.requeueAfterMs.set(item.id, signalDelayMs);
  }

  /**
   * Stops and disables the replaced unit, as late as possible. The new unit file then records the replacement, so the
   * old unit is left alone if an administrator starts it again.
   */
  private replace(item: Item, definition: Definition): string[] {
    const replaced = this.replaced.has(item.id) ? this.replaced.get(item.id) : null;
    if (replaced === null || replaced.commands.length == 0) return [];
    const last = replaced.commands.length - 1;
    let needs = definition.needs.concat(definition.reloadNeeds);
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
    return this.locationOf(item).isGenerated ? [notFoundExit] : [];
  }

  /** Rejects a directory that this systemd version cannot mount. */
  private checkSandbox(item: Item, definition: Definition): void {
    const path = fragilePath(definition.sandbox);
    if (path.length == 0 || this.version < fragilePathsFrom) return;
    panic(
      `${item.id}: systemd ${this.version} cannot mount "${path}" into a sandbox, because the path has a quote or a ` +
        "control character. Use another path, or set sandbox to false",
    );
  }

  /** Rejects a variable that this systemd version would silently drop. */
  private checkEnvironment(item: Item, definition: Definition): void {
    const name = variableWithControls(definition.environment);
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
  private launcher(item: Item): string[] {
    return this.hasSelinux && isOwnProgram(item, this.request.host) ? ["/usr/bin/env"] : [];
  }

  /**
   * Returns the unit text with the restart backoff for a crash-looping program. Manual edits of the unit are reverted.
   */
  private withBackoff(item: Item, definition: Definition, asked: string, known: string): string {
    const state = this.stateOf(item);
    const pauseMs = restartBackoffMs(definition, state, known);
    const text = unitText(item, definition, this.request.host, pauseMs);
    return state.isRestarting || text == known ? text : asked;
  }

  /** Resets systemd's restart counter if the program ran for a long time, which also resets the backoff. */
  private resetBackoff(item: Item, definition: Definition): void {
    const state = this.stateOf(item);
    if (
      !state.isRestarting || state.restarts < 2 || definition.startLimit > 0 ||
      !ranLongEnough(state)
    ) {
      return;
    }
    const unit = this.unitOf(item);
    this.step(item, `forget ${unit}`, `reset the restart counter of ${item.id}`)
      .joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
  }

  /** Resets the start counter before a requested start, so that the start limit counts only automatic restarts. */
  private resetStartLimit(
    item: Item,
    definition: Definition,
    before: string[],
    needs: string[],
  ): void {
    if (definition.startLimit == 0 || !hasStarted(this.stateOf(item))) return;
    const unit = this.unitOf(item);
    this.step(item, `forget ${unit}`, `reset the start limit counter of ${item.id}`)
      .needingAll(before).joinable().exec(this.systemctl(["reset-failed", unit]), [1]);
    needs.push(`forget ${unit}`);
  }

  /** Appends the steps that write, link and enable the unit after the steps in `after`. Returns their keys. */
  private install(
    item: Item,
    definition: Definition,
    text: string,
    file: Difference,
    after: string[],
  ): string[] {
    const location = this.locationOf(item);
    const unit = location.unit;
    const state = this.stateOf(item);
    const keys: string[] = [];
    const isOutdated = file.needsRestart && (hasStarted(state) || state.isLive);
    // Write a unit only after its image is fetched or its folder is built, so that the host can still start the old version
    // meanwhile.
    const needs = after.concat(definition.text.length > 0 ? definition.needs : definition.builds);
    const variables = this.variableFiles.get(item.id);
    for (let i = 0; i < variables.length && !definition.isInline; i++) {
      if (!variables[i].needsWrite) continue;
      const path = variables[i].path;
      const step = this.step(item, `write ${path}`, `write the environment file for ${item.id}`)
        .needingAll(needs).owning(`file:${path}`);
      if (isOutdated) step.owning(this.outdatedMark(item));
      step.write(path, "0600", variables[i].wanted);
      keys.push(`write ${path}`);
    }
    if (file.isChanged) {
      const note = ineffectiveSuffix(this.ineffectiveLimitsOf(item));
      const owned = location.resources();
      if (isOutdated) owned.push(this.outdatedMark(item));
      const why = `write the systemd unit for ${item.id}${note}`;
      this.changeFile(
        item,
        new UnitFileChange(`write ${unit}`, why, needs.concat(keys), owned, text),
      );
      keys.push(`write ${unit}`);
    }
    if (location.isGenerated) return keys;
    if (this.request.host.unitsLinked && !state.isKnown) {
      this.step(item, `link ${unit}`, `link the unit of ${item.id} into systemd`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.systemctl(["--no-reload", "link", location.path]));
      keys.push(`link ${unit}`);
    }
    if ((definition.fenced || definition.job.isJob) && state.isEnabled) {
      this.step(item, `disable ${unit}`, `disable the start of ${item.id} at boot`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.systemctl(["--no-reload", "disable", unit]));
      keys.push(`disable ${unit}`);
    }
    // After an interrupted removal, systemd reports a disabled unit as enabled until the next reload.
    const mayBeDisabled = !this.files.has(item.id) || !state.isLive && this.wasStoppedByAgent(item);
    if (!definition.fenced && !definition.job.isJob && (!state.isEnabled || mayBeDisabled)) {
      this.step(item, `enable ${unit}`, `start ${item.id} at every boot`)
        .needingAll(keys.slice(0)).joinable().exec(this.systemctl(["--no-reload", "enable", unit]));
      keys.push(`enable ${unit}`);
    }
    return keys;
  }

  private ineffectiveLimitsOf(item: Item): Json {
    return ineffectiveLimits(item, this.request.host, this.missing);
  }

  /**
   * Whether the last invocation predates the current unit, as after an agent crash. This uses invocation ids, as clocks
   * are unreliable.
   */
  private isOutdated(item: Item): bool {
    return this.invocationOf(item).length > 0 && item.owned.includes(this.outdatedMark(item));
  }

  private outdatedMark(item: Item): string {
    return outdated + this.invocationOf(item);
  }

  private wasStoppedByAgent(item: Item): bool {
    return this.invocationOf(item).length > 0 && item.owned.includes(this.stopMark(item));
  }

  private stopMark(item: Item): string {
    return stoppedByAgent + this.invocationOf(item);
  }

  private invocationOf(item: Item): string {
    return this.stateOf(item).get("InvocationID");
  }

  /** Whether a stopped unit must be started, according to its restart policy. */
  private needsStart(item: Item, definition: Definition): bool {
    const state = this.stateOf(item);
    // Always start a unit whose program never ran, and a unit that is not a program. The restart policy covers only
    // program exits.
    if (!hasStarted(state) || definition.restart.length == 0) return true;
    if (this.isOutdated(item) || this.wasStoppedByAgent(item) || definition.restart == "always") {
      return true;
    }
    // The fence stops a program cleanly, so a clean exit does not mean that the program finished.
    if (definition.fenced && definition.restart != "no") return true;
    return definition.restart == "on-failure" && (state.isFailed || this.hasMountReturned(state));
  }

  /** Returns the mounts to which a running program's unit is not bound yet. */
  private addedMounts(item: Item): string[] {
    const wanted = item.properties.textsOr("boundTo", []);
    if (wanted.length == 0 || !this.stateOf(item).isLive) return [];
    const bound = boundMounts(this.textOf(item));
    const added: string[] = [];
    for (let i = 0; i < wanted.length; i++) if (!bound.includes(wanted[i])) added.push(wanted[i]);
    return added;
  }

  /** Whether a program has started before a new mount. It would keep the hidden directory, and systemd stops it if the mount is inactive. */
  private precedesMount(item: Item): bool {
    const added = this.addedMounts(item);
    const startedUs = this.stateOf(item).time("ExecMainStartTimestampMonotonic");
    for (let i = 0; i < added.length; i++) {
      const mount = this.mounts.get(added[i]);
      if (mount.get("ActiveState") != "active") return true;
      if (mount.time("ActiveEnterTimestampMonotonic") > startedUs) return true;
    }
    return false;
  }

  /**
   * Whether a required mount has returned since the unit stopped. systemd stops a unit with its mount, but does not
   * restart it.
   */
  private hasMountReturned(state: UnitState): bool {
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

  private stop(item: Item): void {
    const unit = this.unitOf(item);
    const state = this.stateOf(item);
    if (this.timers.has(item.id)) {
      const steps = this.jobStepsOf(item);
      const disabled = steps.disable();
      this.recordKeys(steps.keys);
      // systemd reports the timer as enabled until the next reload.
      if (disabled.length > 0) this.daemonReload(item, reload, disabled);
    }
    if (state.isEnabled) {
      this.step(item, `disable ${unit}`, `disable the start of ${item.id} at boot`)
        .joinable().exec(this.systemctl(["--no-reload", "disable", unit]));
      this.daemonReload(item, reload, [`disable ${unit}`]);
    }
    const known = this.textOf(item);
    const install = this.locationOf(item).isGenerated ? known.indexOf("\n[Install]\n") : -1;
    if (install >= 0) {
      const why = `disable the start of ${item.id} at boot`;
      const text = known.substring(0, install);
      this.changeFile(item, new UnitFileChange(`write ${unit}`, why, [], [], text));
      this.daemonReload(item, reload, [`write ${unit}`]);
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
  private changeFile(item: Item, file: UnitFileChange): void {
    const location = this.locationOf(item);
    if (location.isGenerated) this.delegateToCaller(file);
    else file.change(this.step(item, file.key, file.why), location.path);
  }

  /** Appends a daemon-reload step. Steps with the same key are merged, so all units share one reload. */
  private daemonReload(item: Item, key: string, after: string[]): void {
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

  private locationOf(item: Item): UnitLocation {
    return this.locations.get(item.id);
  }

  private unitOf(item: Item): string {
    return this.locationOf(item).unit;
  }
}

/**
 * Returns the key of a unit's daemon-reload step. Units share one reload, except those that wait for a slow step such
 * as a pull.
 */
function reloadOf(definition: Definition): string {
  // A build or a load comes first, and is also in `needs`.
  const build = definition.builds.length > 0 ? definition.builds[0] : "";
  if (definition.needs.includes(build)) return `${reload} after ${build}`;
  const last = definition.needs.length > 0 ? definition.needs[definition.needs.length - 1] : "";
  const isLong = definition.text.length > 0 && last.length > 0 && !last.startsWith("write ");
  // The pins of a node's replicas differ only after their last hyphen, and are added together.
  const shared = last.startsWith("tag ") ? last.substring(0, last.lastIndexOf("-")) : last;
  return isLong ? `${reload} after ${shared}` : reload;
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
function variableWithControls(environment: Json): string {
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
