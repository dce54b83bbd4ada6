/** Reports an item's phase, attributes and owned resources from its observed unit. */
import { Answer, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { generatorCommand } from "./generator";
import { reportJob } from "./job_phase";
import { reportLimits } from "./limits";
import { LoadedFiles } from "./loaded_files";
import { ObservedUnits } from "./observed_units";
import { replacedIn } from "./replaced_unit";
import { reportPhase } from "./unit_phase";
import { UnitState } from "./unit_state";

export class UnitReport {
  constructor(
    private readonly units: ObservedUnits,
    private readonly requeueAfterMs: Map<string, i64>,
  ) {}

  observe(item: Item): Answer {
    const state = this.units.stateOf(item);
    if (item.properties.has("job") && item.want == "running") return this.observeJob(item);
    const answer = reportPhase(
      new Answer(item.id),
      item,
      this.units.unitOf(item),
      state,
      this.units.request.host,
    )
      .attribute("unit", Json.text(this.units.unitOf(item)));
    reportLimits(answer, item, this.units.ineffectiveLimitsOf(item));
    this.units.privateTmps.get(item.id).report(answer, item);
    if (this.units.generatorErrors.has(item.id) && item.want == "running") {
      this.reportGeneratorError(item, answer);
    }
    const replaced = replacedIn(this.units.textOf(item));
    if (replaced.length > 0 || item.attributes.has("replaced")) {
      answer.attribute("replaced", Json.text(replaced));
    }
    const dropIns = state.dropIns(this.units.unitOf(item));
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
    if (!this.units.files.has(item.id)) {
      return answer.owned(this.variableResources(item).concat(timer));
    }
    const owned = this.resourcesOf(item).concat(timer);
    const marks: string[] = state.isLive ? [] : this.units.currentStopMarks(item);
    if (this.units.isOutdated(item)) marks.push(this.units.outdatedMark(item));
    const loaded = new LoadedFiles(item).mark;
    if (loaded.length > 0) marks.push(loaded);
    if (this.requeueAfterMs.has(item.id)) answer.again(this.requeueAfterMs.get(item.id) as i32);
    return answer.owned(owned.concat(marks));
  }

  private observeJob(item: Item): Answer {
    const isDue = item.properties.at("job").textOr("calendar", "").length > 0;
    const isThere = this.units.files.has(item.id);
    const isSetUp = isThere && (!isDue || this.units.timerStateOf(item).isLive);
    const state: UnitState | null = this.units.isBecomingJob(item)
      ? null
      : this.units.stateOf(item);
    const answer = reportJob(new Answer(item.id), state, isSetUp)
      .attribute("unit", Json.text(this.units.unitOf(item)));
    reportLimits(answer, item, this.units.ineffectiveLimitsOf(item));
    const owned = isThere ? this.resourcesOf(item) : this.variableResources(item);
    return answer.owned(owned.concat(this.timerResources(item)));
  }

  /** Returns the resources of an item's timer, if the timer exists. A stopped job keeps its timer. */
  private timerResources(item: Item): string[] {
    const exists = this.units.timers.has(item.id) &&
      this.units.timers.get(item.id).currentText.length > 0;
    return exists ? this.units.timers.get(item.id).resources() : [];
  }

  /** Returns the resources of an item's unit, and its existing variable files. */
  private resourcesOf(item: Item): string[] {
    return this.units.locationOf(item).resources().concat(this.variableResources(item));
  }

  private variableResources(item: Item): string[] {
    const owned: string[] = [];
    const files = this.units.variableFiles.get(item.id);
    for (let i = 0; i < files.length; i++) if (files[i].exists) owned.push(`file:${files[i].path}`);
    return owned;
  }

  private reportGeneratorError(item: Item, answer: Answer): void {
    const start = this.units.stateOf(item).isLive
      ? "It keeps running, but cannot be restarted: "
      : "";
    answer.phase(
      "failed",
      `${start}podman refuses its unit: ${this.units.generatorErrors.get(item.id)}`,
    )
      .fix(
        `Correct the template or compose file, or the drop-in files in ${
          this.units.locationOf(item).path
        }.d. ` +
          `For podman's full output, run: ${generatorCommand(this.units.request.host).join(" ")}`,
      );
  }
}
