import { Call, type Value } from "../../clout/mod.ts";
import { hasDeferredCall, toValue } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { textOf } from "../functions/scope.ts";
import type { GraphEdge } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import type { Condition } from "../resolve/model.ts";

/**
 * Warns about targets whose node filter depends on runtime values. Such targets are chosen by compile-time information
 * only, because the graph must exist before anything runs.
 */
export function warnOfUncertain(service: Instantiation): void {
  if (service.isLenient) return;
  for (const node of service.allNodes()) {
    for (const edges of node.edges.values()) {
      for (const edge of edges) {
        const filter = edge.filters.find((each) =>
          service.evaluating(() => deferredValue(service, edge, each)) !== undefined
        );
        if (filter) warn(service, edge, filter);
      }
    }
  }
}

function warn(service: Instantiation, edge: GraphEdge, { expression }: Condition): void {
  service.model.report.warn("TOSCA_FILTER_WAITS", edge.at, {
    what:
      `Cannot verify the target of requirement "${edge.name}" of ${edge.source.label} at compile time: using "${edge.target.id}"`,
    why: `The filter ${
      textOf(expression.at)
    } depends on runtime values and will be re-evaluated at run time`,
    fix: "Filter by properties, or give the attribute an initial value",
  });
}

/**
 * Combines a relationship's runtime-dependent node filters into one condition. Filters on attributes are included,
 * because initial values can change.
 */
export function runTimeFilter(service: Instantiation, edge: GraphEdge): Value | undefined {
  const waiting = edge.filters.flatMap((each) => deferredValue(service, edge, each) ?? []);
  return waiting.length > 1 ? new Call("and", waiting) : waiting[0];
}

function deferredValue(
  service: Instantiation,
  edge: GraphEdge,
  { expression, toscaFile }: Condition,
): Value | undefined {
  const found = service.model.report.quietly(() =>
    evaluate(expression, service.scopeOf(edge, toscaFile))
  );
  return found && hasDeferredCall(found) ? toValue(found) : undefined;
}
