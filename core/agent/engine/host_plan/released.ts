import type { WaitReason } from "../../../base/mod.ts";
import type { Released, Replaced } from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/** Whether an item owns a program. Mounts and networks have units too, but are not programs. */
export function runsProgram({ item: { owned } }: Pick<BuiltItem, "item">): boolean {
  return !owned.some((each) => each.startsWith("network:")) &&
    owned.some((each) =>
      /^(process|container|pod|machine|domain):/.test(each) ||
      each.startsWith("unit:") && !each.endsWith(".mount")
    );
}

/**
 * Returns the instances whose nodes were removed from the template. Their relationships are unknown, so any of their
 * programs may use any of their directories.
 */
export function withoutNode(items: readonly BuiltItem[]): readonly BuiltItem[] {
  return items.filter(({ item: { kind, want, types } }) =>
    kind === "instance" && want === "absent" && types.length === 0
  );
}

/**
 * Returns the instances whose nodes were removed, and the never-started instances that may replace them. An instance
 * that has run before is restarted without waiting, so it is not a replacement.
 */
export function replacedOf(
  items: readonly BuiltItem[],
  isUnstarted: (item: string) => boolean = () => false,
): Replaced {
  const going = withoutNode(items);
  const coming = items.filter((each) =>
    each.item.kind === "instance" && each.item.want === "running" &&
    (!runsProgram(each) || isUnstarted(each.item.id))
  );
  return { going: idsOf(going), programs: idsOf(going.filter(runsProgram)), coming: idsOf(coming) };
}

/** Returns the reason to delay removals if a possible replacement cannot be downloaded or planned yet. */
export function notReplaceable(
  items: readonly BuiltItem[],
  problems: ReadonlyMap<string, unknown>,
  held: ReadonlyMap<string, WaitReason>,
): WaitReason | undefined {
  const failing = items.find((each) => {
    const { id, kind, want } = each.item;
    const { code = "WAIT_TURN" } = held.get(id) ?? {};
    const isFailing = each.problem !== undefined || problems.has(id) || code === "WAIT_RESTART" ||
      !code.startsWith("WAIT_");
    return kind === "instance" && want === "running" && !runsProgram(each) && isFailing;
  });
  return failing && { code: "WAIT_USED", why: `${failing.item.id} cannot start yet` };
}

function idsOf(items: readonly BuiltItem[]): ReadonlySet<string> {
  return new Set(items.map(({ item }) => item.id));
}

/**
 * Returns the non-program instances that are being removed, and the running programs that may use them. Excludes `kept`
 * items, which rest on this host or move together with their users.
 */
export function releasedOf(items: readonly BuiltItem[], kept: ReadonlySet<string>): Released {
  const instances = items.filter(({ item }) => item.kind === "instance");
  const removed = instances.filter(({ item }) => item.want === "absent" && !kept.has(item.id));
  return {
    items: idsOf(removed.filter((each) => !runsProgram(each))),
    users: idsOf(instances.filter((each) => each.item.want === "running" && runsProgram(each))),
  };
}

/**
 * Returns the reason to delay removals if a possible user still runs with its old configuration and has no planned
 * steps.
 */
export function inUse(
  { items, users }: Released,
  isPlannedOrDown: (item: string) => boolean,
): WaitReason | undefined {
  const user = items.size > 0 ? [...users].find((id) => !isPlannedOrDown(id)) : undefined;
  return user === undefined
    ? undefined
    : { code: "WAIT_USED", why: `${user} may use it, and has not been updated yet` };
}

/**
 * Whether the graph cannot name the users of a resource that is being removed. An old replica may be on a network that
 * its node has left.
 */
export function hasUnknownUsers(built: BuiltItem): boolean {
  const { kind, owned, types, want } = built.item;
  return kind === "instance" && want === "absent" && !runsProgram(built) &&
    (types.length === 0 || owned.some((each) => each.startsWith("network:")));
}

/** Returns the programs that are being removed, such as an old replica that a surge replica has replaced. */
export function leavingPrograms(items: readonly BuiltItem[]): readonly BuiltItem[] {
  return items.filter((each) =>
    each.item.kind === "instance" && each.item.want === "absent" && runsProgram(each)
  );
}

/**
 * Returns the items that wait for a program that keeps running, such as a draining replica or a replica that waits for
 * its turn: the program's old pod, the pod that replaces it, and the resources whose users are unknown.
 */
export function waitingForOldPrograms(
  items: readonly BuiltItem[],
  isPlannedOrDown: (item: string) => boolean,
): Map<string, WaitReason> {
  const waiting = new Map<string, WaitReason>();
  const leaving = leavingPrograms(items);
  for (const { item: { attributes: { joined }, id }, needs } of items) {
    if (!Array.isArray(joined) || isPlannedOrDown(id)) continue;
    const pod = leaving.find(({ item }) => joined.includes(`${item.name}.service`))?.item;
    if (pod === undefined) continue;
    waiting.set(pod.id, { code: "WAIT_USED", why: `${id} still runs in it` });
    // The new pod may publish the same ports.
    const next = items.find((each) =>
      needs.includes(each.item.id) && each.item.want === "running" &&
      hasTrait(each.item, "groupsWorkloads") && !runsProgram(each)
    );
    if (next) {
      waiting.set(next.item.id, { code: "WAIT_TURN", why: `${id} still runs in ${pod.id}` });
    }
  }
  const user = leaving.find(({ item: { id } }) => waiting.has(id) || !isPlannedOrDown(id))?.item;
  for (const { item } of user ? items.filter(hasUnknownUsers) : []) {
    waiting.set(item.id, { code: "WAIT_USED", why: `${user!.id} may use it, and still runs` });
  }
  return waiting;
}
