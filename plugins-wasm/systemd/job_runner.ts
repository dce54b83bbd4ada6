/** Plans the steps that install a job's unit. `JobSteps` plans the steps of its timer. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { isRunning } from "./job_phase";
import { ObservedUnits } from "./observed_units";
import { Provider } from "./provider";
import { Difference, reloadOf, UnitInstaller } from "./unit_installer";
import { stopTimeoutMs } from "./unit_stopper";
import { unitText } from "./unit_text";

export class JobRunner {
  constructor(
    private readonly provider: Provider,
    private readonly units: ObservedUnits,
    private readonly installer: UnitInstaller,
  ) {}

  /** Writes a job's changed files and manages its timer. A run in progress continues with its old definition. */
  runJob(item: Item, definition: Definition): void {
    const unit = this.units.unitOf(item);
    const state = this.units.stateOf(item);
    const known = this.units.textOf(item);
    const inline = this.units.runningInline(item);
    const written = definition.job.isToRun ? definition : inline === null ? definition : inline;
    const text = unitText(item, written, this.units.request.host);
    const steps = this.installer.jobStepsOf(item);
    let before: string[] = [];
    // A former run-once job stays active after it exits, which would prevent the timer from starting it.
    const isOver = state.get("SubState") == "exited" && !definition.job.isKept;
    if (state.isLive && (this.units.isBecomingJob(item) || isOver)) {
      const why = isOver
        ? `reset ${item.id} so that it can run again`
        : `stop ${item.id}, which is becoming a job`;
      const stop = this.provider.step(item, `stop ${unit}`, why).within(stopTimeoutMs);
      // Without the gate, the step would count as a part of the build, which runs while the item waits for a dependency.
      if (definition.builds.length > 0) stop.gated("start").needingAll(definition.builds);
      stop.exec(this.units.systemctl(["stop", unit]));
      before.push(`stop ${unit}`);
    }
    before = this.installer.install(
      item,
      written,
      text,
      new Difference(known != text, false),
      before,
    )
      .concat(steps.install(definition, this.units.stamps!));
    const isUnread = state.get("NeedDaemonReload") == "yes" ||
      this.units.timerStateOf(item).get("NeedDaemonReload") == "yes";
    if (before.length > 0 || isUnread) {
      const key = reloadOf(definition);
      this.installer.daemonReload(item, key, before);
      before.push(key);
    }
    this.installer.removeVariableFiles(item, before, false);
    const needs = before.concat(definition.needs).concat(definition.reloadNeeds);
    steps.schedule(definition, needs);
    steps.handleRequests(definition, unit, isRunning(state), needs);
    this.provider.recordKeys(steps.keys);
  }
}
