import type { YamlNode } from "../../yaml/mod.ts";
import type { StaticScope } from "../functions/scope.ts";
import { type Entries, type Entry, formatNames } from "../read/grammar.ts";
import { type Fix, suggestName, suggestNearest } from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { ActivityDefinition, StepDefinition, WorkflowDefinition } from "../read/workflow.ts";
import type { InterfaceSlot, Parameter } from "../resolve/model.ts";
import { resolveParameters } from "../resolve/parameters.ts";
import type { ServiceParts } from "../resolve/templates.ts";
import { checkValueNode } from "./assignments.ts";
import { checkMapping } from "./check_interfaces.ts";

/** Checks the workflows of a service template (TOSCA 2.0, section 13). */
export function checkWorkflows(parts: ServiceParts, scope: StaticScope): void {
  for (const entry of parts.definition.workflows?.values() ?? []) {
    checkWorkflow(parts, entry, { ...scope, inputs: workflowInputs(parts, entry, scope) });
  }
}

function workflowInputs(
  parts: ServiceParts,
  { name, value }: Entry<WorkflowDefinition>,
  scope: StaticScope,
): ReadonlyMap<string, Parameter> {
  const own = resolveParameters(parts.model, parts.toscaFile, value.inputs, {
    noun: "input",
    direction: "incoming",
    owner: `workflow "${name}"`,
  });
  return new Map([...scope.inputs ?? [], ...own]);
}

function checkWorkflow(
  parts: ServiceParts,
  { name, key, value }: Entry<WorkflowDefinition>,
  scope: StaticScope,
): void {
  const label = `workflow "${name}"`;
  if (value.steps && value.implementation) {
    report(parts, value.implementation.at.site ?? key, `Cannot determine how to run ${label}`, {
      why: 'It has both "steps" and "implementation"',
      fix: "Remove one of the two",
    });
  }
  if (value.precondition) {
    checkValueNode(
      value.precondition,
      scope,
      parts.model.builtIn("boolean").schema,
      `precondition of ${label}`,
    );
  }
  for (const output of value.outputs?.values() ?? []) {
    checkMapping(output.value, scope, `output "${output.name}" of ${label}`);
  }
  const { steps } = value;
  if (!steps) return;
  for (const step of steps.values()) checkStep(parts, step, steps, scope, label);
  checkStepCycle(parts, steps, label);
}

function checkStep(
  parts: ServiceParts,
  { name, value }: Entry<StepDefinition>,
  steps: Entries<StepDefinition>,
  scope: StaticScope,
  owner: string,
): void {
  const label = `step "${name}" of ${owner}`;
  const target = value.target;
  const template = target && parts.templates.get(target.value);
  const isGroup = target && parts.definition.groups?.has(target.value);
  if (target && !template && !isGroup && !parts.definition.isPartial) {
    const names = [...parts.templates.keys(), ...parts.definition.groups?.keys() ?? []];
    report(parts, target.node, `Cannot find the target "${target.value}" of ${label}`, {
      why: `There is no node template or group of this name; there are ${formatNames(names)}`,
      fix: suggestNearest(target.value, names),
    });
  }
  const requirement = value.target_relationship;
  const known = template?.type?.requirements;
  if (requirement && known && !known.has(requirement.value) && !template.type!.isPartial) {
    report(
      parts,
      requirement.node,
      `Cannot find the requirement "${requirement.value}" of ${label}`,
      {
        why: `${template.type!.label} defines ${formatNames(known.keys())}`,
        fix: suggestNearest(requirement.value, known.keys()),
      },
    );
  }
  const self = target && scope.templates?.get(target.value);
  const inner: StaticScope = { ...scope, ...(self ? { self, hasNodeIndex: true } : {}) };
  for (const each of value.filter ?? []) {
    checkValueNode(each, inner, parts.model.builtIn("boolean").schema, `filter of ${label}`);
  }
  const interfaces = requirement
    ? known?.get(requirement.value)?.relationship?.interfaces
    : template?.type?.interfaces;
  checkActivities(parts, value.activities ?? [], interfaces, inner, label);
  for (const next of [...value.on_success ?? [], ...value.on_failure ?? []]) {
    if (steps.has(next.value)) continue;
    report(parts, next.node, `Cannot find the step "${next.value}" that follows ${label}`, {
      why: `The steps are ${formatNames(steps.keys())}`,
      fix: suggestNearest(next.value, steps.keys()),
    });
  }
}

/** Checks workflow activities. `interfaces` are the target's interfaces, if the target is known. */
export function checkActivities(
  parts: ServiceParts,
  activities: readonly ActivityDefinition[],
  interfaces: ReadonlyMap<string, InterfaceSlot> | undefined,
  scope: StaticScope,
  owner: string,
): void {
  for (const [index, activity] of activities.entries()) {
    const label = `activity ${index} of ${owner}`;
    if (activity.at.kind !== "map") continue; // Already reported by the parser.
    const kinds = activity.at.entries.length;
    if (kinds !== 1) {
      report(parts, activity.at, `Cannot determine the kind of ${label}`, {
        why: `It has ${kinds} keynames, and an activity has exactly one`,
        fix: "Write one of delegate, set_state, call_operation and inline",
      });
      continue;
    }
    if (activity.inline?.workflow) {
      checkWorkflowCall(parts, activity.inline.workflow, activity.inline.inputs, scope, label);
    }
    if (activity.delegate?.workflow) {
      checkInputValues(activity.delegate.inputs, undefined, scope, label);
    }
    const call = activity.call_operation;
    if (call?.operation) checkCall(parts, call.operation, call.inputs, interfaces, scope, label);
  }
}

function checkWorkflowCall(
  parts: ServiceParts,
  name: Text,
  inputs: Entries<YamlNode> | undefined,
  scope: StaticScope,
  label: string,
): void {
  const workflows = parts.definition.workflows;
  const found = workflows?.get(name.value);
  if (!found) {
    report(parts, name.node, `Cannot find the workflow "${name.value}" of ${label}`, {
      why: `The workflows are ${formatNames(workflows?.keys() ?? [])}`,
      fix: suggestNearest(name.value, workflows?.keys() ?? []),
    });
    return;
  }
  const wanted = resolveParameters(parts.model, parts.toscaFile, found.value.inputs, {
    noun: "input",
    direction: "incoming",
    owner: `workflow "${name.value}"`,
  });
  for (const { name: input, key } of inputs?.values() ?? []) {
    if (wanted.has(input) || found.value.isPartial) continue;
    report(parts, key, `Cannot give ${label} the input "${input}"`, {
      why: `Workflow "${name.value}" declares ${formatNames(wanted.keys())}`,
      fix: suggestNearest(input, wanted.keys()) ?? "Remove it, or declare it in the workflow",
    });
  }
  checkInputValues(inputs, wanted, scope, label);
  checkMissing(parts, wanted, inputs, undefined, name.node, `workflow "${name.value}"`, label);
}

function checkCall(
  parts: ServiceParts,
  name: Text,
  inputs: Entries<YamlNode> | undefined,
  interfaces: ReadonlyMap<string, InterfaceSlot> | undefined,
  scope: StaticScope,
  label: string,
): void {
  const dot = name.value.lastIndexOf(".");
  if (dot <= 0 || dot === name.value.length - 1) {
    report(parts, name.node, `Cannot resolve the operation "${name.value}" of ${label}`, {
      why: "An operation is written as INTERFACE.OPERATION",
      fix: operationNames(interfaces, name.value),
    });
    return;
  }
  if (!interfaces) return checkInputValues(inputs, undefined, scope, label);
  const type = scope.self?.kind === "node" ? scope.self.type : undefined;
  const [interfaceName, operationName] = [name.value.slice(0, dot), name.value.slice(dot + 1)];
  const slot = interfaces.get(interfaceName);
  const operation = slot?.operations.get(operationName);
  if (!operation) {
    if (slot?.type.isPartial || type?.isPartial) return;
    if (!slot && type?.defines("interfaces", interfaceName)) return;
    const names = slot
      ? [...slot.operations.keys()].map((each) => `${interfaceName}.${each}`)
      : [...interfaces.keys()];
    report(parts, name.node, `Cannot find the operation "${name.value}" of ${label}`, {
      why: slot
        ? `The interface has ${formatNames(names)}`
        : `The target has the interfaces ${formatNames(names)}`,
      fix: suggestNearest(name.value, slot ? names : allOperations(interfaces)),
    });
    return;
  }
  const wanted = new Map([...slot!.inputs, ...operation.inputs]);
  checkInputValues(inputs, wanted, scope, label);
  const assigned = assignedInputs(parts, scope, interfaceName, operationName);
  checkMissing(parts, wanted, inputs, assigned, name.node, `operation "${name.value}"`, label);
}

/** Suggests the qualified form of an operation name. Lists all operations if none has that name. */
function operationNames(
  interfaces: ReadonlyMap<string, InterfaceSlot> | undefined,
  name: string,
): Fix {
  const all = allOperations(interfaces);
  const meant = all.filter((each) => each.endsWith(`.${name}`));
  if (meant.length === 1) return suggestName(meant[0]);
  if (meant.length > 1) return `Write one of ${formatNames(meant)}`;
  return all.length > 0 ? `The operations are ${formatNames(all)}` : "Write INTERFACE.OPERATION";
}

function allOperations(interfaces: ReadonlyMap<string, InterfaceSlot> | undefined): string[] {
  return [...interfaces?.values() ?? []].flatMap((slot) =>
    [...slot.operations.keys()].map((each) => `${slot.name}.${each}`)
  );
}

/** Returns the names of the operation inputs that the target's node template already assigns. */
function assignedInputs(
  parts: ServiceParts,
  scope: StaticScope,
  interfaceName: string,
  operationName: string,
): ReadonlySet<string> {
  const { self } = scope;
  const name = self?.kind === "node" ? self.label.match(/^node template "(.*)"$/)?.[1] : undefined;
  const assigned = parts.templates.get(name ?? "")?.definition.interfaces?.get(interfaceName)
    ?.value;
  return new Set([
    ...assigned?.inputs?.keys() ?? [],
    ...assigned?.operations?.get(operationName)?.value.inputs?.keys() ?? [],
  ]);
}

function checkInputValues(
  inputs: Entries<YamlNode> | undefined,
  wanted: ReadonlyMap<string, Parameter> | undefined,
  scope: StaticScope,
  label: string,
): void {
  for (const { name, key, value } of inputs?.values() ?? []) {
    const parameter = wanted?.get(name);
    if (parameter?.fixed) {
      scope.model.report.error("TOSCA_FIXED", key, {
        what: `Cannot change input "${name}" of ${label}: its value is fixed`,
        why: `It is fixed at ${placeOf(parameter.fixed.node)}`,
        fix: "Remove it here",
      });
      continue;
    }
    checkValueNode(value, scope, parameter?.schema, `input "${name}" of ${label}`);
  }
}

function checkMissing(
  parts: ServiceParts,
  wanted: ReadonlyMap<string, Parameter>,
  given: Entries<YamlNode> | undefined,
  assigned: ReadonlySet<string> | undefined,
  at: YamlNode,
  called: string,
  label: string,
): void {
  for (const parameter of wanted.values()) {
    const { name, isRequired, schema } = parameter;
    if (!isRequired || !schema || parameter.default || parameter.fixed) continue;
    if (given?.has(name) || assigned?.has(name)) continue;
    report(parts, at, `Cannot call ${called} in ${label}: its input "${name}" is missing`, {
      why: `It is required and has no default (${placeOf(parameter.key)})`,
      fix: `Add "inputs: { ${name}: … }"`,
    });
  }
}

/** Reports a cycle in a workflow's steps, because such a workflow would never finish. */
function checkStepCycle(parts: ServiceParts, steps: Entries<StepDefinition>, label: string): void {
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (name: string): boolean => {
    const at = path.indexOf(name);
    if (at >= 0) {
      const cycle = [...path.slice(at), name];
      report(
        parts,
        steps.get(name)!.key,
        `Cannot run ${label}: its steps form a cycle through "${name}"`,
        {
          why: `The cycle is ${cycle.join(" → ")}`,
          fix: "Remove one of the steps from on_success or on_failure",
        },
      );
      return true;
    }
    const step = steps.get(name);
    if (!step || done.has(name)) return false;
    path.push(name);
    const next = [...step.value.on_success ?? [], ...step.value.on_failure ?? []];
    const isCycle = next.some((each) => visit(each.value));
    path.pop();
    done.add(name);
    return isCycle;
  };
  for (const name of steps.keys()) if (visit(name)) return;
}

function report(
  parts: ServiceParts,
  at: YamlNode,
  what: string,
  more: { readonly why?: string; readonly fix?: Fix },
): void {
  parts.model.report.error("TOSCA_WORKFLOW", at, {
    what,
    ...(more.why ? { why: more.why } : {}),
    ...(more.fix ? { fix: more.fix } : {}),
  });
}
