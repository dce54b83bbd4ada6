import type { Instantiation } from "../nodes/instantiation.ts";
import { placeOf } from "../read/report.ts";
import { matchTarget } from "../requirements/candidates.ts";
import { fulfil } from "../requirements/fulfil.ts";
import { makeDemands } from "../requirements/make_demands.ts";

/**
 * Builds the representation graph of a service: creates the nodes, then fulfils their requirements. Reports all
 * problems.
 */
export function buildGraph(service: Instantiation): void {
  service.makeAllNodes();
  const templates = [...service.templates.values()];
  const selecting = templates.filter(({ name }) => service.isUnselected(name));
  const demands = templates.flatMap((each) =>
    service.isUnselected(each.name) ? [] : makeDemands(service, each)
  );
  service.areDemandsCollected = true;
  fulfil(service, demands, selecting);
  recheckFilters(service);
}

/** Re-evaluates node filters that were assumed true because they depended on relationships that did not exist yet. */
function recheckFilters(service: Instantiation): void {
  for (const { demand: { assignment, source }, node } of service.rechecks) {
    const match = matchTarget(service, assignment, source, node);
    if ("capability" in match) continue;
    service.model.report.error("TOSCA_UNFULFILLED", assignment.written?.node ?? assignment.at, {
      what:
        `Cannot fulfil requirement "${assignment.requirement.name}" of ${source.label} with "${node.id}"`,
      why: match.why,
      fix: `The requirement is defined at ${placeOf(assignment.requirement.key)}`,
    });
  }
}
