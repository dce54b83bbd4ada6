/**
 * The offset of the agent's clock from the browser's clock. Ages are computed with the clock that wrote the timestamps.
 */
let aheadMs = 0;

/** Records the clock offset from a timestamp that the agent has just sent. */
export function setAgentClock(at: string, nowMs = Date.now()): void {
  aheadMs = Date.parse(at) - nowMs;
}

/** Returns the current time according to the agent's clock. */
export function agentNowMs(): number {
  return Date.now() + aheadMs;
}
