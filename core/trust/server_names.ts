/**
 * The server names in host certificates. They are never resolved in DNS: a client connects to any address, and verifies
 * the name to authenticate the server. Public CAs may not issue certificates for the `internal` domain.
 */

/** Returns the server name that all hosts of a cluster share. */
export function clusterServerName(cluster: string): string {
  return `${cluster.slice(0, 32)}.khutulun.internal`;
}

/** Returns the server name of one specific host. */
export function hostServerName(cluster: string, host: string): string {
  return `${host}.${clusterServerName(cluster)}`;
}
