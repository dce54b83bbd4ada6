/**
 * Formats a host's liveness for users. The state `dead` of gossip and JSON output is shown as `down`. A host whose
 * agent has announced a restart is shown as `restarting`.
 */
export function livenessText(liveness: string, isRestarting?: boolean): string {
  if (isRestarting) return "restarting";
  return liveness === "dead" ? "down" : liveness;
}
