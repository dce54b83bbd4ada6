/** Plans the steps that make a running program reload its changed files. */
import { Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { LoadedFiles, remainingDelayMs, signalCount, signalDelayMs } from "./loaded_files";
import { ObservedUnits } from "./observed_units";
import { Provider } from "./provider";

/** A little more than systemd's default timeout for `ExecReload`. */
const reloadTimeoutMs: i32 = 100_000;

export class ProgramReload {
  constructor(
    private readonly provider: Provider,
    private readonly units: ObservedUnits,
    private readonly requeueAfterMs: Map<string, i64>,
  ) {}

  /** Makes a start step record the current file versions as loaded, so that no reload follows. */
  markLoaded(item: Item, definition: Definition, step: Step): Step {
    const loaded = new LoadedFiles(item);
    const isKnown = definition.reloadFiles.length == 0 ||
      loaded.timesOf(definition.reloadFiles) >= signalCount;
    return isKnown ? step : step.owning(loaded.after(definition.reloadFiles, signalCount));
  }

  /** Signals a running program to reload its changed files, after the minimum delay since its start or last reload. */
  reload(item: Item, definition: Definition, needs: string[]): void {
    const loaded = new LoadedFiles(item);
    const times = loaded.timesOf(definition.reloadFiles);
    if (definition.reloadFiles.length == 0 || times >= signalCount) return;
    const state = this.units.stateOf(item);
    const unit = this.units.unitOf(item);
    // The template's own command waits for the program, so it needs neither a delay nor a repetition.
    if (definition.settings.has("ExecReload")) {
      if (loaded.isReloaded(definition.reloadFiles, state)) return;
      this.provider.step(item, `reload ${unit}`, `reload ${item.id}`).needingAll(needs)
        .owning(loaded.beforeCommand(definition.reloadFiles, state)).within(reloadTimeoutMs)
        .exec(this.units.systemctl(["reload", unit]));
      return;
    }
    const leftMs = remainingDelayMs(state, this.units.sinceBootMs);
    if (leftMs > 0) {
      this.requeueAfterMs.set(item.id, leftMs);
      return;
    }
    const why = times == 0
      ? `signal ${item.id} to reload its files`
      : `signal ${item.id} again to reload its files`;
    this.provider.step(item, `reload ${unit}`, why).needingAll(needs)
      .owning(loaded.after(definition.reloadFiles, times + 1)).joinable()
      .exec(this.units.systemctl(["reload", unit]));
    if (times + 1 < signalCount) this.requeueAfterMs.set(item.id, signalDelayMs);
  }
}
