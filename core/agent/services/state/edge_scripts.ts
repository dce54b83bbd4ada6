import type { JsonObject } from "../../../base/mod.ts";
import type { Edge } from "../../../clout/mod.ts";
import { operationSide, type Step } from "../../../plan/mod.ts";
import type { Link, Wiring } from "./wiring.ts";

/** Whether a relationship has scripts that run on the given side. */
export function hasScripts({ interfaces }: Pick<Edge, "interfaces">, side: "source" | "target") {
  return [...interfaces.values()].some((each) =>
    [...each.operations].some(([operation, { implementation }]) =>
      implementation?.primary !== undefined && operationSide(each, operation) === side
    )
  );
}

/** Returns the id of a relationship's script item, which is separate from the item for the relationship's plugin. */
export function scriptsItemId(link: string, side: "source" | "target"): string {
  return `${link}.scripts.${side}`;
}

const scriptsItem = /^(.*)\.scripts\.(source|target)$/;

export function isOfScripts(item: string): boolean {
  return scriptsItem.test(item);
}

/** Returns the side on which a script item runs, or `undefined` for any other item. */
export function sideOfScripts(item: string): "source" | "target" | undefined {
  return scriptsItem.exec(item)?.[2] as "source" | "target" | undefined;
}

/** Whether a step repeats a setup script that has succeeded, because the teardown of another relationship may have undone its effect. */
export function isRepeatedSetup({ item, do: effect }: Step): boolean {
  return isOfScripts(item) && "exec" in effect && effect.exec.argv[2] === "repeat";
}

/** Returns the relationship of a script item, or `undefined` if the graph has no such relationship. */
export function linkOfScripts(item: string, { byId }: Pick<Wiring, "byId">): Link | undefined {
  return byId.get(scriptsItem.exec(item)?.[1] ?? "");
}

/** Returns the host that should run a script item, or `undefined` if the relationship no longer has the scripts. */
export function hostOfScripts(item: string, wiring: Pick<Wiring, "byId">): string | undefined {
  const [side, link] = [sideOfScripts(item)!, linkOfScripts(item, wiring)];
  const isWanted = link !== undefined && link.source.want !== "absent" &&
    link.target.want !== "absent" && hasScripts(link.edge, side);
  return isWanted ? link[side].host : undefined;
}

export function isWantedAnywhere(item: string, wiring: Pick<Wiring, "byId">): boolean {
  return hostOfScripts(item, wiring) !== undefined;
}

/** Returns the implicit inputs of a relationship's scripts. */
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
