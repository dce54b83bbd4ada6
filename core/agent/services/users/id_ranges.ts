/** The host ids of a service's user namespace. The range follows from the id of the service's user, so all hosts agree on it. */
import { serviceUserIds } from "./service_user.ts";

export const idsPerRange = 65_536;
/** Above the ranges of subuid(5), systemd-nspawn and SSSD, and above the first 1,024 ranges of `--userns=auto`. */
export const firstMappedId = 2 ** 31 + 1_024 * idsPerRange;
const mappedIdsEnd = rootIdOf(serviceUserIds.max + 1);

/** Returns the host id of root in the user namespace of a service's user. */
export function rootIdOf(userId: number): number {
  return firstMappedId + (userId - serviceUserIds.min) * idsPerRange;
}

/** Returns the first id of the range that contains a host id, or `undefined` if no user namespace has the id. */
export function rangeOf(id: number): number | undefined {
  return id >= firstMappedId && id < mappedIdsEnd ? id - id % idsPerRange : undefined;
}

/** Returns the id of the service user whose range contains a host id. */
export function userIdOf(id: number): number {
  return serviceUserIds.min + Math.floor((id - firstMappedId) / idsPerRange);
}
