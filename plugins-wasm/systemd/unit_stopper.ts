/** Plans the steps that stop or remove an item's unit. */
import { Answer, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { ObservedUnits } from "./observed_units";
import { Provider } from "./provider";
import { UnitFileChange } from "./unit_file";
import { reload, UnitInstaller } from "./unit_installer";
import { isKilled } from "./unit_phase";

const reloadAfterRemoval = "daemon-reload after removal";

/** The upper bound on waiting for a stop. The unit's own stop timeout applies first. */
export const stopTimeoutMs: i32 = 300_000;

export class UnitStopper {
  constructor(
    private readonly provider: Provider,
    private readonly units: ObservedUnits,
    private readonly installer: UnitInstaller,
  ) {}

  stop(item: Item): void {
    const unit = this.units.unitOf(item);
    const state = this.units.stateOf(item);
    if (this.units.timers.has(item.id)) {
      const steps = this.installer.jobStepsOf(item);
      const disabled = steps.disable();
      this.provider.recordKeys(steps.keys);
      // systemd reports the timer as enabled until the next reload.
      if (disabled.length > 0) this.installer.daemonReload(item, reload, disabled);
    }
    if (state.isEnabled) {
      this.provider.step(item, `disable ${unit}`, `disable the start of ${item.id} at boot`)
        .joinable().exec(this.units.systemctl(["--no-reload", "disable", unit]));
      this.installer.daemonReload(item, reload, [`disable ${unit}`]);
    }
    const known = this.units.textOf(item);
    const install = this.units.locationOf(item).isGenerated ? known.indexOf("\n[Install]\n") : -1;
    if (install >= 0) {
      const why = `disable the start of ${item.id} at boot`;
      const text = known.substring(0, install);
      this.installer.changeFile(item, new UnitFileChange(`write ${unit}`, why, [], [], text));
      this.installer.daemonReload(item, reload, [`write ${unit}`]);
    }
    if (state.isLive) {
      this.provider.step(item, `stop ${unit}`, `stop ${item.id}`).gated("stop")
        .within(stopTimeoutMs)
        .joinable().exec(this.units.systemctl(["stop", unit]));
    } else if (isKilled(state)) {
      this.provider.step(
        item,
        `forget ${unit}`,
        `reset the failed state of ${item.id}, which was killed`,
      )
        .joinable().exec(this.units.systemctl(["reset-failed", unit]), [1]);
    }
  }

  remove(item: Item): Answer {
    const state = this.units.stateOf(item);
    const unit = this.units.unitOf(item);
    // Remove the timer first, because it could start the job again.
    const needs = this.installer.removeTimer(item);
    if (state.isLive) {
      this.provider.step(item, `stop ${unit}`, `stop ${item.id}`).owning(this.units.stopMark(item))
        .needingAll(needs.slice(0)).gated("stop").within(stopTimeoutMs).joinable().exec(
          this.units.systemctl(["stop", unit]),
        );
      needs.push(`stop ${unit}`);
    }
    const location = this.units.locationOf(item);
    if (this.units.files.has(item.id)) {
      if (!location.isGenerated) {
        this.provider.step(item, `disable ${unit}`, `disable the start of ${item.id} at boot`)
          .needingAll(needs.slice(0)).joinable()
          .exec(this.units.systemctl(["--no-reload", "disable", unit]));
        needs.push(`disable ${unit}`);
      }
      this.installer.changeFile(
        item,
        new UnitFileChange(`remove ${unit}`, `remove the systemd unit for ${item.id}`, needs),
      );
      needs.push(`remove ${unit}`);
    }
    this.installer.removeVariableFiles(item, needs, true);
    // The reload is shared with items that may wait for other hosts, so teardown scripts do not wait for it.
    const stopped = Json.object().set("stopped", Json.texts(needs));
    // A generated unit outlives its quadlet until the next reload, and the agent may have been killed before that
    // reload.
    if (this.units.files.has(item.id) || location.isGenerated && state.isKnown) {
      this.installer.daemonReload(item, reloadAfterRemoval, needs.slice(-1));
      this.provider.step(item, `forget ${unit}`, `clear systemd's state of ${item.id}`)
        .needing(reloadAfterRemoval).joinable()
        .exec(this.units.systemctl(["reset-failed", unit]), [1]);
    } else if (state.isFailed) {
      this.provider.step(item, `forget ${unit}`, `clear systemd's state of ${item.id}`)
        .needingAll(needs).joinable().exec(this.units.systemctl(["reset-failed", unit]), [1]);
    }
    return this.provider.withKeys(new Answer(item.id).phase("absent").owned([]), stopped);
  }
}
