/** Decides from the restart policy and the mounts whether a unit needs a start. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { ObservedUnits } from "./observed_units";
import { hasStarted } from "./unit_phase";
import { UnitState } from "./unit_state";

/** Whether a stopped unit must be started, according to its restart policy. */
export function needsStart(units: ObservedUnits, item: Item, definition: Definition): bool {
  const state = units.stateOf(item);
  // Always start a unit whose program never ran, and a unit that is not a program. The restart policy covers only
  // program exits.
  if (!hasStarted(state) || definition.restart.length == 0) return true;
  if (units.isOutdated(item) || units.wasStoppedByAgent(item) || definition.restart == "always") {
    return true;
  }
  // The fence stops a program cleanly, so a clean exit does not mean that the program finished.
  if (definition.fenced && definition.restart != "no") return true;
  return definition.restart == "on-failure" && (state.isFailed || hasMountReturned(units, state));
}

/** Whether a program has started before a new mount. It would keep the hidden directory, and systemd stops it if the mount is inactive. */
export function precedesMount(units: ObservedUnits, item: Item): bool {
  const added = units.addedMounts(item);
  const startedUs = units.stateOf(item).time("ExecMainStartTimestampMonotonic");
  for (let i = 0; i < added.length; i++) {
    const mount = units.mounts.get(added[i]);
    if (mount.get("ActiveState") != "active") return true;
    if (mount.time("ActiveEnterTimestampMonotonic") > startedUs) return true;
  }
  return false;
}

/**
 * Whether a required mount has returned since the unit stopped. systemd stops a unit with its mount, but does not
 * restart it.
 */
function hasMountReturned(units: ObservedUnits, state: UnitState): bool {
  const endedUs = state.time("ActiveExitTimestampMonotonic");
  // If the process exited before the unit left the active state, systemd did not stop it.
  if (state.time("ExecMainExitTimestampMonotonic") <= endedUs) return false;
  const needed = state.mounts;
  for (let i = 0; i < needed.length; i++) {
    const mount = units.mounts.get(needed[i]);
    if (mount.get("ActiveState") != "active") return false;
  }
  for (let i = 0; i < needed.length; i++) {
    if (units.mounts.get(needed[i]).time("ActiveEnterTimestampMonotonic") > endedUs) return true;
  }
  return false;
}
