/** Protocol and application version negotiation (section 7 of the protocol page). */
import { sameBytes } from "./codec/mod.ts";

/** The minimum, maximum and current protocol version of this implementation. */
const protocolVersions = [1, 5, 2] as const;

/** The protocol version that a peer must support for each feature. */
export const featureVersions = { streamPing: 3, nack: 4, crc: 5 } as const;

/** Returns the six version bytes of an `alive` message. */
export function versionBytes(application: readonly [number, number, number]): Uint8Array {
  return Uint8Array.from([...protocolVersions, ...application]);
}

/** Returns the reason why the announced versions are invalid, or `undefined` if they are valid. */
export function versionError(vsn: Uint8Array): string | undefined {
  if (vsn.length < 3) return undefined; // memberlist accepts this, and treats the protocol version as 0
  const [min, max] = vsn;
  if (min === 0 || max === 0 || min > max) {
    return `its protocol range ${min} to ${max} is invalid`;
  }
  return undefined;
}

/** The fields of a member that the version check needs. */
export interface Versioned {
  readonly name: string;
  readonly vsn: Uint8Array;
  readonly isAlive: boolean;
}

/**
 * Returns the reason why the members' versions are incompatible, or `undefined` if they are compatible.
 *
 * Every member, in any state, must use a version in the intersection of the alive members' ranges.
 */
export function findIncompatibility(members: Iterable<Versioned>): string | undefined {
  // Nearly all members announce the same versions, so check only one member for each distinct combination.
  const kinds = new Map<string, Versioned>();
  let last: Versioned | undefined;
  for (const member of members) {
    if (last && isSameKind(last, member)) continue;
    last = member;
    const key = `${member.isAlive} ${member.vsn.subarray(0, 6)}`;
    if (!kinds.has(key)) kinds.set(key, member);
  }
  return incompatibleKinds([...kinds.values()]);
}

function isSameKind(one: Versioned, other: Versioned): boolean {
  return one.isAlive === other.isAlive && sameBytes(one.vsn, other.vsn);
}

function incompatibleKinds(kinds: readonly Versioned[]): string | undefined {
  const ranges = [{ at: 0, what: "protocol" }, { at: 3, what: "application" }];
  for (const { at, what } of ranges) {
    let [lowest, highest] = [0, 255];
    for (const { vsn, isAlive } of kinds) {
      if (!isAlive || vsn.length < 5) continue;
      lowest = Math.max(lowest, vsn[at]);
      highest = Math.min(highest, vsn[at + 1]);
    }
    for (const { name, vsn } of kinds) {
      const current = vsn[at + 2] ?? 0;
      if (current < lowest || current > highest) {
        return `"${name}" uses ${what} version ${current}, but the alive members all support only ${lowest} to ${highest}`;
      }
    }
  }
  return undefined;
}
