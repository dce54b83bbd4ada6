import type { WaitReason } from "../../../base/mod.ts";
import type { Released, Replaced } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/** Whether a program was started for an item. A mount and a network have units too, and run none. */
export function runsProgram({ item: { owned } }: Pick<BuiltItem, "item">): boolean {
  return !owned.some((each) => each.startsWith("network:")) &&
    owned.some((each) =>
      /^(process|container|pod|machine|domain):/.test(each) ||
      each.startsWith("unit:") && !each.endsWith(".mount")
    );
}

/**
 * Returns instances that go as their nodes are gone from the template. Nothing says any more which of them uses which: what runs may
 * write to any of the directories.
 */
export function withoutNode(items: readonly BuiltItem[]): readonly BuiltItem[] {
  return items.filter(({ item: { kind, want, types } }) =>
    kind === "instance" && want === "absent" && types.length === 0
  );
}

/**
 * Returns what goes here as its node is gone from the template, and what has never run and may take its place. What has run and ended
 * takes no place: it is started again whatever else has to wait.
 */
export function replacedOf(
  items: readonly BuiltItem[],
  isUnstarted: (item: string) => boolean = () => false,
): Replaced {
  const going = withoutNode(items);
  return {
    going: idsOf(going),
    programs: idsOf(going.filter(runsProgram)),
    coming: idsOf(
      items.filter((each) =>
        each.item.kind === "instance" && each.item.want === "running" &&
        (!runsProgram(each) || isUnstarted(each.item.id))
      ),
    ),
  };
}

/**
 * Returns why what goes has to wait though nothing is planned that takes long: something that comes could not be brought, or cannot be
 * planned, and is tried again. Nothing where there is no such thing.
 */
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
 * Returns which items here go, and the programs that stay and may have used them. Left out is what is `kept`: it rests here, or only moves,
 * with what uses it, and others may wait for it elsewhere.
 */
export function releasedOf(items: readonly BuiltItem[], kept: ReadonlySet<string>): Released {
  const instances = items.filter(({ item }) => item.kind === "instance");
  return {
    items: idsOf(
      instances.filter((each) =>
        each.item.want === "absent" && !kept.has(each.item.id) && !runsProgram(each)
      ),
    ),
    users: idsOf(instances.filter((each) => each.item.want === "running" && runsProgram(each))),
  };
}

/** Returns why what is released has to wait: a program runs on as before, and no step is planned for it yet. Nothing where none does. */
export function inUse(
  { items, users }: Released,
  isPlannedOrDown: (item: string) => boolean,
): WaitReason | undefined {
  const user = items.size > 0 ? [...users].find((id) => !isPlannedOrDown(id)) : undefined;
  return user === undefined
    ? undefined
    : { code: "WAIT_USED", why: `${user} may use it, and still runs as before` };
}
