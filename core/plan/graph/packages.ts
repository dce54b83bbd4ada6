/** The requirements of a Package node on the distribution of its hosts. */
import { hasType, type Vertex } from "../../clout/mod.ts";
import type { Machine } from "../placement/inventory.ts";
import type { Reason } from "../placement/reason.ts";
import traits from "../../../profiles/traits.json" with { type: "json" };

export interface PackageRequirements {
  readonly node: string;
  /** The distributions in which the package has a name. */
  readonly distributions: readonly string[];
}

/** Returns `undefined` for other nodes, and if the names are not known before placement. */
export function packageRequirements(vertex: Vertex): PackageRequirements | undefined {
  const isPackage = traits.packageTypes.some((type) => hasType(vertex, type));
  const names = isPackage && vertex.properties.get("names");
  if (!(names instanceof Map)) return undefined;
  const distributions = [...names].filter(([, name]) => name !== "").map(([id]) => String(id));
  return { node: vertex.name, distributions };
}

/** Returns the reason why a host cannot install a package. An unknown distribution counts as a match. */
export function whyNotPackage(
  { distributions: has = [] }: Machine = {},
  { node, distributions }: PackageRequirements,
): Reason | undefined {
  if (has.length === 0 || has.some((each) => distributions.includes(each))) return undefined;
  return {
    why: `package "${node}" has no name for the distribution "${has[0]}"`,
    lack: { kind: "package", fix: `add "${has[0]}" to the names of package "${node}"` },
  };
}
