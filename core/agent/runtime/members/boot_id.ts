/** The short form of a kernel boot id, which heartbeats, gossip and statuses contain. */

export const bootIdPrefixLength = 8;

export function shortBootId(boot: string): string {
  return boot.slice(0, bootIdPrefixLength);
}

/** Returns the boot at the start of an agent's process id or heartbeat: `3f2a9c01.5be0d3aa`. */
export function bootOfProcess(text: string | undefined): string | undefined {
  return text?.match(/^([^. ]+)\./)?.[1];
}
