/** The output of `computeImpact`. */
import {
  formatServiceRef,
  type ProblemCode,
  type ProblemParts,
  type ServiceRef,
} from "../../base/mod.ts";

/** The kinds of entries, in the order in which a plan lists them. */
export const impactKinds = [
  ...["data", "public", "account", "server", "front", "secret"],
  ...["address", "site", "access", "port", "downtime", "restart", "backup", "unknown"],
] as const;

/** One consequence of a change. */
export interface ImpactEntry {
  /** A `harm` needs confirmation. */
  readonly level: "harm" | "warning";
  readonly kind: typeof impactKinds[number];
  readonly message: string;
  /** Set if the plan also reports the entry as a problem with this code. */
  readonly code?: ProblemCode;
  /** The affected instances of the changed service. */
  readonly instances?: readonly string[];
  /** The path at which these instances have found their data. */
  readonly path?: string;
  readonly site?: string;
  /** The other service that is affected, or that serves a site from now on. Absent if the caller may not see that service. */
  readonly client?: string;
  readonly account?: string;
  readonly node?: string;
}

/** An entry, with the parts of its problem. */
export interface Consequence extends ImpactEntry {
  readonly problem?: Partial<Pick<ProblemParts, "what" | "where" | "why" | "fix">>;
}

/** The changed service, and the namespaces whose names may appear in the result. */
export interface Viewpoint {
  readonly ref: ServiceRef;
  readonly sees: (namespace: string) => boolean;
}

const namesMax = 5;

export function formatNames(names: readonly string[]): string {
  const unique = [...new Set(names)];
  const shown = unique.slice(0, namesMax).join(", ");
  return unique.length > namesMax ? `${shown} and ${unique.length - namesMax} more` : shown;
}

/** Returns `undefined` if the caller may not see the service. */
export function visibleName(other: ServiceRef, { sees }: Viewpoint): string | undefined {
  return sees(other.namespace) ? formatServiceRef(other) : undefined;
}

export function describeService(other: ServiceRef, viewpoint: Viewpoint): string {
  const name = visibleName(other, viewpoint);
  return name === undefined ? "a service of another namespace" : `service "${name}"`;
}

export function isChangedService(other: ServiceRef, { ref }: Viewpoint): boolean {
  return other.namespace === ref.namespace && other.service === ref.service;
}
