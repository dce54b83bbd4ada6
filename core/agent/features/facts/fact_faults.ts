/** Describes a lost address and overlapping routes, for the status of services and for `doctor`. */
import type { Problem, ServiceRef } from "../../../base/mod.ts";
import { warning } from "../../services/overview/finding.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";
import type { PathFault } from "../../services/path/path_faults.ts";
import type { RouteOverlap } from "./route_overlaps.ts";

export function addressFault(
  host: string,
  { code, what, why, fix }: Problem,
  services: readonly ServiceRef[],
): PathFault {
  const title = `Host "${host}" has lost its address (${code})`;
  return { id: code, title, why: `${what}. ${why}`, fix, services };
}

export function routeFaults(host: string, found: readonly RouteOverlap[]): PathFault[] {
  return found.filter(isFault).map(({ route: { destination, device }, services, subnet }) => ({
    id: `${subnet} ${destination} ${device}`,
    title: `A route of host "${host}" overlaps a container network`,
    why: `The route to ${destination} on ${device} takes traffic of the network's subnet ${subnet}`,
    fix: overlapFix,
    services,
  }));
}

/** Returns warnings for the overlaps that make no known service unusable. */
export function routeWarnings(found: readonly RouteOverlap[]): DoctorFinding[] {
  return found.filter((each) => !isFault(each) && (each.isDiverting || each.services.length > 0))
    .map(({ isDiverting, route: { destination, device }, subnet }) =>
      warning(
        "routes",
        `The route to ${destination} on ${device} overlaps the container subnet ${subnet}, so ${
          isDiverting ? "containers" : "other machines"
        } with addresses in both may be unreachable`,
        overlapFix,
      )
    );
}

const overlapFix =
  "Remove or narrow the route. Or rename the network in the template, and deploy: " +
  "the new network gets a free subnet, unless the template sets one";

function isFault({ isDiverting, services }: RouteOverlap): boolean {
  return isDiverting && services.length > 0;
}
