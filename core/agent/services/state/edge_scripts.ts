import type { JsonObject } from "../../../base/mod.ts";
import type { Edge } from "../../../clout/mod.ts";
import { operationSide } from "../../../plan/mod.ts";
import type { Link, Wiring } from "./wiring.ts";

/** Whether a relationship has scripts that are run at one of its ends. */
export function hasScripts({ interfaces }: Pick<Edge, "interfaces">, side: "source" | "target") {
  return [...interfaces.values()].some((each) =>
    [...each.operations].some(([operation, { implementation }]) =>
      implementation?.primary !== undefined && operationSide(each, operation) === side
    )
  );
}

/** Returns the id of the item that stands for these scripts. What a plugin does for the relationship's type is another item. */
export function scriptsItemId(link: string, side: "source" | "target"): string {
  return `${link}.scripts.${side}`;
}

const scriptsItem = /^(.*)\.scripts\.(source|target)$/;

/** Whether an item stands for the scripts of a relationship at one of its ends. */
export function isOfScripts(item: string): boolean {
  return scriptsItem.test(item);
}

/** Returns the host that is to run the scripts that an item stands for; nothing where no relationship has them. */
export function hostOfScripts(item: string, { byId }: Pick<Wiring, "byId">): string | undefined {
  const [, id, found] = scriptsItem.exec(item) ?? [];
  const side = found as "source" | "target";
  const link = byId.get(id);
  const isWanted = link !== undefined && link.source.want !== "absent" &&
    link.target.want !== "absent" && hasScripts(link.edge, side);
  return isWanted ? link[side].host : undefined;
}

/** Whether a relationship has the scripts that an item stands for, on whichever host. */
export function isWantedAnywhere(item: string, wiring: Pick<Wiring, "byId">): boolean {
  return hostOfScripts(item, wiring) !== undefined;
}

/** Returns what the scripts of a relationship are told without being given it. */
export function endsAsInputs(
  { source, target }: Pick<Link, "source" | "target">,
  addresses: ReadonlyMap<string, string>,
): JsonObject {
  return {
    SOURCE: source.id,
    SOURCE_ADDRESS: addresses.get(source.host) ?? "",
    TARGET: target.id,
    TARGET_ADDRESS: addresses.get(target.host) ?? "",
  };
}
