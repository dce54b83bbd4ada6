import {
  didYouMean,
  fail,
  Float,
  formatServiceRef,
  type Json,
  message,
  suggest,
} from "../../../../base/mod.ts";
import type { Value, ValueMap, Workflow } from "../../../../clout/mod.ts";
import { type Instance, type RunStep, tasksOf, topologicalOrder } from "../../../../plan/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import type { Language } from "../../../services/packages/language.ts";
import type { EvaluationPlace } from "../../../services/state/evaluation.ts";
import { jsonToValue } from "../../../services/state/values.ts";
import { instanceKey, isOrdering, wire } from "../../../services/state/wiring.ts";
import { type Scope, scriptOf, StepBuilder, type Target, withoutNulls } from "./step_builder.ts";
import type { RunRequest } from "./requests.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

/** The maximum number of names in an error message. */
const namedMax = 12;

/** Expands a run request into steps for the service's current instances. Throws if the request cannot be run. */
export function buildSteps(
  snapshot: ServiceSnapshot,
  language: Language,
  request: RunRequest,
): RunStep[] {
  const wiring = wire(snapshot.clout, snapshot.instances);
  const builder = new StepBuilder(snapshot, wiring, language);
  const workflow = builder.nesting.workflow(request.name);
  if (workflow === undefined) {
    return requireTasks(snapshot, request.name, [operationStep(snapshot, builder, request)]);
  }
  if (request.instances?.length) {
    fail("AGENT_RUN_INPUT", {
      what: `Cannot run workflow "${workflow.name}" on selected instances`,
      why: "The workflow's steps define their own targets",
      fix: "Leave the instances out",
    });
  }
  if (request.parallel !== undefined) {
    fail("AGENT_RUN_INPUT", {
      what: `Cannot run workflow "${workflow.name}" on ${request.parallel} instances at a time`,
      why: "Each step of a workflow runs on all of its targets at once",
      fix: "Leave out --parallel, or run an operation",
    });
  }
  const prefix = builder.nesting.prefixOf(workflow.name);
  const inputs = workflowInputs(builder.nesting.inputsOf(prefix), workflow, request.inputs ?? {});
  if (workflow.precondition !== undefined) {
    const label = `workflow "${workflow.name}"`;
    const scope: Scope = { inputs, prefix, path: "", depth: 0, label };
    const { elsewhere, attributes, clout, instances } = snapshot;
    const place: EvaluationPlace = {
      ...{ clout, wiring, instances, attributes },
      ...(elsewhere && { elsewhere }),
      artifactPath: () => undefined,
    };
    const found = snapshot.evaluate(builder.bind(workflow.precondition, undefined, scope), place);
    const isTrue = "value" in found && found.value === true;
    if (!isTrue) {
      fail("AGENT_RUN_REFUSED", {
        what: `Cannot run ${label}: its precondition is not true`,
        why: "waitsFor" in found
          ? `It waits for ${found.waitsFor}`
          : "problem" in found
          ? found.problem
          : undefined,
        fix: message(
          "Check the service's status: ",
          suggest(`why ${formatServiceRef(snapshot.ref)}`),
        ),
      });
    }
  }
  return requireTasks(snapshot, workflow.name, builder.workflowSteps(workflow, inputs));
}

/** A run without tasks would be reported as a success, although nothing has happened. */
function requireTasks({ ref }: ServiceSnapshot, name: string, steps: RunStep[]): RunStep[] {
  if (tasksOf(steps).length > 0) return steps;
  fail("AGENT_RUN_REFUSED", {
    what: `Cannot run "${name}": it has no tasks`,
    why: "Its targets have no instances, or no scripts for the operations that it calls",
    fix: message(
      "Compare the targets and operations with: ",
      suggest(`instance list ${formatServiceRef(ref)}`),
    ),
  });
}

/** Returns the step that runs an operation on instances in dependency order, like a deploy. */
function operationStep(
  snapshot: ServiceSnapshot,
  builder: StepBuilder,
  { name, instances: named = [], inputs = {}, parallel = Infinity }: RunRequest,
): RunStep {
  const { clout } = snapshot;
  const present = snapshot.instances.filter(({ want }) => want !== "absent");
  const hasScript = (each: Instance) =>
    scriptOf(clout.vertexes.get(each.vertex)!, name) !== undefined;
  for (const id of named) {
    const found = present.find((each) => each.id === id);
    if (found === undefined) refuseInstance(snapshot, id, present);
    if (!hasScript(found)) refuseName(snapshot, name, [found], ` for ${id}`);
  }
  const mapped = named.length === 0 ? mappedTargets(builder, name) : [];
  const isMapped = (each: Instance) => mapped.some(({ instances }) => instances.includes(each));
  const chosen = present.filter((each) =>
    hasScript(each) && !isMapped(each) && (named.length === 0 || named.includes(each.id))
  );
  if (chosen.length === 0 && mapped.length === 0) refuseName(snapshot, name, present);
  const values = new Map(
    Object.entries(inputs).map(([input, value]) => {
      if (/^[^=\0]+$/.test(input)) return [input, jsonToValue(value)] as const;
      fail("AGENT_RUN_INPUT", { what: `"${input}" cannot be the name of a variable` });
    }),
  );
  const scope = { inputs: new Map(), prefix: "", depth: 0, label: `"${name}"` };
  // The first instance of a substituted node stands for the node in the order.
  const targets = new Map([
    ...chosen.map((each): Target => ({
      node: clout.vertexes.get(each.vertex)!,
      instances: [each],
    })),
    ...mapped,
  ].map((each) => [each.instances[0], each]));
  const levels = inLevels(snapshot, [...targets.keys()], /\.(stop|delete)$/.test(name));
  const groups = levels.flatMap((level) => {
    const size = Math.min(parallel, level.length);
    return Array.from(
      { length: Math.ceil(level.length / size) },
      (_, at) => level.slice(at * size, (at + 1) * size),
    );
  });
  return {
    name,
    activities: groups.flatMap((group) =>
      builder.operation(
        { kind: "call_operation", name, inputs: values },
        group.map((each) => targets.get(each)!),
        { ...scope, path: name },
      )
    ),
    onSuccess: [],
    onFailure: [],
  };
}

/** Returns the outermost substituted nodes whose templates map an operation to a workflow. */
function mappedTargets(builder: StepBuilder, name: string): Target[] {
  const targets: Target[] = [];
  // A substituted node precedes its inner nodes.
  for (const node of builder.nesting.clout.vertexes.values()) {
    if (!builder.nesting.innerWorkflow(node, { kind: "call_operation", name })) continue;
    const target = builder.target(node);
    const [first] = target.instances;
    if (first && !targets.some(({ instances }) => instances.includes(first))) targets.push(target);
  }
  return targets;
}

/** Groups instances into levels. An instance depends only on instances in earlier levels. */
function inLevels(
  { clout, instances }: ServiceSnapshot,
  chosen: readonly Instance[],
  isReversed: boolean,
): Instance[][] {
  const { outgoing } = wire(clout, instances);
  const byId = new Map(instances.map((each) => [each.id, each]));
  const needsOf = (id: string) =>
    (outgoing.get(instanceKey(byId.get(id)!)) ?? []).filter(isOrdering).map(({ target }) =>
      target.id
    );
  const depths = new Map<string, number>();
  const wanted = new Set(chosen.map(({ id }) => id));
  for (const id of topologicalOrder([...byId.keys()], needsOf).order) {
    const below = Math.max(-1, ...needsOf(id).map((each) => depths.get(each) ?? -1));
    // An unselected instance adds no level, but its dependencies still count.
    depths.set(id, below + (wanted.has(id) ? 1 : 0));
  }
  const levels = Map.groupBy(chosen, ({ id }) => depths.get(id) ?? 0);
  const order = [...levels.keys()].sort((a, b) => isReversed ? b - a : a - b);
  return order.map((each) => levels.get(each)!);
}

function workflowInputs(
  ofService: ValueMap,
  { name, inputs, inputTypes }: Workflow,
  given: Readonly<Record<string, Json>>,
): ValueMap {
  const values = new Map<string, Value>([...ofService, ...withoutNulls(inputs)]);
  for (const [input, value] of Object.entries(given)) {
    if (!inputs.has(input)) {
      const names = [...inputs.keys()];
      fail("AGENT_RUN_INPUT", {
        what: `Workflow "${name}" has no input "${input}"`,
        why: names.length > 0 ? `Its inputs are ${formatNames(names)}` : "It has no inputs",
        fix: didYouMean(input, names),
      });
    }
    values.set(input, convertInput(input, value, inputTypes?.get(input)));
  }
  for (const input of inputs.keys()) {
    if (values.has(input)) continue;
    fail("AGENT_RUN_INPUT", {
      what: `Cannot run workflow "${name}" without its input "${input}"`,
      fix: `Add: -i ${input}=VALUE`,
    });
  }
  return values;
}

/** Converts a command-line value to the input's declared type. */
function convertInput(input: string, value: Json, type = "string"): Value {
  if (typeof value !== "string" || !["integer", "float", "boolean"].includes(type)) {
    return jsonToValue(value);
  }
  if (type === "integer" && /^[+-]?\d+$/.test(value)) return BigInt(value);
  if (type === "boolean" && /^(true|false)$/.test(value)) return value === "true";
  if (type === "float" && value.trim() !== "" && !Number.isNaN(Number(value))) {
    return new Float(Number(value));
  }
  fail("AGENT_RUN_INPUT", {
    what: `Cannot use "${value}" as input "${input}": it must be of the type "${type}"`,
  });
}

function refuseInstance(
  { clout, ref }: ServiceSnapshot,
  id: string,
  present: readonly Instance[],
): never {
  refuseSubstituted("AGENT_INSTANCE_UNKNOWN", { clout, ref }, id, present.map((each) => each.id));
  fail("AGENT_INSTANCE_UNKNOWN", {
    what: `There is no instance "${id}" in service "${formatServiceRef(ref)}"`,
    fix: didYouMean(id, present.map((each) => each.id)) ??
      message("See: ", suggest(`instance list ${formatServiceRef(ref)}`)),
  });
}

function refuseName(
  { ref, clout }: ServiceSnapshot,
  name: string,
  instances: readonly Instance[],
  suffix = "",
): never {
  const operations = new Set(instances.flatMap(({ vertex }) => {
    const { interfaces } = clout.vertexes.get(vertex)!;
    return [...interfaces].flatMap(([each, { operations }]) =>
      [...operations].filter(([, { implementation }]) => implementation?.primary !== undefined)
        .map(([operation]) => `${each}.${operation}`)
    );
  }));
  const workflows = suffix === "" ? (clout.service.workflows ?? []).map((each) => each.name) : [];
  const names = [...operations, ...workflows];
  const kinds = suffix === "" ? "workflow or operation with a script" : "operation with a script";
  fail("AGENT_RUN_UNKNOWN", {
    what: `Service "${formatServiceRef(ref)}" has no ${kinds} "${name}"${suffix}`,
    why: names.length > 0 ? `It has ${formatNames(names)}` : "It has none",
    fix: names.length > 0
      ? didYouMean(name, names)
      : "Add a workflow to the template, or add a script to an interface of a node",
  });
}

function formatNames(names: readonly string[]): string {
  const named = names.slice(0, namedMax).map((each) => `"${each}"`).join(", ");
  return names.length > namedMax ? `${named} and ${names.length - namedMax} more` : named;
}
