/**
 * Host followers: nodes such as directories and networks, whose instances are created on the hosts of the instances
 * that use them.
 */
import { compareStrings } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import { type HeldData, isSharedVolume, mayHoldData } from "./held_data.ts";
import type { Instance } from "./instance.ts";
import type { HostFollower } from "./instantiate.ts";
import { linkKey, targetOf } from "./links.ts";
import { compareInstanceIds, instanceId } from "./names.ts";
import { isSingleCopy } from "./single_copy.ts";
import { spansHosts } from "../policies/single_host.ts";

/** The host, index and users of one instance of a host follower. */
export interface FollowerPlace {
  readonly index: number;
  readonly host: string;
  readonly users: readonly Instance[];
}

/** The existing instances and data, from which follower indexes are reused. */
export interface KnownFollowers {
  readonly before?: { readonly clout: Clout; readonly instances: readonly Instance[] };
  /** The newest or restored data of each using instance, by instance id. */
  readonly held: ReadonlyMap<string, readonly HeldData[]>;
}

/** Sorts followers so that each follower comes after the followers that use it. */
export function inFollowingOrder(followers: readonly HostFollower[]): HostFollower[] {
  const left = [...followers];
  const done: HostFollower[] = [];
  while (left.length > 0) {
    const at = left.findIndex(({ users }) => !left.some(({ vertex }) => users.includes(vertex.id)));
    done.push(...left.splice(Math.max(0, at), 1));
  }
  return done;
}

/**
 * Places the instances of a host follower on the hosts of its users.
 *
 * A data directory has one instance per user: `db-1` has `data-1` on any host. A directory with a fixed path, and any
 * follower without data, has one instance per host. Existing instances keep their indexes. If a data directory has
 * `single_copy`, new users get the instance that their host already has.
 */
export function placeFollowers(
  vertex: Vertex,
  users: readonly Instance[],
  known: KnownFollowers,
): FollowerPlace[] {
  const isShared = isSingleCopy(vertex);
  const isOfUser = mayHoldData(vertex) && vertex.properties.get("path") === undefined;
  const copies = isOfUser ? new PerUserIndexes(vertex, known) : new PerHostIndexes(vertex, known);
  const places = new Map<number, { readonly host: string; readonly users: Instance[] }>();
  const sorted = [...users].sort((a, b) =>
    (isOfUser ? 0 : compareStrings(a.host, b.host)) || compareInstanceIds(a.id, b.id)
  );
  const enter = (index: number, user: Instance) => {
    const place = places.get(index);
    if (place) place.users.push(user);
    else places.set(index, { host: user.host, users: [user] });
  };
  // Process users with an existing follower first, so that no other user takes the index.
  const others = sorted.filter((user) => {
    const index = copies.known(user);
    const isFree = index !== undefined && (places.get(index)?.host ?? user.host) === user.host;
    if (isFree) enter(index, user);
    return !isFree;
  });
  for (const user of others) {
    const shared = isShared ? [...places].find(([, { host }]) => host === user.host) : undefined;
    enter(shared?.[0] ?? copies.choose(user, places), user);
  }
  return [...places].map(([index, place]) => ({ index, ...place })).sort((a, b) =>
    a.index - b.index
  );
}

/**
 * Returns explicit links from instances to their own followers, for the cases in which `targetOf` would choose a
 * different follower.
 */
export function linksToFollowers(
  clout: Clout,
  instances: readonly Instance[],
  copies: ReadonlyMap<string, readonly FollowerPlace[]>,
): ReadonlyMap<string, Instance["links"]> {
  const all = Map.groupBy(instances, ({ vertex }) => vertex);
  const links = new Map<string, Instance["links"]>();
  for (const [target, places] of copies) {
    for (const { index, users } of places) {
      const id = instanceId(clout.vertexes.get(target)!.name, index);
      for (const user of users) {
        for (const edge of clout.vertexes.get(user.vertex)!.edges) {
          if (edge.target !== target) continue;
          const defaultTarget = targetOf(
            { ...user, links: undefined },
            edge,
            all.get(target) ?? [],
          );
          if (defaultTarget?.id !== id) {
            links.set(user.id, { ...links.get(user.id), [linkKey(edge)]: id });
          }
        }
      }
    }
  }
  return links;
}

type Places = ReadonlyMap<number, { readonly host: string; readonly users: readonly Instance[] }>;

/** Assigns indexes to the instances of a follower. */
interface Indexes {
  /** Returns the index of the follower instance that a user already has. */
  known(user: Instance): number | undefined;
  /** Returns the index for a user that has no follower instance yet. */
  choose(user: Instance, places: Places): number;
}

/**
 * One follower instance per host, with a stable index. If the node spans hosts, an index is reused only after its host
 * has removed the instance, because addresses are derived from the index.
 */
class PerHostIndexes implements Indexes {
  readonly #byHost: ReadonlyMap<string, number>;
  readonly #taken: ReadonlySet<number>;
  readonly #vertex: Vertex;
  readonly #held: KnownFollowers["held"];

  constructor(vertex: Vertex, { before, held }: KnownFollowers) {
    this.#vertex = vertex;
    this.#held = held;
    const there = existingInstances(vertex, before);
    const withRemoved = before?.instances.filter((each) => each.vertex === vertex.id) ?? [];
    const all = spansHosts(vertex) ? withRemoved : [];
    // After a rollback, old replicas may still use an instance that their host has yet to remove.
    const returning = withRemoved.filter(({ index }) =>
      !mayHoldData(vertex) && !there.some((each) => each.index === index)
    );
    this.#byHost = new Map(
      [...returning, ...all, ...there].map(({ host, index }) => [host, index]),
    );
    this.#taken = new Set(all.map(({ index }) => index));
  }

  /** Data that has moved to a host, or has stayed there without a user, keeps its index. */
  known({ host, id }: Instance): number | undefined {
    return this.#byHost.get(host) ??
      this.#held.get(id)?.find((each) =>
        each.host === host && each.directory.vertex === this.#vertex.id
      )
        ?.directory.index;
  }

  choose({ host }: Instance, places: Places): number {
    const here = [...places].find(([, place]) => place.host === host);
    return here ? here[0] : firstFree(0, places, this.#taken);
  }
}

/**
 * One follower instance per user. Users from different nodes share an instance if they have the same index and host.
 */
class PerUserIndexes implements Indexes {
  readonly #vertex: Vertex;
  readonly #known: KnownFollowers;
  readonly #there: readonly Instance[];
  /** The indexes of all directories that hold data on any host, including directories that are currently unused. */
  readonly #taken: ReadonlySet<number>;

  constructor(vertex: Vertex, known: KnownFollowers) {
    this.#vertex = vertex;
    this.#known = known;
    const old = known.before?.clout.vertexes.get(vertex.id);
    // A volume that leaves the share starts at index 0, which is the name of its backups.
    this.#there = old && isSharedVolume(old) ? [] : existingInstances(vertex, known.before);
    const held = [...known.held.values()].flat().map(({ directory }) => directory);
    this.#taken = new Set(
      held.filter((each) => each.vertex === vertex.id).map(({ index }) => index),
    );
  }

  known(user: Instance): number | undefined {
    const held = this.#known.held.get(user.id)?.find(({ directory }) =>
      directory.vertex === this.#vertex.id
    );
    if (held) return held.directory.index;
    const { before } = this.#known;
    const old = before?.instances.find(({ id, want }) => id === user.id && want !== "absent");
    const edge = old &&
      before!.clout.vertexes.get(old.vertex)?.edges.find(({ target }) =>
        target === this.#vertex.id
      );
    return edge && targetOf(old!, edge, this.#there)?.index;
  }

  choose({ host, index }: Instance, places: Places): number {
    const same = places.get(index);
    const isShared = same?.host === host && same.users.some((each) => each.index === index);
    return isShared ? index : firstFree(index, places, this.#taken);
  }
}

function existingInstances(vertex: Vertex, before: KnownFollowers["before"]): readonly Instance[] {
  return before?.instances.filter((each) => each.vertex === vertex.id && each.want !== "absent") ??
    [];
}

function firstFree(from: number, places: Places, taken?: ReadonlySet<number>): number {
  let index = from;
  while (places.has(index) || taken?.has(index)) index++;
  return index;
}
