import { placeOf } from "../read/report.ts";
import type { NodeContext } from "./context.ts";
import type { MappedTargets } from "./mapped_requirements.ts";

/** Reports a substituted node that has too few targets for a mandatory inner requirement or selectable node. */
export function checkMandatoryTargets(service: NodeContext, given: MappedTargets): void {
  const { needed, edges, template, requirement, from } = given;
  if (service.isLenient || edges.length >= needed) return;
  const mappings = service.parts.definition.substitution_mappings!;
  if (service.model.report.hasErrorIn(mappings.at)) return; // The invalid mapping was already reported.
  const { node } = service.outerTargets!;
  const inner = service.templates.get(template)!;
  const has = node.edges.get(from)?.length ?? 0;
  service.model.report.error("TOSCA_UNFULFILLED", node.template.key, {
    what: `Cannot substitute ${node.label}: its requirement "${from}" has too few targets`,
    why: `It has ${has}. ${
      requirement === undefined
        ? `Node template "${template}", which selects one of them,`
        : `Requirement "${requirement}" of "${template}"`
    } needs ${needed === 1 ? "one" : needed} (${placeOf(inner.key)})`,
    fix: `Add a target for "${from}", or make the inner requirement optional`,
    topic: from,
  });
}
