import { compareStrings } from "../base/mod.ts";
import type { HostFunctionInputs, Manifest, SeenInstance } from "../plugin/mod.ts";

/** The argument of the host function `lookup`; see `HostFunctionInputs.lookup`. */
export type LookupQuery = HostFunctionInputs["lookup"];

/**
 * The caller of a lookup: the service that the plugin is working on, and the visibility declared in the plugin's
 * manifest.
 */
export interface Viewer {
  readonly service: string;
  readonly sees: Manifest["sees"];
}

/** The services that a lookup covers. */
export interface LookupScope {
  readonly own: boolean;
  /** The name of another service, or `*` for all other services in the namespace. */
  readonly others?: string;
}

/** Returns the scope of a lookup. If the viewer lacks permission, returns a phrase that describes the denied action. */
export function lookupScope(query: LookupQuery, { service, sees }: Viewer): LookupScope | string {
  const wanted = query.service ?? service;
  if (sees === undefined) return "look up instances of its own service";
  if (wanted === service) return { own: true };
  if (sees === "namespace") return { own: wanted === "*", others: wanted };
  return wanted === "*"
    ? "look up instances of every service of the namespace"
    : `look up instances of service "${wanted}"`;
}

/** Returns the instances that match a query, sorted by service and id. Instances being removed are excluded. */
export function selectInstances(
  instances: readonly SeenInstance[],
  { node, type }: LookupQuery,
): SeenInstance[] {
  return instances.filter((each) =>
    each.want !== "absent" &&
    (node === undefined || each.node === node) &&
    (type === undefined || each.types.includes(type))
  ).sort((a, b) => compareStrings(a.service, b.service) || compareStrings(a.id, b.id));
}
