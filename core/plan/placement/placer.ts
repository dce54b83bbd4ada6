import { message } from "../../base/mod.ts";
import type { HostState } from "./host_state.ts";
import type { Claim } from "../instances/instance.ts";
import { isDownOrLeft } from "./inventory.ts";
import { compareInstanceIds } from "../instances/names.ts";
import type { Reason } from "./reason.ts";
import type { HostReason, Place, Placement, PlacementUnit, UnplacedUnit } from "./types.ts";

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
  /** The keys of the units that leave their host for a better host with fewer of their replicas. */
  readonly spread?: ReadonlySet<string>;
}

/**
 * Chooses a host for each unit, deterministically.
 *
 * 1. Units stay on their current host if possible.
 * 2. The other units, most constrained first, go to the host with the fewest violated preferences, then the lowest
 *    load.
 * 3. If a unit is left over and the service is small, a bounded backtracking search tries other assignments.
 * 4. An existing unit that cannot be placed stays on its host, and the other units are placed around it.
 * 5. The units in `spread` move last, so they displace no other unit.
 */
export function place(
  units: readonly PlacementUnit[],
  { isAsBefore = false, spread }: PlaceOptions = {},
): Placement {
  const placer = new Placer(units);
  // An `each_host` unit is not checked while its host is unreachable.
  const silent = units.filter(({ isEachHost: isOfHost, current }) =>
    isOfHost && current!.host.liveness !== "alive"
  );
  const staying = placer.leaveInPlace(silent.map((unit) => ({ unit, reasons: [] })), isAsBefore);
  for (;;) {
    const refused = placer.placeAll();
    const more = placer.leaveInPlace(refused, isAsBefore);
    staying.push(...more);
    if (more.length > 0) continue;
    if (spread) placer.spread(spread);
    return { places: placer.places, refused, staying };
  }
}

class Placer {
  /** The units to place, excluding units that were left on their current host. */
  #units: readonly PlacementUnit[];
  readonly #avoid: ReadonlySet<string>;
  readonly places = new Map<string, Place>();
  #tries = 0;

  constructor(units: readonly PlacementUnit[]) {
    this.#units = byPriority(units);
    this.#avoid = fixedKeys(units);
  }

  /** Places as many units as possible, and returns the units that cannot be placed. */
  placeAll(): UnplacedUnit[] {
    if (this.#placeGreedily().length === 0) return [];
    if (this.#units.length <= searchUnitsMax && this.#search()) return [];
    const refused = this.#placeGreedily();
    return this.#markDispensable(refused).map((unit) => ({ unit, reasons: this.#reasons(unit) }));
  }

  /** Greedy placement, starting with the units that can stay on their host. Returns the units that cannot be placed. */
  #placeGreedily(): PlacementUnit[] {
    this.#clear();
    const refused: PlacementUnit[] = [];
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
  #markDispensable(refused: readonly PlacementUnit[]): PlacementUnit[] {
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
  leaveInPlace(refused: readonly UnplacedUnit[], isAsBefore: boolean): UnplacedUnit[] {
    const able = refused.filter(({ unit }) => mayStayUnplaced(unit, isAsBefore));
    if (able.length === 0) return [];
    this.#clear();
    const staying = able.filter(({ unit }) => {
      const hostState = unit.current!;
      const place = isAsBefore && unit.isWhole
        ? { hostState, claims: heldBy(unit) }
        : this.#fitAt(unit, hostState);
      if (place) this.#assign(unit, place);
      return place !== undefined;
    });
    const done = new Set(staying.map(({ unit }) => unit.key));
    if (done.size > 0) this.#units = this.#units.filter(({ key }) => !done.has(key));
    else this.#placeGreedily();
    return staying;
  }

  /** Moves each of the units to its best host, if that host has fewer of its replicas and a lower penalty. */
  spread(keys: ReadonlySet<string>): void {
    for (const unit of this.#units) {
      const place = keys.has(unit.key) ? this.places.get(unit.key) : undefined;
      if (place === undefined) continue;
      this.#unassign(unit, place);
      const best = this.#best(unit) ?? place;
      const [from, to] = [place.hostState, best.hostState];
      const isBetter = replicasOn(to, unit) < replicasOn(from, unit) &&
        this.#cost(unit, to)[0] < this.#cost(unit, from)[0];
      this.#assign(unit, isBetter ? best : place);
    }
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

  #candidates(unit: PlacementUnit): Place[] {
    const hostStates = unit.current && !unit.eligible.hostStates.includes(unit.current)
      ? [unit.current, ...unit.eligible.hostStates]
      : unit.eligible.hostStates;
    return hostStates.flatMap((hostState) => this.#placeAt(unit, hostState) ?? [])
      .map((place) => ({ place, cost: this.#cost(unit, place.hostState) }))
      .sort((a, b) =>
        Number(b.place.hostState === unit.current) - Number(a.place.hostState === unit.current) ||
        compareCosts(a.cost, b.cost) || a.place.hostState.index - b.place.hostState.index
      ).map(({ place }) => place);
  }

  #stay(unit: PlacementUnit): boolean {
    const place = unit.current && this.#placeAt(unit, unit.current);
    if (!place) return false;
    this.#assign(unit, place);
    return true;
  }

  #best(unit: PlacementUnit): Place | undefined {
    const { hostStates } = unit.eligible;
    const start = unit.eligible.startOf(unit.key);
    // A sample of a large cluster would miss the hosts of the unit's neighbours.
    for (
      const near of hostStates.length > exhaustiveHostsMax
        ? unit.neighbourhood?.hostStates ?? []
        : []
    ) {
      const isIdeal = this.#cost(unit, near)[0] === 0 && hostStates.includes(near);
      const place = isIdeal ? this.#placeAt(unit, near) : undefined;
      if (place) return place;
    }
    let best: Place | undefined;
    let bestCost: Cost = [Infinity, Infinity];
    let found = 0;
    for (let offset = 0; offset < hostStates.length; offset++) {
      const hostState = hostStates[(start + offset) % hostStates.length];
      const place = this.#placeAt(unit, hostState);
      if (!place) continue;
      found++;
      const cost = this.#cost(unit, hostState);
      if (compareCosts(cost, bestCost) < 0) [best, bestCost] = [place, cost];
      const isEnough = found >= (bestCost[0] === 0 ? choicesMin : choicesMax);
      if (isEnough && hostStates.length > exhaustiveHostsMax) break;
    }
    return best;
  }

  /**
   * Returns the unit's claims on a host without reserving them, or `undefined` if the unit does not fit or may not stay
   * there.
   */
  #placeAt(unit: PlacementUnit, hostState: HostState): Place | undefined {
    const isOpen = hostState !== unit.current || unit.eligible.mayStay(hostState);
    return isOpen ? this.#fitAt(unit, hostState) : undefined;
  }

  /** Like `#placeAt`, but ignores whether the host is eligible. */
  #fitAt(unit: PlacementUnit, hostState: HostState): Place | undefined {
    if (unit.cpus > hostState.cpusFree || unit.memoryBytes > hostState.memoryBytesFree) {
      return undefined;
    }
    for (const { group, side } of unit.apart) {
      if (group.strictness === "strict" && group.conflicts(hostState, side) > 0) return undefined;
    }
    for (const group of unit.shares) {
      if (group.strictness === "strict" && group.isFull(hostState)) return undefined;
    }
    const claims = this.#claimsAt(unit, hostState);
    return claims && { hostState, claims };
  }

  #claimsAt(
    unit: PlacementUnit,
    hostState: HostState,
  ): ReadonlyMap<string, readonly Claim[]> | undefined {
    const all = new Map<string, readonly Claim[]>();
    const taken: Claim[] = [];
    for (const member of unit.members) {
      const claims: Claim[] = [];
      const held = hostState === unit.current ? member.held : [];
      for (const wanted of member.claims) {
        const claim = hostState.pick(wanted, { ...member, held }, this.#avoid);
        if (claim) {
          hostState.take(claim, member.id);
          taken.push(claim);
          claims.push(claim);
        }
      }
      all.set(member.id, claims);
    }
    for (const claim of taken) hostState.release(claim);
    const wanted = unit.members.reduce((sum, { claims }) => sum + claims.length, 0);
    return taken.length === wanted ? all : undefined;
  }

  #cost(unit: PlacementUnit, hostState: HostState): Cost {
    let against = unit.neighbourhood?.cost(hostState) ?? 0;
    for (const { group, side } of unit.apart) {
      against += group.weight * group.conflicts(hostState, side);
    }
    for (const group of unit.shares) if (group.isFull(hostState)) against += 100;
    for (const friend of unit.preferredWith) {
      const place = this.places.get(friend);
      if (place && place.hostState !== hostState) against += 100;
    }
    return [against, hostState.load];
  }

  #assign(unit: PlacementUnit, place: Place): void {
    const { hostState, claims } = place;
    hostState.use(unit.cpus, unit.memoryBytes, unit.members.length);
    for (const [id, each] of claims) for (const claim of each) hostState.take(claim, id);
    for (const { group, side } of unit.apart) group.change(hostState, side, 1);
    for (const group of unit.shares) group.change(hostState, 1);
    unit.neighbourhood?.change(hostState, 1);
    this.places.set(unit.key, place);
  }

  #unassign(unit: PlacementUnit, { hostState, claims }: Place): void {
    hostState.use(-unit.cpus, -unit.memoryBytes, -unit.members.length);
    for (const each of claims.values()) for (const claim of each) hostState.release(claim);
    for (const { group, side } of unit.apart) group.change(hostState, side, -1);
    for (const group of unit.shares) group.change(hostState, -1);
    unit.neighbourhood?.change(hostState, -1);
    this.places.delete(unit.key);
  }

  #clear(): void {
    for (const unit of this.#units) {
      const place = this.places.get(unit.key);
      if (place) this.#unassign(unit, place);
    }
  }

  #reasons(unit: PlacementUnit): HostReason[] {
    return unit.eligible.all.map((host) => ({ host, ...this.#whyNot(unit, host) }));
  }

  #whyNot(unit: PlacementUnit, hostState: HostState): Reason {
    const reason = unit.eligible.whyNot(hostState);
    if (reason?.lack.kind !== "closed") return reason ?? this.#whyNoCapacity(unit, hostState);
    // Do not suggest undoing the drain of the unit's own host. On a host that is only cordoned, the rejected unit is a
    // new replica whose data is already there, so uncordoning is a valid fix.
    const isFreed = hostState === unit.current && hostState.host.isDraining === true;
    const fits = reason.lack.fits && !isFreed && this.#fitAt(unit, hostState) !== undefined;
    return { ...reason, lack: { kind: "closed", fits } };
  }

  #whyNoCapacity(unit: PlacementUnit, hostState: HostState): Reason {
    const { cpus, memoryBytes } = unit;
    if (cpus > hostState.cpusFree) {
      return {
        why: `it has ${round(hostState.cpusFree)} of the ${cpus} required processors`,
        lack: { kind: "cpus", short: cpus - hostState.cpusFree },
      };
    }
    if (memoryBytes > hostState.memoryBytesFree) {
      const [free, wanted] = [hostState.memoryBytesFree, memoryBytes].map(mebibytes);
      return {
        why: `it has ${free} of the ${wanted} of required memory`,
        lack: { kind: "memory", short: memoryBytes - hostState.memoryBytesFree },
      };
    }
    for (const { group, side } of unit.apart) {
      if (group.strictness === "strict" && group.conflicts(hostState, side) > 0) {
        const others = group.othersOn(hostState, side).map((each) => `"${each}"`).join(", ");
        return {
          why: message(group.why, ` ${others}`),
          lack: { kind: "apart", policy: group.policy },
        };
      }
    }
    for (const group of unit.shares) {
      if (group.strictness === "strict" && group.isFull(hostState)) return group.whyFull(hostState);
    }
    return this.#whyNoClaim(unit, hostState);
  }

  #whyNoClaim(unit: PlacementUnit, hostState: HostState): Reason {
    const conflict = tiedConflict(unit);
    if (conflict) return conflict;
    for (const member of unit.members) {
      for (const wanted of member.claims) {
        if (hostState.pick(wanted, member, this.#avoid)) continue;
        const { kind, want } = wanted;
        if ("range" in want) {
          const range = want.range.join(" to ");
          return {
            why: `no ${kind} port of ${range} is free`,
            lack: { kind: "range", what: range },
          };
        }
        const what = describeClaim(kind, want.key);
        const key = `${kind}/${want.key}`;
        const isForeign = hostState.holderOf(key, { ...member, replaces: true }) === undefined &&
          hostState.managedHolderOf(key) === undefined;
        const unit = hostState.unitOf(key);
        return {
          why: `${what} is held by ${hostState.holderOf(key, member)}`,
          lack: isForeign
            ? { kind: "foreign", what, ...(unit !== undefined && { unit }) }
            : { kind: "claim", what },
        };
      }
    }
    return { why: "two of the instances need the same port or path", lack: { kind: "nothing" } };
  }
}

/** Explains a fixed claim that two members need, if a network or directory keeps the members on one host. */
function tiedConflict({ members, tie }: PlacementUnit): Reason | undefined {
  if (tie === undefined) return undefined;
  const holders = new Map<string, string>();
  for (const { id, claims } of members) {
    for (const { kind, want } of claims) {
      if (!("key" in want)) continue;
      const what = describeClaim(kind, want.key);
      const other = holders.get(what);
      holders.set(what, id);
      if (other === undefined) continue;
      const why = `"${other}" and "${id}" both need ${what}, and ${tie.why}`;
      return { why, lack: { kind: "nothing", fix: tie.fix } };
    }
  }
  return undefined;
}

function describeClaim(kind: string, key: string): string {
  return kind === "tcp" || kind === "udp" ? `${kind} port ${key}` : `${kind} "${key}"`;
}

/** Whether a unit that cannot be placed may stay on its current host, provided that the host has capacity. */
function mayStayUnplaced(unit: PlacementUnit, isAsBefore: boolean): boolean {
  const { current, eligible, isWhole, isOptional, isBound, isEachHost: isOfHost } = unit;
  if (current === undefined) return false;
  if (isOfHost) return current.host.liveness !== "alive" || isAsBefore && isWhole;
  const { isDraining = false, isLost = false } = current.host;
  if (isBound) {
    return isAsBefore ||
      ((isDownOrLeft(current.host) || isDraining) && eligible.fitsIfAvailable(current));
  }
  if (!isWhole) return false;
  // An optional unit must not block a drain, and does not wait for a lost host.
  if (isAsBefore) return !isOptional || !(isDraining || isLost);
  return !isOptional && (isDownOrLeft(current.host) || isDraining) &&
    eligible.fitsIfAvailable(current);
}

/** Counts a unit's other replicas on a host, with the default anti-affinity group, which has no policy. */
function replicasOn(hostState: HostState, { apart }: PlacementUnit): number {
  const replicas = apart.find(({ group }) => group.policy === "");
  return replicas?.group.conflicts(hostState, replicas.side) ?? 0;
}

function heldBy({ members }: PlacementUnit): ReadonlyMap<string, readonly Claim[]> {
  return new Map(members.map(({ id, held }) => [id, held]));
}

/** The cost of a host: the penalty for violated preferences, then the load. */
type Cost = readonly [against: number, load: number];

function compareCosts(a: Cost, b: Cost): number {
  return a[0] - b[0] || a[1] - b[1];
}

/** Sorts units by priority: required units, fewest eligible hosts, most fixed claims, largest size, then id. */
function byPriority(units: readonly PlacementUnit[]): readonly PlacementUnit[] {
  const fixed = new Map(units.map((unit) => [unit, fixedKeys([unit]).size]));
  return [...units].sort((a, b) =>
    Number(a.isOptional) - Number(b.isOptional) ||
    a.eligible.hostStates.length - b.eligible.hostStates.length ||
    fixed.get(b)! - fixed.get(a)! ||
    b.memoryBytes - a.memoryBytes || b.cpus - a.cpus || compareInstanceIds(a.key, b.key)
  );
}

/** Returns the fixed claims of the units, which must not be picked from a range for other instances. */
function fixedKeys(units: readonly PlacementUnit[]): Set<string> {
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
