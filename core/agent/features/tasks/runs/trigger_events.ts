/** Matches the statuses of instances against the triggers of a service's policies. */
import { stableJson } from "../../../../base/mod.ts";
import {
  type Activity,
  Nesting,
  type Policy,
  type Trigger,
  type Vertex,
  vertexToJson,
} from "../../../../clout/mod.ts";
import { type Instance, isProgram, triggerEventOf } from "../../../../plan/mod.ts";
import { sha256 } from "../../../../store/mod.ts";
import { observedHere, type ServiceState } from "../../../services/state/service_state.ts";

/** A trigger, with a local instance for which this host fires the trigger. */
interface Subject {
  readonly policy: Policy;
  readonly trigger: Trigger;
  readonly instance: Instance;
  /** The policy's target: the instance's node, or the substituted node that contains the instance. */
  readonly node: Vertex;
  /** Whether the action applies to a substituted node as a whole, because it runs a workflow. */
  readonly isWhole: boolean;
  /** The instances that must all have the event. */
  readonly watched: readonly Instance[];
  /** Identifies the pair of trigger and instance. */
  readonly key: string;
}

export interface Occurrence extends Subject {
  /** Identifies this occurrence of the event. */
  readonly event: string;
}

/** Returns the events that currently match triggers, for the instances on a host. */
export function occurrencesIn(state: ServiceState, host: string): Occurrence[] {
  return subjectsIn(state, host).flatMap((subject) => {
    const events = subject.watched.map((each) => eventOf(state, subject.trigger, each));
    if (events.includes(undefined)) return [];
    return [{ ...subject, event: events.length === 1 ? events[0]! : sha256(events.join()) }];
  });
}

function eventOf(state: ServiceState, trigger: Trigger, instance: Instance): string | undefined {
  const kind = triggerEventOf(trigger);
  const found = observedHere(state, instance);
  if (found === undefined || found.epoch < instance.epoch || found.outdated) return undefined;
  // An interim status has its own time, so it would repeat the event of the pass's final status.
  if (found.boot !== undefined) return undefined;
  if (found.phase !== (kind === "failed" ? "failed" : "ready")) return undefined;
  if (kind !== "changed") {
    return `${found.epoch}.${found.revision}.${found.since}.${found.attributes.pid ?? ""}`;
  }
  const { generation, spec: { clout } } = state.graph!;
  if ((state.observed.get(instance.host)?.acted ?? 0) < generation) return undefined;
  const vertex = clout.vertexes.get(instance.vertex)!;
  return sha256(stableJson(vertexToJson(vertex, { withoutSources: true })));
}

/** A substituted node is ready or has changed once for all its instances, so only the host of its first program fires the trigger. */
export function subjectsIn({ graph, instances }: ServiceState, host: string): Subject[] {
  const { clout } = graph!.spec;
  const nesting = new Nesting(clout);
  const running = Map.groupBy(
    instances.filter(({ want }) => want === "running"),
    ({ vertex }) => vertex,
  );
  return clout.service.policies.flatMap((policy) => {
    const triggers = (policy.triggers ?? []).filter((each) => triggerEventOf(each) !== undefined);
    const nodes = triggers.length > 0 ? targetsOf(nesting, policy) : [];
    return triggers.flatMap((trigger) =>
      nodes.flatMap((node) => {
        const all = nesting.implementation(node).flatMap(({ id }) => running.get(id) ?? []);
        const isWhole = trigger.action.some((each) => runsWorkflow(nesting, node, each));
        const isJoint = isWhole && triggerEventOf(trigger) !== "failed";
        const firing = isJoint
          ? all.filter(({ vertex }) => isProgram(clout.vertexes.get(vertex))).slice(0, 1)
          : all;
        return firing.filter((each) => each.host === host).map((instance) => {
          const key = `${policy.name}.${trigger.name} ${instance.id}`;
          const watched = isJoint ? all : [instance];
          return { policy, trigger, instance, node, isWhole, watched, key };
        });
      })
    );
  });
}

/** A policy without targets applies to all nodes of its own template. */
function targetsOf(nesting: Nesting, { name, targets }: Policy): Vertex[] {
  const prefix = nesting.prefixOf(name);
  if (targets.length > 0) return nesting.targets(targets, prefix);
  return [...nesting.clout.vertexes.values()].filter((each) =>
    nesting.prefixOf(each.name) === prefix
  );
}

/** Whether an activity runs a workflow for a substituted node, instead of a script on each instance. */
function runsWorkflow(nesting: Nesting, node: Vertex, activity: Activity): boolean {
  if (node.substitution === undefined || activity.kind === "set_state") return false;
  return activity.kind !== "call_operation" ||
    nesting.innerWorkflow(node, activity) !== undefined ||
    nesting.children(node).some((each) => runsWorkflow(nesting, each, activity));
}
