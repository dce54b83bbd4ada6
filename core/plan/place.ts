import type { HostRoom } from "./placement/host_state.ts";
import type { Claim } from "./instances/instance.ts";
import { isAway } from "./placement/inventory.ts";
import { compareInstanceIds } from "./instances/names.ts";
import type { Reason } from "./placement/reason.ts";
import type { HostReason, Place, Placement, RefusedUnit, Unit } from "./placement/types.ts";

/**
 * Up to `exhaustiveHostsMax` hosts, all hosts are scored. In larger clusters, `choicesMin` fitting hosts are sampled
 * from a hash position, or up to `choicesMax` while the best host still violates a preference.
 */
const exhaustiveHostsMax = 64;
const choicesMin = 16;
const choicesMax = 64;
/** Limits of the backtracking search: the number of units, and the number of assignments tried. */
const searchUnitsMax = 200;
const searchTriesMax = 20_000;

export interface PlaceOptions {
  /**
   * Set if the requirements are unchanged since the last placement. A unit that cannot be placed may then stay on its
   * host, even if the host no longer fits. Otherwise the unit may stay only if its host is down or draining but would
   * otherwise fit.
   */
  readonly isAsBefore?: boolean;
}

/**
 * Chooses a host for each unit, deterministically.
 *
 * 1. Units stay on their current host if possible.
 * 2. The other units, most constrained first, go to the host with the fewest violated preferences, then the lowest
 *    load.
 * 3. If a unit is left over and the service is small, a bounded backtracking search tries other assignments.
 * 4. An existing unit that cannot be placed stays on its host, and the other units are placed around it.
 */
export function place(
  units: readonly Unit[],
  { isAsBefore = false }: PlaceOptions = {},
): Placement {
  const placer = new Placer(units);
  // An `each_host` unit is not checked while its host is unreachable.
  const silent = units.filter(({ isOfHost, current }) =>
    isOfHost && current!.host.liveness !== "alive"
  );
  const staying = placer.letStay(silent.map((unit) => ({ unit, reasons: [] })), isAsBefore);
  for (;;) {
    const refused = placer.placeAll();
    const more = placer.letStay(refused, isAsBefore);
    if (more.length === 0) return { places: placer.places, refused, staying };
    staying.push(...more);
  }
}

class Placer {
  /** The units to place, excluding units that were left on their current host. */
  #units: readonly Unit[];
  readonly #avoid: ReadonlySet<string>;
  readonly places = new Map<string, Place>();
  #tries = 0;

  constructor(units: readonly Unit[]) {
    this.#units = inOrder(units);
    this.#avoid = fixedKeys(units);
  }

  /** Places as many units as possible, and returns the units that cannot be placed. */
  placeAll(): RefusedUnit[] {
    if (this.#placeInTurn().length === 0) return [];
    if (this.#units.length <= searchUnitsMax && this.#search()) return [];
    const refused = this.#placeInTurn();
    return this.#sparing(refused).map((unit) => ({ unit, reasons: this.#reasons(unit) }));
  }

  /** Greedy placement, starting with the units that can stay on their host. Returns the units that cannot be placed. */
  #placeInTurn(): Unit[] {
    this.#clear();
    const refused: Unit[] = [];
    const movers = this.#units.filter((unit) => !this.#stay(unit));
    for (const unit of movers) {
      const place = this.#best(unit);
      if (place) this.#assign(unit, place);
      else refused.push(unit);
    }
    return refused;
  }

  /**
   * Replicas are interchangeable: an unplaced required replica becomes optional if an optional replica of the same kind
   * was placed.
   */
  #sparing(refused: readonly Unit[]): Unit[] {
    const spare = this.#units.filter(({ key, isOptional }) => isOptional && this.places.has(key));
    return refused.map((unit) => {
      const other = spare.findIndex(({ kind }) => !unit.isOptional && kind === unit.kind);
      if (other < 0) return unit;
      spare.splice(other, 1);
      return { ...unit, isOptional: true };
    });
  }

  /** Backtracking search, preferring current hosts. Returns whether a complete placement was found within the limit. */
  #search(): boolean {
    this.#clear();
    this.#tries = 0;
    return this.#searchFrom(0);
  }

  /**
   * Leaves unplaceable units on their current host if allowed, and returns these units. The other units must then be
   * placed again. If no unit stays, the previous placement is restored.
   */
  letStay(refused: readonly RefusedUnit[], isAsBefore: boolean): RefusedUnit[] {
    const able = refused.filter(({ unit }) => mayWait(unit, isAsBefore));
    if (able.length === 0) return [];
    this.#clear();
    const staying = able.filter(({ unit }) => {
      const room = unit.current!;
      const place = isAsBefore && unit.isWhole
        ? { room, claims: heldBy(unit) }
        : this.#fitAt(unit, room);
      if (place) this.#assign(unit, place);
      return place !== undefined;
    });
    const done = new Set(staying.map(({ unit }) => unit.key));
    if (done.size > 0) this.#units = this.#units.filter(({ key }) => !done.has(key));
    else this.#placeInTurn();
    return staying;
  }

  #searchFrom(index: number): boolean {
    if (index === this.#units.length) return true;
    const unit = this.#units[index];
    for (const place of this.#candidates(unit)) {
      if (++this.#tries > searchTriesMax) return false;
      this.#assign(unit, place);
      if (this.#searchFrom(index + 1)) return true;
      this.#unassign(unit, place);
    }
    return false;
  }

  #candidates(unit: Unit): Place[] {
    const rooms = unit.current && !unit.eligible.rooms.includes(unit.current)
      ? [unit.current, ...unit.eligible.rooms]
      : unit.eligible.rooms;
    return rooms.flatMap((room) => this.#placeAt(unit, room) ?? [])
      .map((place) => ({ place, cost: this.#cost(unit, place.room) }))
      .sort((a, b) =>
        Number(b.place.room === unit.current) - Number(a.place.room === unit.current) ||
        compareCosts(a.cost, b.cost) || a.place.room.index - b.place.room.index
      ).map(({ place }) => place);
  }

  #stay(unit: Unit): boolean {
    const place = unit.current && this.#placeAt(unit, unit.current);
    if (!place) return false;
    this.#assign(unit, place);
    return true;
  }

  #best(unit: Unit): Place | undefined {
    const { rooms } = unit.eligible;
    const start = unit.eligible.startOf(unit.key);
    let best: Place | undefined;
    let bestCost: Cost = [Infinity, Infinity];
    let found = 0;
    for (let offset = 0; offset < rooms.length; offset++) {
      const room = rooms[(start + offset) % rooms.length];
      const place = this.#placeAt(unit, room);
      if (!place) continue;
      found++;
      const cost = this.#cost(unit, room);
      if (compareCosts(cost, bestCost) < 0) [best, bestCost] = [place, cost];
      const isEnough = found >= (bestCost[0] === 0 ? choicesMin : choicesMax);
      if (isEnough && rooms.length > exhaustiveHostsMax) break;
    }
    return best;
  }

  /**
   * Returns the unit's claims on a host without reserving them, or `undefined` if the unit does not fit or may not stay
   * there.
   */
  #placeAt(unit: Unit, room: HostRoom): Place | undefined {
    const isOpen = room !== unit.current || unit.eligible.mayStay(room);
    return isOpen ? this.#fitAt(unit, room) : undefined;
  }

  /** Like `#placeAt`, but ignores whether the host is eligible. */
  #fitAt(unit: Unit, room: HostRoom): Place | undefined {
    if (unit.cpus > room.cpusFree || unit.memoryBytes > room.memoryBytesFree) return undefined;
    for (const { group, side } of unit.apart) {
      if (group.strictness === "strict" && group.meetings(room, side) > 0) return undefined;
    }
    for (const group of unit.shares) {
      if (group.strictness === "strict" && group.isFull(room)) return undefined;
    }
    const claims = this.#claimsAt(unit, room);
    return claims && { room, claims };
  }

  #claimsAt(unit: Unit, room: HostRoom): ReadonlyMap<string, readonly Claim[]> | undefined {
    const all = new Map<string, readonly Claim[]>();
    const taken: Claim[] = [];
    for (const member of unit.members) {
      const claims: Claim[] = [];
      const held = room === unit.current ? member.held : [];
      for (const wanted of member.claims) {
        const claim = room.pick(wanted, { ...member, held }, this.#avoid);
        if (claim) {
          room.take(claim, member.id);
          taken.push(claim);
          claims.push(claim);
        }
      }
      all.set(member.id, claims);
    }
    for (const claim of taken) room.giveBack(claim);
    const wanted = unit.members.reduce((sum, { claims }) => sum + claims.length, 0);
    return taken.length === wanted ? all : undefined;
  }

  #cost(unit: Unit, room: HostRoom): Cost {
    let against = 0;
    for (const { group, side } of unit.apart) against += group.weight * group.meetings(room, side);
    for (const group of unit.shares) if (group.isFull(room)) against += 100;
    for (const friend of unit.friends) {
      const place = this.places.get(friend);
      if (place && place.room !== room) against += 100;
    }
    return [against, room.load];
  }

  #assign(unit: Unit, place: Place): void {
    const { room, claims } = place;
    room.use(unit.cpus, unit.memoryBytes, unit.members.length);
    for (const [id, each] of claims) for (const claim of each) room.take(claim, id);
    for (const { group, side } of unit.apart) group.change(room, side, 1);
    for (const group of unit.shares) group.change(room, 1);
    this.places.set(unit.key, place);
  }

  #unassign(unit: Unit, { room, claims }: Place): void {
    room.use(-unit.cpus, -unit.memoryBytes, -unit.members.length);
    for (const each of claims.values()) for (const claim of each) room.giveBack(claim);
    for (const { group, side } of unit.apart) group.change(room, side, -1);
    for (const group of unit.shares) group.change(room, -1);
    this.places.delete(unit.key);
  }

  #clear(): void {
    for (const unit of this.#units) {
      const place = this.places.get(unit.key);
      if (place) this.#unassign(unit, place);
    }
  }

  #reasons(unit: Unit): HostReason[] {
    return unit.eligible.all.map((host) => ({ host, ...this.#whyNot(unit, host) }));
  }

  #whyNot(unit: Unit, room: HostRoom): Reason {
    const reason = unit.eligible.whyNot(room);
    if (reason?.lack.kind !== "closed") return reason ?? this.#whyNoRoom(unit, room);
    // Do not suggest undoing the drain of the unit's own host. On a host that is only cordoned, the rejected unit is a
    // new replica whose data is already there, so uncordoning is a valid fix.
    const isFreed = room === unit.current && room.host.isDraining === true;
    const fits = reason.lack.fits && !isFreed && this.#fitAt(unit, room) !== undefined;
    return { ...reason, lack: { kind: "closed", fits } };
  }

  #whyNoRoom(unit: Unit, room: HostRoom): Reason {
    const { cpus, memoryBytes } = unit;
    if (cpus > room.cpusFree) {
      return {
        why: `it has ${round(room.cpusFree)} of the ${cpus} required processors`,
        lack: { kind: "cpus", short: cpus - room.cpusFree },
      };
    }
    if (memoryBytes > room.memoryBytesFree) {
      const [free, wanted] = [room.memoryBytesFree, memoryBytes].map(mebibytes);
      return {
        why: `it has ${free} of the ${wanted} of required memory`,
        lack: { kind: "memory", short: memoryBytes - room.memoryBytesFree },
      };
    }
    for (const { group, side } of unit.apart) {
      if (group.strictness === "strict" && group.meetings(room, side) > 0) {
        const others = group.othersOn(room, side).map((each) => `"${each}"`).join(", ");
        return { why: `${group.why} ${others}`, lack: { kind: "apart", policy: group.policy } };
      }
    }
    for (const group of unit.shares) {
      if (group.strictness === "strict" && group.isFull(room)) return group.whyFull(room);
    }
    return this.#whyNoClaim(unit, room);
  }

  #whyNoClaim(unit: Unit, room: HostRoom): Reason {
    for (const member of unit.members) {
      for (const wanted of member.claims) {
        if (room.pick(wanted, member, this.#avoid)) continue;
        const { kind, want } = wanted;
        if ("range" in want) {
          const range = want.range.join(" to ");
          return {
            why: `no ${kind} port of ${range} is free`,
            lack: { kind: "range", what: range },
          };
        }
        const what = kind === "tcp" || kind === "udp"
          ? `${kind} port ${want.key}`
          : `${kind} "${want.key}"`;
        const key = `${kind}/${want.key}`;
        const isForeign = room.holderOf(key, { ...member, replaces: true }) === undefined;
        const unit = room.unitOf(key);
        return {
          why: `${what} is held by ${room.holderOf(key, member)}`,
          lack: isForeign
            ? { kind: "foreign", what, ...(unit !== undefined && { unit }) }
            : { kind: "claim", what },
        };
      }
    }
    return { why: "two of the instances need the same port or path", lack: { kind: "nothing" } };
  }
}

/** Whether a unit that cannot be placed may stay on its current host, provided that the host has capacity. */
function mayWait(unit: Unit, isAsBefore: boolean): boolean {
  const { current, eligible, isWhole, isOptional, isBound, isOfHost } = unit;
  if (current === undefined) return false;
  if (isOfHost) return current.host.liveness !== "alive" || isAsBefore && isWhole;
  const { isDraining = false, isLost = false } = current.host;
  if (isBound) {
    return isAsBefore || ((isAway(current.host) || isDraining) && eligible.wouldDo(current));
  }
  if (!isWhole) return false;
  // An optional unit must not block a drain, and does not wait for a lost host.
  if (isAsBefore) return !isOptional || !(isDraining || isLost);
  return !isOptional && (isAway(current.host) || isDraining) && eligible.wouldDo(current);
}

function heldBy({ members }: Unit): ReadonlyMap<string, readonly Claim[]> {
  return new Map(members.map(({ id, held }) => [id, held]));
}

/** The cost of a host: the penalty for violated preferences, then the load. */
type Cost = readonly [against: number, load: number];

function compareCosts(a: Cost, b: Cost): number {
  return a[0] - b[0] || a[1] - b[1];
}

/** Sorts units by priority: required units, fewest eligible hosts, most fixed claims, largest size, then id. */
function inOrder(units: readonly Unit[]): readonly Unit[] {
  const fixed = new Map(units.map((unit) => [unit, fixedKeys([unit]).size]));
  return [...units].sort((a, b) =>
    Number(a.isOptional) - Number(b.isOptional) ||
    a.eligible.rooms.length - b.eligible.rooms.length ||
    fixed.get(b)! - fixed.get(a)! ||
    b.memoryBytes - a.memoryBytes || b.cpus - a.cpus || compareInstanceIds(a.key, b.key)
  );
}

/** Returns the fixed claims of the units, which must not be picked from a range for other instances. */
function fixedKeys(units: readonly Unit[]): Set<string> {
  const keys = new Set<string>();
  for (const unit of units) {
    for (const { claims } of unit.members) {
      for (const { kind, want } of claims) if ("key" in want) keys.add(`${kind}/${want.key}`);
    }
  }
  return keys;
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}

function mebibytes(bytes: number): string {
  return `${Math.floor(bytes / 2 ** 20)} MiB`;
}
