/** Plans the steps that install or remove an item's unit file, variable files and timer, and that reload systemd. */
import { Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { JobSteps } from "./job_steps";
import { ineffectiveSuffix } from "./limits";
import { ObservedUnits } from "./observed_units";
import { Provider } from "./provider";
import { UnitFileChange } from "./unit_file";
import { hasStarted } from "./unit_phase";

export const reload = "daemon-reload";

/** The difference between a unit's desired text and its existing file. */
export class Difference {
  constructor(
    readonly isChanged: bool,
    /** Whether the change affects the process, and therefore needs a restart. */
    readonly needsRestart: bool,
  ) {}
}

export class UnitInstaller {
  constructor(
    private readonly provider: Provider,
    private readonly units: ObservedUnits,
  ) {}

  /** Appends the steps that write, link and enable the unit after the steps in `after`. Returns their keys. */
  install(
    item: Item,
    definition: Definition,
    text: string,
    file: Difference,
    after: string[],
  ): string[] {
    const location = this.units.locationOf(item);
    const unit = location.unit;
    const state = this.units.stateOf(item);
    const keys: string[] = [];
    const isOutdated = file.needsRestart && (hasStarted(state) || state.isLive);
    // Write a unit only after its image is fetched or its folder is built, so that the host can still start the old version
    // meanwhile.
    const needs = after.concat(definition.text.length > 0 ? definition.needs : definition.builds);
    const variables = this.units.variableFiles.get(item.id);
    for (let i = 0; i < variables.length && !definition.isInline; i++) {
      if (!variables[i].needsWrite) continue;
      const path = variables[i].path;
      const step = this.provider.step(
        item,
        `write ${path}`,
        `write the environment file for ${item.id}`,
      )
        .needingAll(needs).owning(`file:${path}`);
      if (isOutdated) step.owning(this.units.outdatedMark(item));
      step.write(path, "0600", variables[i].wanted);
      keys.push(`write ${path}`);
    }
    if (file.isChanged) {
      const note = ineffectiveSuffix(this.units.ineffectiveLimitsOf(item));
      const owned = location.resources();
      if (isOutdated) owned.push(this.units.outdatedMark(item));
      const why = `write the systemd unit for ${item.id}${note}`;
      this.changeFile(
        item,
        new UnitFileChange(`write ${unit}`, why, needs.concat(keys), owned, text),
      );
      keys.push(`write ${unit}`);
    }
    if (location.isGenerated) return keys;
    if (this.units.request.host.unitsLinked && !state.isKnown) {
      this.provider.step(item, `link ${unit}`, `link the unit of ${item.id} into systemd`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.units.systemctl(["--no-reload", "link", location.path]));
      keys.push(`link ${unit}`);
    }
    if ((definition.fenced || definition.job.isJob) && state.isEnabled) {
      this.provider.step(item, `disable ${unit}`, `disable the start of ${item.id} at boot`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.units.systemctl(["--no-reload", "disable", unit]));
      keys.push(`disable ${unit}`);
    }
    // After an interrupted removal, systemd reports a disabled unit as enabled until the next reload.
    const mayBeDisabled = !this.units.files.has(item.id) ||
      !state.isLive && this.units.wasStoppedByAgent(item);
    if (!definition.fenced && !definition.job.isJob && (!state.isEnabled || mayBeDisabled)) {
      this.provider.step(item, `enable ${unit}`, `start ${item.id} at every boot`)
        .needingAll(keys.slice(0)).joinable()
        .exec(this.units.systemctl(["--no-reload", "enable", unit]));
      keys.push(`enable ${unit}`);
    }
    return keys;
  }

  /** Appends the steps that remove an item's unused variable files, or all of them. */
  removeVariableFiles(item: Item, after: string[], isAll: bool): void {
    const files = this.units.variableFiles.get(item.id);
    for (let i = 0; i < files.length; i++) {
      if (!files[i].exists || (!isAll && files[i].wanted.length > 0)) continue;
      this.provider.step(
        item,
        `remove ${files[i].path}`,
        `remove the environment file for ${item.id}`,
      )
        .needingAll(after.slice(0)).remove(files[i].path);
    }
  }

  /** Appends the steps that remove the timer of a former or removed job, and returns their keys. */
  removeTimer(item: Item): string[] {
    if (!this.units.timers.has(item.id)) return [];
    const steps = this.jobStepsOf(item);
    const keys = steps.remove();
    this.provider.recordKeys(steps.keys);
    return keys;
  }

  jobStepsOf(item: Item): JobSteps {
    const timer = this.units.timers.get(item.id);
    return new JobSteps(item, this.units.request.host, timer, this.units.timerStateOf(item));
  }

  /**
   * Writes or removes a unit file. Changes to a quadlet file are delegated to the calling plugin, which owns the file.
   */
  changeFile(item: Item, file: UnitFileChange): void {
    const location = this.units.locationOf(item);
    if (location.isGenerated) this.provider.delegateToCaller(file);
    else file.change(this.provider.step(item, file.key, file.why), location.path);
  }

  /** Appends a daemon-reload step. Steps with the same key are merged, so all units share one reload. */
  daemonReload(item: Item, key: string, after: string[]): void {
    new Step(key, item.id, "reload the systemd configuration").needingAll(after)
      .exec(this.units.systemctl(["daemon-reload"]));
  }
}

/**
 * Returns the key of a unit's daemon-reload step. Units share one reload, except those that wait for a slow step such
 * as a pull.
 */
export function reloadOf(definition: Definition): string {
  // A build or a load comes first, and is also in `needs`.
  const build = definition.builds.length > 0 ? definition.builds[0] : "";
  if (definition.needs.includes(build)) return `${reload} after ${build}`;
  const last = definition.needs.length > 0 ? definition.needs[definition.needs.length - 1] : "";
  const isLong = definition.text.length > 0 && last.length > 0 && !last.startsWith("write ");
  // The pins of a node's replicas differ only after their last hyphen, and are added together.
  const shared = last.startsWith("tag ") ? last.substring(0, last.lastIndexOf("-")) : last;
  return isLong ? `${reload} after ${shared}` : reload;
}
