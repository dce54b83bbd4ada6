/** Plans the steps that start, restart or reload a program. Jobs are passed to `JobRunner`. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { JobRunner } from "./job_runner";
import { nextStartLines, nextStartLinesIn } from "./next_start";
import { ObservedUnits } from "./observed_units";
import { ProgramReload } from "./program_reload";
import { losesMount, programText } from "./program_text";
import { Provider } from "./provider";
import { ranLongEnough, restartBackoffMs } from "./restart_backoff";
import { needsStart, precedesMount } from "./start_conditions";
import { checkEnvironment, checkSandbox } from "./unit_checks";
import { Difference, reload, reloadOf, UnitInstaller } from "./unit_installer";
import { hasStarted } from "./unit_phase";
import { stopTimeoutMs } from "./unit_stopper";
import { unitText } from "./unit_text";
import { anyNeedsWrite } from "./variable_files";

/** The exit code of `systemctl start` if the unit does not exist. */
const notFoundExit: i32 = 5;

/** Longer than systemd's default of 90 s, so that systemd decides whether a slow start has failed. */
const startTimeoutMs: i32 = 120_000;

export class ProgramRunner {
  constructor(
    private readonly provider: Provider,
    private readonly units: ObservedUnits,
    private readonly installer: UnitInstaller,
    private readonly reloads: ProgramReload,
    private readonly jobs: JobRunner,
  ) {}

  /**
   * Writes the changed files, then starts a stopped unit or restarts a unit whose program has changed. Changes that
   * systemd applies on daemon-reload, such as ordering or the restart policy, cause no restart.
   */
  run(item: Item, definition: Definition): void {
    checkSandbox(this.units, item, definition);
    if (definition.job.isJob) return this.jobs.runJob(item, definition);
    const unit = this.units.unitOf(item);
    const state = this.units.stateOf(item);
    const known = this.units.textOf(item);
    const inline = this.units.runningInline(item);
    const current = inline === null ? definition : inline;
    if (state.isLive) current.nextStart = nextStartLinesIn(known);
    const asked = unitText(item, current, this.units.request.host);
    const hasOtherVariables = inline === null &&
      anyNeedsWrite(this.units.variableFiles.get(item.id));
    if (this.units.generatorErrors.has(item.id) && known == asked && !hasOtherVariables) return;
    const needsRestart = hasOtherVariables || programText(known) != programText(asked) ||
      losesMount(known, asked) || precedesMount(this.units, item);
    if (needsRestart) checkEnvironment(this.units, item, definition);
    const isStarted = needsRestart || definition.needs.length > 0 ||
      (state.isLive
        ? definition.isUnhealthy || this.units.isOutdated(item)
        : needsStart(this.units, item, definition));
    if (isStarted) definition.nextStart = nextStartLines(item.properties);
    // Inline variables move to their file only with a start that is due anyway.
    const written = isStarted ? definition : current;
    const text = isStarted
      ? unitText(item, definition, this.units.request.host)
      : this.withBackoff(item, current, asked, known);
    const replaced = this.replace(item, definition);
    const difference = new Difference(known != text, needsRestart);
    const halted = needsRestart ? this.stopCrashLoop(item, definition) : [] as string[];
    const before = this.installer.removeTimer(item)
      .concat(this.installer.install(item, written, text, difference, replaced.concat(halted)));
    // A quadlet has no unit until the next daemon-reload, and the agent may have been interrupted before that reload.
    const isUnread = known.length > 0 && this.units.isMissing(item);
    if (before.length > 0 || isUnread || state.get("NeedDaemonReload") == "yes") {
      const key = replaced.length > 0 ? `${reload} after ${replaced[0]}` : reloadOf(definition);
      this.installer.daemonReload(item, key, before);
      before.push(key);
    }
    this.installer.removeVariableFiles(item, before, false);
    const needs = before.concat(definition.needs).concat(definition.reloadNeeds);
    if (state.isLive) {
      if (!isStarted) {
        this.reloads.reload(item, definition, needs);
        return this.resetBackoff(item, definition);
      }
      this.resetStartLimit(item, definition, before, needs);
      // Restarting a mount also restarts the units that require it.
      const others = unit.endsWith(".mount") ? " and the units that use it" : "";
      this.reloads.markLoaded(
        item,
        definition,
        this.provider.step(item, `restart ${unit}`, `restart ${item.id}${others}`),
      )
        .gated("start").needingAll(needs)
        .within((definition.stopMs as i32) + startTimeoutMs).joinable()
        .exec(this.units.systemctl(["restart", unit]), this.okExit(item));
      return;
    }
    if (!isStarted) return;
    if (state.isFailed) {
      this.provider.step(item, `forget ${unit}`, `reset the failed state of ${item.id}`)
        .needingAll(before).joinable().exec(this.units.systemctl(["reset-failed", unit]), [1]);
      needs.push(`forget ${unit}`);
    } else {
      this.resetStartLimit(item, definition, before, needs);
    }
    const start = this.reloads.markLoaded(
      item,
      definition,
      this.provider.step(item, `start ${unit}`, `start ${item.id}`),
    )
      .gated("start").needingAll(needs).within(startTimeoutMs).joinable();
    // Allow more time for units such as mounts, whose start blocks until they are ready and may wait for a slow server.
    if (definition.restart.length == 0) start.within((definition.stopMs as i32) + startTimeoutMs);
    start.exec(this.units.systemctl(["start", unit]), this.okExit(item));
  }

  /**
   * Stops a unit in a crash loop before its new text is written, and returns the step's key. Otherwise systemd may start the new
   * version just before our restart, which then interrupts its start-up, such as a database migration or the boot of a machine.
   */
  private stopCrashLoop(item: Item, definition: Definition): string[] {
    const state = this.units.stateOf(item);
    const isFailing = state.restarts > 0 && state.get("ActiveState") == "activating";
    if (!isFailing) return [];
    const unit = this.units.unitOf(item);
    this.provider.step(item, `stop ${unit}`, `stop ${item.id}, which keeps failing`)
      .owning(this.units.stopMark(item)).needingAll(definition.needs).within(stopTimeoutMs)
      .exec(this.units.systemctl(["stop", unit]));
    return [`stop ${unit}`];
  }

  /**
   * Stops and disables the replaced unit, as late as possible. The new unit file then records the replacement, so the
   * old unit is left alone if an administrator starts it again.
   */
  private replace(item: Item, definition: Definition): string[] {
    const replaced = this.units.replaced.has(item.id) ? this.units.replaced.get(item.id) : null;
    if (replaced === null || replaced.commands.length == 0) return [];
    const last = replaced.commands.length - 1;
    let needs = definition.needs.concat(definition.reloadNeeds);
    for (let i = 0; i <= last; i++) {
      const what = i == last ? replaced.unit : `what starts ${replaced.unit}`;
      const target = i == last ? replaced.unit : `the triggers of ${replaced.unit}`;
      this.provider.step(
        item,
        `replace ${what}`,
        `stop and disable ${target}, which ${item.id} replaces`,
      )
        .gated("start").needingAll(needs).within(stopTimeoutMs)
        .exec(this.units.systemctl(replaced.commands[i]));
      needs = [`replace ${what}`];
    }
    return needs;
  }

  /**
   * Tolerates "unit not found" for a quadlet. If the generator rejected the file, the next observation reports the
   * reason.
   */
  private okExit(item: Item): i32[] {
    return this.units.locationOf(item).isGenerated ? [notFoundExit] : [];
  }

  /**
   * Returns the unit text with the restart backoff for a crash-looping program. Manual edits of the unit are reverted.
   */
  private withBackoff(item: Item, definition: Definition, asked: string, known: string): string {
    const state = this.units.stateOf(item);
    const pauseMs = restartBackoffMs(definition, state, known);
    const text = unitText(item, definition, this.units.request.host, pauseMs);
    return state.isRestarting || text == known ? text : asked;
  }

  /** Resets systemd's restart counter if the program ran for a long time, which also resets the backoff. */
  private resetBackoff(item: Item, definition: Definition): void {
    const state = this.units.stateOf(item);
    if (
      !state.isRestarting || state.restarts < 2 || definition.startLimit > 0 ||
      !ranLongEnough(state)
    ) {
      return;
    }
    const unit = this.units.unitOf(item);
    this.provider.step(item, `forget ${unit}`, `reset the restart counter of ${item.id}`)
      .joinable().exec(this.units.systemctl(["reset-failed", unit]), [1]);
  }

  /** Resets the start counter before a requested start, so that the start limit counts only automatic restarts. */
  private resetStartLimit(
    item: Item,
    definition: Definition,
    before: string[],
    needs: string[],
  ): void {
    if (definition.startLimit == 0 || !hasStarted(this.units.stateOf(item))) return;
    const unit = this.units.unitOf(item);
    this.provider.step(item, `forget ${unit}`, `reset the start limit counter of ${item.id}`)
      .needingAll(before).joinable().exec(this.units.systemctl(["reset-failed", unit]), [1]);
    needs.push(`forget ${unit}`);
  }
}
