import type { Outcome, SourcePosition } from "../../base/mod.ts";
import type { Value } from "../../clout/mod.ts";
import { positionOf } from "../../yaml/mod.ts";
import { toValue } from "../functions/datum.ts";
import { textOf } from "../functions/scope.ts";
import type { GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import type { LazyValues, Origin } from "../nodes/lazy_value.ts";
import { workflowsOf } from "../write/workflows_to_clout.ts";
import { type CompileOptions, instantiate } from "./run.ts";

/** The origin of one value of a node. */
export interface Explanation {
  /** The path of the value, such as `properties.port` or `capabilities.host.properties.slots`. */
  readonly path: string;
  /** `undefined` if evaluation failed. */
  readonly value: Value | undefined;
  readonly origin: Origin;
  /** The source position of the value. */
  readonly position?: SourcePosition;
  /** The source text of the expression, unless the value is a literal. */
  readonly expression?: string;
}

/** A node with its types and the origins of its values. */
export interface NodeExplanation {
  readonly id: string;
  readonly types: readonly string[];
  readonly values: readonly Explanation[];
}

/** The origins of the values of all nodes of one node template. */
export interface TemplateExplanation {
  /** `undefined` if the node template does not exist. */
  readonly nodes: readonly NodeExplanation[] | undefined;
  /** The names of all node templates in the service. */
  readonly templates: readonly string[];
}

/** Returns the origin of every value of each node of a node template. */
export async function explain(
  options: CompileOptions,
  template: string,
): Promise<Outcome<TemplateExplanation>> {
  const { service, problems } = await instantiate(options);
  const nodes = service?.nodesOf(template);
  const steps = service ? stepsAt(service, template) : [];
  return {
    value: {
      nodes: nodes?.map((each) => explainNode(each, steps)),
      templates: [...service?.templates.keys() ?? []],
    },
    problems,
  };
}

/** Returns the activities of the workflow steps that target a node template. */
function stepsAt(service: Instantiation, template: string): Explanation[] {
  const definitions = service.parts.definition.workflows;
  return workflowsOf(service.parts).flatMap(({ name, steps }) =>
    steps.filter(({ target }) => target === template).map((step) => {
      const key = definitions?.get(name)?.value.steps?.get(step.name)?.key;
      return {
        path: `workflows.${name}.${step.name}`,
        value: step.activities.map((each) => `${each.kind} ${each.name}`).join(", "),
        origin: "assigned" as const,
        ...(key ? { position: positionOf(key) } : {}),
      };
    })
  );
}

function explainNode(node: GraphNode, steps: readonly Explanation[]): NodeExplanation {
  const values = [
    ...explainSlots("properties", node.properties),
    ...explainSlots("attributes", node.attributes),
    ...[...node.capabilities.values()].flatMap((each) => [
      ...explainSlots(`capabilities.${each.name}.properties`, each.properties),
      ...explainSlots(`capabilities.${each.name}.attributes`, each.attributes),
    ]),
    ...[...node.edges].flatMap(([name, edges]) =>
      edges.flatMap((edge, index) => [
        ...explainSlots(`requirements.${name}[${index}].properties`, edge.properties),
        ...explainSlots(`requirements.${name}[${index}].allocation`, edge.allocation),
      ])
    ),
    ...steps,
  ];
  return { id: node.id, types: node.type.lineage, values };
}

function explainSlots(path: string, slots: LazyValues): Explanation[] {
  return [...slots].map(([name, lazyValue]) => {
    const value = lazyValue.value;
    const at = lazyValue.expression?.at;
    return {
      path: `${path}.${name}`,
      value: value && toValue(value),
      origin: lazyValue.origin,
      ...(at ? { position: positionOf(at) } : {}),
      ...(at && lazyValue.expression?.kind !== "literal" ? { expression: textOf(at) } : {}),
    };
  });
}
