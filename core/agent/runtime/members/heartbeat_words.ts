/**
 * A heartbeat is a line of words: the agent's life, the number of the beat, what else there is to say, and the time. Whoever
 * reads it looks for the words that it knows.
 */

/** Says that the agent ends only to start again at once. */
export const restartWord = "restarting";

/** Whether an agent has said with its last heartbeat that it restarts. */
export function saysRestart(heartbeat: string | undefined): boolean {
  return heartbeat?.trim().split(" ").includes(restartWord) ?? false;
}

/** Returns when a heartbeat was written, by the clock of its host (RFC 3339); nothing where it does not say. */
export function writtenAt(heartbeat: string | undefined): string | undefined {
  const last = heartbeat?.trim().split(" ").at(-1);
  return last !== undefined && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(last) ? last : undefined;
}
