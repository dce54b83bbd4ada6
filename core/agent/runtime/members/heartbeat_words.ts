/**
 * A heartbeat is one line of words: the agent process id, a sequence number, optional words, and the time. Readers
 * ignore unknown words.
 */

/** Announces that the agent is stopping in order to restart. */
export const restartWord = "restarting";

/** Whether a heartbeat announces an agent restart. */
export function announcesRestart(heartbeat: string | undefined): boolean {
  return heartbeat?.trim().split(" ").includes(restartWord) ?? false;
}

/** Returns a heartbeat's timestamp (RFC 3339, by the writer's clock), or `undefined` if it has none. */
export function writtenAt(heartbeat: string | undefined): string | undefined {
  const last = heartbeat?.trim().split(" ").at(-1);
  return last !== undefined && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(last) ? last : undefined;
}
