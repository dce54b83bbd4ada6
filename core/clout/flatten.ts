import { inactiveRequirements, inactiveRequirementsKey } from "./inactive_requirements.ts";
import type { Clout, Edge, Group, Policy, Vertex, Workflow } from "./model.ts";

/**
 * Inlines all substituting services, recursively, so that the Clout has a single level of vertexes.
 *
 * - A substituted node stays in the graph with its values and edges, because other nodes refer to it. The inner nodes
 *   that implement it follow it.
 * - An edge to a mapped capability is redirected to the inner capability.
 * - Inner names are prefixed with the substituted node's name (`machine.disk`, or `machine-1.disk` for the second of
 *   several nodes), so that templates, groups and policies do not collide.
 * - A policy or group that names a substituted node applies to the inner nodes instead.
 */
export function flatten(clout: Clout): Clout {
  if (![...clout.vertexes.values()].some((each) => each.substitution?.service)) return clout;
  const vertexes = new Map<string, Vertex>();
  const groups: Group[] = [];
  const policies: Policy[] = [];
  const workflows: Workflow[] = [];
  const innerNames = new Map<string, string[]>();
  const inactive = new Map<string, string[]>();
  const add = (graph: Clout, prefix: string): string[] => {
    const names: string[] = [];
    for (const vertex of graph.vertexes.values()) {
      const name = prefix + vertex.name;
      const { service, ...rest } = vertex.substitution ?? {};
      vertexes.set(vertex.id, {
        ...vertex,
        name,
        ...(vertex.substitution && { substitution: rest as typeof vertex.substitution }),
      });
      if (!vertex.substitution) names.push(name);
      if (!service) continue;
      const inner = add(service, innerPrefixOf({ ...vertex, name }));
      innerNames.set(name, [...innerNames.get(name) ?? [], ...inner]);
      names.push(...inner);
    }
    const { service } = graph;
    groups.push(...service.groups.map((each) => ({
      ...each,
      name: prefix + each.name,
      members: each.members.map((member) => prefix + member),
    })));
    policies.push(...service.policies.map((each) => ({
      ...each,
      name: prefix + each.name,
      targets: each.targets.map((target) => prefix + target),
    })));
    workflows.push(...(service.workflows ?? []).map((each) => withPrefix(each, prefix)));
    for (const [name, targets] of inactiveRequirements(graph)) {
      inactive.set(prefix + name, targets.map((target) => prefix + target));
    }
    return names;
  };
  add(clout, "");
  const expand = (names: readonly string[]) => [
    ...new Set(names.flatMap((name) => innerNames.get(name) ?? [name])),
  ];
  for (const [id, vertex] of vertexes) {
    const edges = vertex.edges.map((edge) => followMappings(edge, vertexes));
    vertexes.set(id, { ...vertex, edges });
  }
  return {
    service: {
      ...clout.service,
      ...(inactive.size > 0 &&
        { metadata: new Map([...clout.service.metadata, [inactiveRequirementsKey, inactive]]) }),
      groups: groups.map((each) => ({ ...each, members: expand(each.members) })),
      policies: policies.map((each) => ({ ...each, targets: expand(each.targets) })),
      ...(workflows.length > 0 ? { workflows } : {}),
    },
    vertexes,
  };
}

/** Returns the prefix of the inner names of a substituted node in a flattened graph. */
export function innerPrefixOf({ name, count, index }: Vertex): string {
  return `${count === 1 ? name : `${name}-${index}`}.`;
}

/** Prefixes a workflow's name, step targets and inlined workflows, which all refer to names in the inner service. */
function withPrefix(workflow: Workflow, prefix: string): Workflow {
  if (prefix === "") return workflow;
  return {
    ...workflow,
    name: prefix + workflow.name,
    steps: workflow.steps.map((step) => ({
      ...step,
      target: prefix + step.target,
      activities: step.activities.map((each) =>
        each.kind === "inline" ? { ...each, name: prefix + each.name } : each
      ),
    })),
  };
}

/** Redirects an edge from a mapped capability to the inner capability, following nested mappings. */
function followMappings(edge: Edge, vertexes: ReadonlyMap<string, Vertex>): Edge {
  let { target, capability } = edge;
  const seen = new Set<string>();
  while (!seen.has(target)) {
    seen.add(target);
    const inner = vertexes.get(target)?.substitution?.capabilities.get(capability);
    if (!inner) break;
    target = inner.vertex;
    capability = inner.capability;
  }
  return target === edge.target ? edge : { ...edge, target, capability };
}
