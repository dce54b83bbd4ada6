import { sameJson } from "../../../base/mod.ts";
import { type Clout, cloutToJson } from "../../../clout/mod.ts";

/** Ignores source positions, which are not part of the desired state. */
export function isSameGraph(a: Clout, b: Clout): boolean {
  const options = { withoutSources: true };
  return sameJson(cloutToJson(a, options), cloutToJson(b, options));
}
