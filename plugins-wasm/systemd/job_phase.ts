import { Answer, Json } from "../../plugin-pdk/assemblyscript/mod";
import { UnitState } from "./unit_state";

/** Whether a job is currently running. A unit that has exited successfully may still be active. */
export function isRunning(state: UnitState): bool {
  return state.isLive && state.get("SubState") != "exited";
}

/**
 * Reports whether a job is set up, and the raw result of its last run for the caller to interpret. systemd forgets a
 * successful run unless the unit has a timer.
 */
export function reportJob(answer: Answer, state: UnitState | null, isSetUp: bool): Answer {
  const none = Json.object().set("running", Json.boolean(false));
  answer.attribute("run", state === null ? none : lastRunOf(state));
  return isSetUp ? answer.phase("ready") : answer.phase("pending", "It is not set up yet");
}

function lastRunOf(state: UnitState): Json {
  const run = Json.object();
  const id = state.get("InvocationID");
  const isOver = !isRunning(state);
  run.set("running", Json.boolean(!isOver));
  if (id.length > 0) run.setText("id", id);
  const code = state.get("ExecMainCode");
  const status = state.get("ExecMainStatus");
  if (isOver && code == "1") run.set("exit", Json.number(parseFloat(status)));
  if (isOver && (code == "2" || code == "3")) run.setText("signal", status);
  if (state.get("Result") == "timeout") run.set("late", Json.boolean(true));
  if (state.get("Result") == "oom-kill") run.set("oom", Json.boolean(true));
  return run;
}
