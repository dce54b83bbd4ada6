import { message, type Problem, problem, theTemplate } from "../../../base/mod.ts";
import type { ServiceState } from "../state/service_state.ts";
import { wire } from "../state/wiring.ts";
import type { ServiceSnapshot } from "./built_item.ts";

/**
 * Checks the node filters that depend on run-time attributes (TOSCA 2.0, section 8.6). A mismatch only causes a
 * warning, because running instances are never moved for the values that they report.
 */
export function checkFilters(snapshot: ServiceSnapshot, { ref }: ServiceState): readonly Problem[] {
  const { clout, instances, attributes, elsewhere } = snapshot;
  if (![...clout.vertexes.values()].some(({ edges }) => edges.some(({ filter }) => filter))) {
    return [];
  }
  const wiring = wire(clout, instances);
  const problems: Problem[] = [];
  for (const { edge, source, target } of wiring.byId.values()) {
    if (edge.filter === undefined || source.want === "absent") continue;
    const place = { clout, wiring, instances, instance: source, attributes, elsewhere };
    const found = snapshot.evaluate(edge.filter, { ...place, artifactPath: () => undefined });
    if ("waitsFor" in found || "value" in found && found.value === true) continue;
    problems.push(problem("AGENT_FILTER_NOT_TRUE", {
      severity: "warning",
      what: `The node filter of "${edge.name}" of ${source.id} does not match ${target.id}`,
      where: { subject: ref.service },
      why: "problem" in found
        ? found.problem
        : "The filter depends on values of the running target, and these do not match",
      fix: message(
        "Name another target in ",
        theTemplate,
        ", or change the filter, then deploy again",
      ),
    }));
  }
  return problems;
}
