import { Answer, Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { shellWords } from "../_shared/texts";
import { UnitState } from "./unit_state";

/** Advice for a long-running program that exits with code 0. */
export const foregroundFix =
  "Keep the program in the foreground: a program that daemonizes counts as exited. Most programs have an option for this, " +
  "such as --foreground or --no-daemon";

/** Advice for a command that systemd cannot execute. */
const commandFix =
  "Use the command's absolute path, and make it executable for the program's user: systemd searches only its own list of directories " +
  "(systemd-path search-binaries-default)";

/** Maps the state of an item's unit to a phase. */
export function reportPhase(
  answer: Answer,
  item: Item,
  unit: string,
  state: UnitState,
  host: Host,
): Answer {
  const active = state.get("ActiveState");
  const isOver = active == "activating" || active == "failed";
  if (isOver && neverRan(state) && state.get("ExecMainStatus") == "203") answer.fix(commandFix);
  if (active == "active" || active == "reloading" || active == "refreshing") {
    return answer.phase("ready");
  }
  if (active == "activating") {
    if (state.get("SubState") == "start-pre") {
      return answer.phase("starting", "Its start is being prepared");
    }
    if (!state.isRestarting) return answer.phase("starting");
    // A program that systemd cannot launch at all will not recover without intervention, so report it as failed.
    const phase = neverRan(state) ? "failed" : "starting";
    if (hasExitedCleanly(state)) answer.fix(foregroundFix);
    return reportExit(answer, state).phase(
      phase,
      `${describeExit(state)}; systemd starts it again`,
    );
  }
  if (state.isQueued) return answer.phase("starting", "systemd starts it after its dependencies");
  if (active == "deactivating") return answer.phase("degraded", "It is stopping");
  if (item.want == "absent") return answer.phase(state.isKnown ? "stopped" : "absent");
  if (active == "failed" && !(item.want == "stopped" && isKilled(state))) {
    return reportExit(answer, state).phase(
      "failed",
      `${describeExit(state)}; see journalctl ${unitOption(host)}=${shellWords([unit])}`,
    );
  }
  if (item.want == "stopped") return answer.phase("stopped");
  if (hasStarted(state)) {
    if (hasExitedCleanly(state)) answer.fix(foregroundFix);
    return reportExit(answer, state).phase("stopped", describeExit(state));
  }
  return answer.phase("pending", "It has not been started");
}

function reportExit(answer: Answer, state: UnitState): Answer {
  const hasCode = state.get("ExecMainCode") == "1" && !neverRan(state);
  return answer.ended(
    describeExit(state),
    hasCode ? I32.parseInt(state.get("ExecMainStatus")) : -1,
  );
}

/** Returns the journalctl option that selects a system unit or a user unit. */
export function unitOption(host: Host): string {
  return host.systemd == "user" ? "--user-unit" : "--unit";
}

/**
 * Whether a signal stopped a container, which systemd treats as a failure. The exit code is 128 + SIGKILL or SIGTERM,
 * or 255 from systemd-nspawn for any signal.
 */
export function isKilled(state: UnitState): bool {
  return state.isFailed && state.get("ExecMainCode") == "1" &&
    ["137", "143", "255"].includes(state.get("ExecMainStatus"));
}

/** Whether the unit's process has been started since the boot. */
export function hasStarted(state: UnitState): bool {
  return state.time("ExecMainStartTimestampMonotonic") > 0;
}

function hasExitedCleanly(state: UnitState): bool {
  return state.get("ExecMainCode") == "1" && state.get("ExecMainStatus") == "0";
}

/** Describes how the unit's process exited, as a message for users. */
function describeExit(state: UnitState): string {
  const result = state.get("Result");
  const status = state.get("ExecMainStatus");
  if (result == "start-limit-hit") return `${exitOf(state, status)} too often within a short time`;
  if (result == "timeout") return "It did not start or stop in time";
  if (result == "oom-kill") return "It was killed because it ran out of memory";
  if (result == "watchdog") return "Its watchdog timed out";
  if (result == "resources") {
    return "systemd could not load an environment file, or lacked resources to start it";
  }
  return exitOf(state, status);
}

/** Whether the exit code means that systemd failed to launch the program (systemd.exec(5), "Process Exit Codes"). */
function neverRan(state: UnitState): bool {
  const status = state.get("ExecMainStatus");
  return state.get("ExecMainCode") == "1" &&
    (status == "200" || status == "203" || status == "216" || status == "217");
}

function exitOf(state: UnitState, status: string): string {
  const code = state.get("ExecMainCode");
  // Units without a process, such as mounts, have no exit code.
  if (code.length == 0) return "It could not be started";
  if (code == "0" && state.get("Result") != "success") return "Preparing its start failed";
  if (code == "2" || code == "3") return `It was ended by signal ${status}`;
  if (status == "200") return "Its working directory cannot be entered";
  if (status == "203") return "Its command cannot be executed";
  if (status == "216") return "Its group is unknown";
  if (status == "217") return "Its user is unknown";
  return `It ended with exit code ${status}`;
}
