import { Item } from "../../plugin-pdk/assemblyscript/mod";

/** Assigns the operations of an interface to lifecycle roles. */
export class Roles {
  constructor(
    /** The setup operations, in order. If one of them runs, all later ones run too. */
    readonly settingUp: string[],
    /** The operation that runs instead of the setup operations after a change. Empty if there is none. */
    readonly changing: string,
    /** The operation that undoes the setup. It runs before the setup is repeated, and when the item is stopped. */
    readonly undoing: string,
    /** The operation that runs last, when the item is removed. Empty if there is none. */
    readonly deleting: string,
  ) {}
}

/** The `create` operation never reruns for changed inputs, because it may create resources that hold data. */
export const creating = "create";

/** The marker of the `start` operation includes the item's revision and the host's boot, so a restart and a boot rerun it. */
export const starting = "start";

const lifecycle = new Roles([creating, "configure", starting], "modify", "stop", "delete");

/** The roles of a relationship's operations on the target's host and on the source's host. */
const atTarget = new Roles(
  ["pre_configure_target", "post_configure_target", "add_source"],
  "",
  "remove_source",
  "",
);
const atSource = new Roles(
  ["pre_configure_source", "post_configure_source", "add_target"],
  "target_changed",
  "remove_target",
  "",
);

export function rolesOf(item: Item): Roles {
  if (item.kind != "edge") return lifecycle;
  return item.json.at("side").asText() == "target" ? atTarget : atSource;
}
