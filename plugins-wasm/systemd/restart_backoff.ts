import { Definition } from "./definition";
import { timeIn } from "./time_span";
import { UnitState } from "./unit_state";

/** The maximum restart backoff, unless the template's delay is longer. */
const pauseMsMax: i64 = 60_000;

/** The base of the backoff if the template's delay is shorter. */
const pauseMsMin: i64 = 500;

/** The uptime after which a program's earlier failures stop counting towards the backoff. */
const resetAfterMs: i64 = 60_000;

/**
 * Exponential restart backoff: returns `RestartSec=` as the template's delay, doubled for each further failure.
 *
 * systemd 254 has `RestartSteps=`, but never resets it, so a program that fails once a month would always get the
 * longest delay. It also counts successful exits.
 *
 * @param written The existing unit text. The delay changes only while systemd is waiting to restart the program.
 */
export function restartBackoffMs(definition: Definition, state: UnitState, written: string): i64 {
  // A start limit counts starts within a time window, and a growing delay would never reach the limit.
  if (definition.startLimit > 0 || state.restarts == 0) return definition.restartMs;
  if (!state.isRestarting) return timeIn(written, "RestartSec", definition.restartMs);
  if (state.get("Result") == "success" || ranLongEnough(state)) return definition.restartMs;
  let pauseMs = definition.restartMs;
  for (let i: i64 = 1; i < state.restarts && pauseMs < pauseMsMax; i++) {
    pauseMs = min(max(pauseMs, pauseMsMin) * 2, pauseMsMax);
  }
  return pauseMs;
}

/** Whether the program's last run was long enough to reset the backoff. */
export function ranLongEnough(state: UnitState): bool {
  const startedUs = state.time("ExecMainStartTimestampMonotonic");
  const endedUs = state.time("ExecMainExitTimestampMonotonic");
  return startedUs > 0 && endedUs - startedUs >= resetAfterMs * 1000;
}
