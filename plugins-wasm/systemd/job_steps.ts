import { Host, Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { JobTimer, TimerStamps } from "./job_timer";
import { systemctl, UnitState } from "./unit_state";

/** The timeout for stopping a timer, which has no process to wait for. */
const timerMs: i32 = 30_000;

/** Plans the steps that manage a job's timer, and start or cancel runs on request. */
export class JobSteps {
  /** The keys of all appended steps, in order. */
  readonly keys: string[] = [];

  constructor(
    private readonly item: Item,
    private readonly host: Host,
    private readonly timer: JobTimer,
    private readonly state: UnitState,
  ) {}

  /** Appends the steps that prepare the timer for `schedule`; returns their keys. */
  install(definition: Definition, stamps: TimerStamps): string[] {
    const unit = this.timer.unit;
    const path = this.timer.path;
    const known = this.timer.currentText;
    const text = this.timer.textFor(definition);
    if (text.length == 0) return this.remove();
    const keys = this.isToStart(definition) ? this.reset(definition, stamps) : [] as string[];
    if (known != text) {
      const step = this.step(`write ${unit}`, `write the systemd timer for ${this.item.id}`)
        .needingAll(keys.slice(0));
      const owned = this.timer.resources();
      for (let i = 0; i < owned.length; i++) step.owning(owned[i]);
      step.write(path, "0644", text);
      keys.push(`write ${unit}`);
    }
    if (this.host.unitsLinked && !this.state.isKnown) {
      this.step(`link ${unit}`, `link the timer of ${this.item.id} into systemd`)
        .needingAll(keys.slice(0)).exec(this.systemctl(["--no-reload", "link", path]));
      keys.push(`link ${unit}`);
    }
    if (definition.fenced == this.state.isEnabled) {
      const verb = definition.fenced ? "disable" : "enable";
      const why = definition.fenced
        ? "disable the start of the timer of $ at boot"
        : "start the timer of $ at every boot";
      this.step(`${verb} ${unit}`, why.replace("$", this.item.id)).needingAll(keys.slice(0))
        .exec(this.systemctl(["--no-reload", verb, unit]));
      keys.push(`${verb} ${unit}`);
    }
    return keys;
  }

  /** Appends the step that starts the timer. */
  schedule(definition: Definition, before: string[]): void {
    if (!this.isToStart(definition)) return;
    const unit = this.timer.unit;
    this.step(`start ${unit}`, `start the timer of ${this.item.id}`).gated("start")
      .needingAll(before).exec(this.systemctl(["start", unit]));
  }

  private isToStart(definition: Definition): bool {
    return definition.job.calendar.length > 0 &&
      (!this.state.isLive || this.timer.hasNewSchedule(definition));
  }

  /**
   * Appends the steps that stop the timer and record when the job was last due; returns their keys. Both come before a new calendar
   * is written: after a reload or a boot, systemd runs the job at once if the new calendar has a time since the last run.
   */
  private reset(definition: Definition, stamps: TimerStamps): string[] {
    const unit = this.timer.unit;
    const keys: string[] = [];
    if (this.state.isLive) {
      this.step(`stop ${unit}`, `stop the timer of ${this.item.id}`).within(timerMs)
        .exec(this.systemctl(["stop", unit]));
      keys.push(`stop ${unit}`);
    }
    if (definition.job.since <= 0) return keys;
    if (stamps.isMissing) {
      this.step(`make ${stamps.folder}`, "create the folder for systemd's timer timestamps")
        .exec(["mkdir", "-p", stamps.folder]);
      keys.push(`make ${stamps.folder}`);
    }
    this.step(`date ${unit}`, `record when ${this.item.id} was last due`).needingAll(keys.slice(0))
      .exec(["touch", `--date=@${definition.job.since}`, `${stamps.folder}/stamp-${unit}`]);
    keys.push(`date ${unit}`);
    return keys;
  }

  /** Appends the steps that start or cancel a run on request. The start step does not wait for the run to finish. */
  handleRequests(definition: Definition, service: string, isRunning: bool, before: string[]): void {
    if (definition.job.isToRun) {
      // A unit that stays active after success needs `restart`. Otherwise `start` is used, so that a run that the timer
      // just began is kept.
      const verb = definition.job.isKept ? "restart" : "start";
      this.step(`run ${service}`, `run ${this.item.id}`).gated("start").needingAll(before)
        .exec(this.systemctl(["--no-block", verb, service]));
    }
    if (definition.job.isToStop && isRunning) {
      this.step(`cancel ${service}`, `cancel the current run of ${this.item.id}`)
        .within((definition.stopMs as i32) + timerMs).exec(this.systemctl(["stop", service]));
    }
  }

  /** Appends the step that stops and disables the timer, and returns its key. */
  disable(): string[] {
    const unit = this.timer.unit;
    if (this.timer.currentText.length == 0 || (!this.state.isLive && !this.state.isEnabled)) {
      return [];
    }
    this.step(`disable ${unit}`, `stop the timer of ${this.item.id}`).within(timerMs)
      .exec(this.systemctl(["--no-reload", "disable", "--now", unit]));
    return [`disable ${unit}`];
  }

  /** Appends the steps that remove the timer and its timestamp, and returns their keys. */
  remove(): string[] {
    const unit = this.timer.unit;
    if (this.timer.currentText.length == 0) return [];
    const keys = this.disable();
    this.step(`clean ${unit}`, `delete the timer timestamp of ${this.item.id}`)
      .needingAll(keys.slice(0)).exec(this.systemctl(["clean", "--what=state", unit]), [1]);
    keys.push(`clean ${unit}`);
    this.step(`remove ${unit}`, `remove the timer of ${this.item.id}`).needingAll(keys.slice(0))
      .remove(this.timer.path);
    keys.push(`remove ${unit}`);
    return keys;
  }

  private step(key: string, why: string): Step {
    this.keys.push(key);
    return new Step(key, this.item.id, why);
  }

  private systemctl(words: string[]): string[] {
    return systemctl(this.host, words);
  }
}
