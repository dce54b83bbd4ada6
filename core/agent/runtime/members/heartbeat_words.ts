/**
 * A heartbeat is one line of words: the agent process id, a sequence number, optional words, and the time. Readers
 * ignore unknown words.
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
