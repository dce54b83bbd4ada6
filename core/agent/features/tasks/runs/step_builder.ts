import { fail } from "../../../../base/mod.ts";
import {
  type Activity,
  type Edge,
  type Interface,
  Nesting,
  type Operation,
  type Value,
  type ValueMap,
  valueMapToJson,
  valueToJson,
  type Vertex,
  type Workflow,
  type WorkflowStep,
} from "../../../../clout/mod.ts";
import {
  type Instance,
  operationSide,
  type RunActivity,
  type RunStep,
  type RunTask,
} from "../../../../plan/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import type { Language } from "../../../services/packages/language.ts";
import { instanceKey, type Wiring } from "../../../services/state/wiring.ts";

/** The maximum nesting depth of workflows. */
const depthMax = 16;

/** The maximum number of tasks in a run. */
const tasksMax = 10_000;

/** The context in which a workflow's or trigger's activities are evaluated. */
export interface Scope {
  readonly inputs: ValueMap;
  /** The name prefix of the nested service that defines the activities. */
  readonly prefix: string;
  /** The step's unique path within the run. */
  readonly path: string;
  readonly depth: number;
  /** The name in messages, such as `step "migrate" of workflow "upgrade"`. */
  readonly label: string;
}

/** A node that activities apply to, which is their `SELF`. The instances of a substituted node are those of its inner nodes. */
export interface Target {
  readonly node: Vertex;
  readonly instances: readonly Instance[];
}

/** Expands a template's workflow steps and activities into tasks for hosts. */
export class StepBuilder {
  readonly nesting: Nesting;
  readonly #snapshot: ServiceSnapshot;
  readonly #wiring: Wiring;
  readonly #language: Pick<Language, "bind">;
  #tasks = 0;

  constructor(snapshot: ServiceSnapshot, wiring: Wiring, language: Pick<Language, "bind">) {
    this.nesting = new Nesting(snapshot.clout);
    this.#snapshot = snapshot;
    this.#wiring = wiring;
    this.#language = language;
  }

  workflowSteps(workflow: Workflow, inputs: ValueMap, path = "", depth = 0): RunStep[] {
    const prefix = this.nesting.prefixOf(workflow.name);
    if (depth > depthMax) {
      refuse(
        `workflow "${workflow.name}"`,
        `Workflows are nested more than ${depthMax} levels deep`,
      );
    }
    if (workflow.implementation !== undefined) {
      refuse(
        `workflow "${workflow.name}"`,
        "It has an implementation, and only steps are supported",
      );
    }
    return workflow.steps.map((step) => {
      const label = `step "${step.name}" of workflow "${workflow.name}"`;
      const scope = { inputs, prefix, path: `${path}${step.name}`, depth, label };
      const targets = this.nesting.targets([step.target], prefix).map((each) => this.target(each));
      return {
        name: step.name,
        activities: [
          ...this.#filter(step, targets, scope),
          ...this.activities(step.activities, targets, scope, step.requirement),
        ],
        onSuccess: step.onSuccess,
        onFailure: step.onFailure,
      };
    });
  }

  /** Expands activities for the targets, or for their relationships if `requirement` is given. */
  activities(
    activities: readonly Activity[],
    targets: readonly Target[],
    scope: Scope,
    requirement?: string,
  ): RunActivity[] {
    return activities.flatMap((each, index) => {
      const at = { ...scope, path: `${scope.path}.${index}` };
      if (each.kind === "set_state") {
        const tasks = targets.flatMap(({ instances }) => instances).map((instance): RunTask => ({
          ...this.#task(instance, at),
          does: "set",
          name: each.name,
        }));
        return [{ tasks }];
      }
      if (each.kind === "call_operation") return this.operation(each, targets, at, requirement);
      const [inner, others] = this.#byInnerWorkflow(each, targets);
      const isOwn = inner.length === 0 || others.length > 0;
      return inParallel(
        isOwn ? this.#ownWorkflow(each, others, at) : [],
        inner.map((target) => this.#innerWorkflow(each, target, at)),
      );
    });
  }

  /** Returns a node with the instances that implement it. */
  target(node: Vertex): Target {
    const ids = new Set(this.nesting.implementation(node).map(({ id }) => id));
    const instances = this.#snapshot.instances.filter(({ vertex, want }) =>
      want !== "absent" && ids.has(vertex)
    );
    return { node, instances };
  }

  /** Calls an operation. A substituted node runs the workflow that is mapped to the operation, or else passes the call to its inner nodes. */
  operation(
    activity: Activity,
    targets: readonly Target[],
    scope: Scope,
    requirement?: string,
  ): RunActivity[] {
    const tasks: RunTask[] = [];
    const workflows: RunActivity[][] = [];
    const call = ({ node, instances }: Target, bound: Activity): void => {
      if (requirement === undefined && this.nesting.innerWorkflow(node, bound)) {
        workflows.push(this.#innerWorkflow(bound, { node, instances }, scope));
      } else if (requirement === undefined && node.substitution) {
        const inputs = this.#bindAll(bound.inputs, node, scope);
        for (const child of this.nesting.children(node).map((each) => this.target(each))) {
          const chosen = child.instances.filter((each) => instances.includes(each));
          if (chosen.length > 0) call({ ...child, instances: chosen }, { ...bound, inputs });
        }
      } else tasks.push(...this.#calls(bound, { node, instances }, scope, requirement));
    };
    for (const target of targets) call(target, activity);
    return inParallel(workflows.length > 0 && tasks.length === 0 ? [] : [{ tasks }], workflows);
  }

  /** Returns the tasks that call an operation. Instances without a script for the operation are skipped. */
  #calls(
    { name, inputs }: Pick<Activity, "name" | "inputs">,
    { node, instances }: Target,
    scope: Scope,
    requirement?: string,
  ): RunTask[] {
    // An inner node fulfils the requirement of a substituted node under another name.
    const required = node.edges.filter((each) => each.name === requirement);
    const isRequired = (edge: Edge): boolean =>
      node.substitution
        ? required.some(({ target }) => target === edge.target)
        : edge.name === requirement;
    return instances.flatMap((instance) => {
      const vertex = this.#vertex(instance);
      const task = (more: Partial<RunTask>): RunTask => ({
        ...this.#task(instance, scope),
        does: "call",
        name,
        ...(inputs.size > 0 && { inputs: valueMapToJson(this.#bindAll(inputs, node, scope)) }),
        ...more,
      });
      if (requirement === undefined) return scriptOf(vertex, name) ? [task({})] : [];
      const links = this.#wiring.outgoing.get(instanceKey(instance)) ?? [];
      return links.filter(({ edge }) => isRequired(edge)).flatMap((link) => {
        const found = scriptOf(link.edge, name);
        const { host } = found && operationSide(...found) === "target" ? link.target : link.source;
        return found ? [task({ id: `${scope.path}/${link.id}`, link: link.id, host })] : [];
      });
    });
  }

  /** Binds the function calls in a value to the node `self`, or to the service if `self` is `undefined`. */
  bind(value: Value, self: Vertex | undefined, { inputs, prefix, label }: Scope): Value {
    const { clout } = this.#snapshot;
    const bound = this.#language.bind(value, { clout, inputs, prefix, ...(self && { self }) });
    if ("value" in bound) return bound.value;
    refuse(label, "problem" in bound ? bound.problem : `A value waits for ${bound.waitsFor}`);
  }

  #filter({ filter }: WorkflowStep, targets: readonly Target[], scope: Scope): RunActivity[] {
    if (filter === undefined) return [];
    const at = { ...scope, path: `${scope.path}.filter` };
    const tasks = targets.flatMap(({ node, instances }) =>
      instances.map((instance): RunTask => ({
        ...this.#task(instance, at),
        does: "check",
        name: "filter",
        condition: valueToJson(this.bind(filter, node, scope)),
        isFilter: true,
      }))
    );
    return [{ tasks }];
  }

  /** Separates the targets whose substituting template has a workflow for the activity from the other targets. */
  #byInnerWorkflow(activity: Activity, targets: readonly Target[]): [Target[], Target[]] {
    const inner = targets.filter(({ node }) => this.nesting.innerWorkflow(node, activity));
    return [inner, targets.filter((each) => !inner.includes(each))];
  }

  /** Runs a workflow of the activity's own template once, if a target has an instance. */
  #ownWorkflow(activity: Activity, targets: readonly Target[], scope: Scope): RunActivity[] {
    const { kind, name, inputs } = activity;
    const target = targets.find(({ instances }) => instances.length > 0);
    if (target === undefined) return [];
    const workflow = kind === "delegate"
      ? this.nesting.delegatedWorkflow(name, scope.prefix)
      : this.nesting.workflow(name);
    if (workflow === undefined) {
      refuse(scope.label, `It calls the workflow "${name}", which the service does not define`);
    }
    return this.#nestedWorkflow(workflow, inputs, target, scope);
  }

  #innerWorkflow(activity: Activity, target: Target, scope: Scope): RunActivity[] {
    const { node, instances } = target;
    if (instances.length === 0) return [];
    const workflow = this.nesting.innerWorkflow(node, activity)!;
    const assigned = activity.kind === "call_operation" && operationOf(node, activity.name);
    const inputs = new Map([...assigned ? assigned.inputs : [], ...activity.inputs]);
    const path = `${scope.path}.${this.nesting.prefixOf(workflow.name).slice(0, -1)}`;
    return this.#nestedWorkflow(workflow, inputs, target, { ...scope, path })
      .map((each) => "steps" in each ? { ...each, isFiltered: true } : each);
  }

  /** Expands a nested workflow into a check of its precondition, followed by its steps. */
  #nestedWorkflow(
    workflow: Workflow,
    inputs: ValueMap,
    { node, instances: [first] }: Target,
    scope: Scope,
  ): RunActivity[] {
    const prefix = this.nesting.prefixOf(workflow.name);
    const all = new Map([
      ...this.nesting.inputsOf(prefix),
      ...withoutNulls(workflow.inputs),
      ...this.#bindAll(inputs, node, scope),
    ]);
    const inside = { ...scope, inputs: all, prefix };
    const path = `${scope.path}.`;
    const check: RunTask | undefined = workflow.precondition === undefined ? undefined : {
      ...this.#task(first, { ...scope, path: `${path}precondition` }),
      does: "check",
      name: `precondition of "${workflow.name}"`,
      condition: valueToJson(this.bind(workflow.precondition, undefined, inside)),
    };
    const steps = this.workflowSteps(workflow, inside.inputs, path, scope.depth + 1);
    return [...(check ? [{ tasks: [check] }] : []), { steps }];
  }

  #bindAll(values: ValueMap, self: Vertex, scope: Scope): ValueMap {
    return new Map([...values].map(([name, value]) => [name, this.bind(value, self, scope)]));
  }

  #task({ id: instance, host }: Instance, { path, label }: Scope) {
    if (++this.#tasks > tasksMax) refuse(label, `The run would have more than ${tasksMax} tasks`);
    return { id: `${path}/${instance}`, instance, host };
  }

  #vertex({ vertex }: Instance): Vertex {
    return this.#snapshot.clout.vertexes.get(vertex)!;
  }
}

/** Runs the workflows of substituted nodes beside the activities of the other targets. */
function inParallel(own: RunActivity[], inner: readonly RunActivity[][]): RunActivity[] {
  const branches = [own, ...inner].filter((each) => each.length > 0);
  if (branches.length <= 1) return branches.flat();
  const steps = branches.map((activities, index) => ({
    name: String(index),
    activities,
    onSuccess: [],
    onFailure: [],
  }));
  return [{ steps, isFiltered: true }];
}

function operationOf({ interfaces }: Vertex, name: string): Operation | undefined {
  const dot = name.lastIndexOf(".");
  return interfaces.get(name.slice(0, dot))?.operations.get(name.slice(dot + 1));
}

/** Returns an operation's interface and name, or `undefined` if the operation has no script. */
export function scriptOf(
  { interfaces }: Pick<Vertex, "interfaces">,
  name: string,
): [Interface, string] | undefined {
  const dot = name.lastIndexOf(".");
  const [of, operation] = [interfaces.get(name.slice(0, dot)), name.slice(dot + 1)];
  const hasScript = of?.operations.get(operation)?.implementation?.primary !== undefined;
  return hasScript ? [of, operation] : undefined;
}

/** Drops null values, so that inputs without a default count as missing. */
export function withoutNulls(values: ValueMap): ValueMap {
  return new Map([...values].filter(([, value]) => value !== null));
}

function refuse(label: string, why: string): never {
  fail("AGENT_RUN_REFUSED", {
    what: `Cannot run ${label}`,
    why,
    fix: "Correct the template, then deploy it again",
  });
}
