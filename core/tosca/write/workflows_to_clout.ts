import {
  type Activity,
  Call,
  type Trigger,
  type Value,
  type ValueMap,
  type Workflow,
  type WorkflowStep,
} from "../../clout/mod.ts";
import { positionOf, type YamlNode } from "../../yaml/mod.ts";
import { type Expression, parseExpression } from "../read/expression.ts";
import type { Entries, Entry } from "../read/grammar.ts";
import type { TriggerDefinition } from "../read/policy.ts";
import type { Report } from "../read/report.ts";
import type { ActivityDefinition, StepDefinition, WorkflowDefinition } from "../read/workflow.ts";
import type { ServiceParts } from "../resolve/templates.ts";

/** Converts the workflows of a service template. Their expressions stay unevaluated until the workflow runs. */
export function workflowsOf({ definition, model }: ServiceParts): Workflow[] {
  return [...definition.workflows?.values() ?? []].map((each) => toWorkflow(each, model.report));
}

function toWorkflow({ name, key, value }: Entry<WorkflowDefinition>, report: Report): Workflow {
  const { description, inputs, precondition, steps, implementation, outputs } = value;
  const inputTypes = [...inputs?.values() ?? []].flatMap((input) => {
    const type = input.value.isShort ? undefined : input.value.type?.value;
    return type ? [[input.name, type] as const] : [];
  });
  const primary = implementation?.primary;
  return {
    name,
    ...(description ? { description: description.value } : {}),
    inputs: new Map(
      [...inputs?.values() ?? []].flatMap((input) => {
        const node = input.value.isShort
          ? input.value.at
          : input.value.value ?? input.value.default;
        return [[input.name, node ? written(node, report) : null] as const];
      }),
    ),
    ...(precondition ? { precondition: written(precondition, report) } : {}),
    steps: [...steps?.values() ?? []].map((each) => toStep(each, report)),
    ...(primary
      ? { implementation: "at" in primary ? primary.file?.value ?? "" : primary.value }
      : {}),
    ...(inputTypes.length > 0 ? { inputTypes: new Map(inputTypes) } : {}),
    ...(outputs?.size ? { outputs: [...outputs.keys()] } : {}),
    source: positionOf(key),
  };
}

function toStep({ name, key, value }: Entry<StepDefinition>, report: Report): WorkflowStep {
  const { target, target_relationship: requirement, filter } = value;
  const names = (all: readonly { readonly value: string }[] | undefined) =>
    (all ?? []).map((each) => each.value);
  return {
    name,
    target: target?.value ?? "",
    ...(requirement ? { requirement: requirement.value } : {}),
    ...(filter ? { filter: filter.map((each) => written(each, report)) } : {}),
    activities: (value.activities ?? []).flatMap((each) => toActivity(each, report)),
    onSuccess: names(value.on_success),
    onFailure: names(value.on_failure),
    source: positionOf(key),
  };
}

function toActivity(definition: ActivityDefinition, report: Report): Activity[] {
  const { delegate, inline, set_state: state, call_operation: call } = definition;
  if (state) return [{ kind: "set_state", name: state.value, inputs: new Map() }];
  if (call?.operation) {
    return [{
      kind: "call_operation",
      name: call.operation.value,
      inputs: all(call.inputs, report),
    }];
  }
  const [kind, other] = delegate ? ["delegate", delegate] as const : ["inline", inline] as const;
  return other?.workflow
    ? [{ kind, name: other.workflow.value, inputs: all(other.inputs, report) }]
    : [];
}

/** Converts a policy's triggers. Their conditions and inputs stay unevaluated. */
export function toTriggers(
  triggers: Iterable<Entry<TriggerDefinition>>,
  report: Report,
): Trigger[] {
  return [...triggers].map(({ name, key, value }) => ({
    name,
    event: value.event?.value ?? "",
    ...(value.condition ? { condition: written(value.condition, report) } : {}),
    action: (value.action ?? []).flatMap((each) => toActivity(each, report)),
    source: positionOf(key),
  }));
}

function all(inputs: Entries<YamlNode> | undefined, report: Report): ValueMap {
  return new Map(
    [...inputs?.values() ?? []].map(({ name, value }) => [name, written(value, report)]),
  );
}

/** Converts a YAML value to a Clout value without evaluating its function calls. */
function written(node: YamlNode, report: Report): Value {
  const expression = parseExpression(node, report);
  return expression ? valueOf(expression) : null;
}

function valueOf(expression: Expression): Value {
  switch (expression.kind) {
    case "literal":
      return expression.value;
    case "list":
      return expression.items.map(valueOf);
    case "map":
      return new Map(
        expression.entries.map(({ key, value }) => [
          key.kind === "literal" ? String(key.value) : `$${key.kind === "call" ? key.name : ""}`,
          valueOf(value),
        ]),
      );
    case "call":
      return new Call(expression.name, expression.args.map(valueOf));
  }
}
