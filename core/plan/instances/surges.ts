/**
 * Surge replicas. A start-first update runs one extra replica of a node, so that the new version serves before any old
 * replica stops. The surge replica of a node that runs inside another node is a replica of the outermost node.
 */
import { type Message, message, type Problem, problem, setting } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import { outermost } from "../graph/inside.ts";
import { followsOf, isExistingUnit, isWorkload } from "../graph/node_kinds.ts";
import { hasTeardown } from "../graph/operations.ts";
import { hasArgument } from "../policies/elastic_networks.ts";
import type { PlacementPolicies } from "../policies/placement_policies.ts";
import { readUpdateRules } from "../runtime/rolling_update.ts";
import { scheduleOf } from "../schedules/schedule.ts";
import { mayHoldData } from "./held_data.ts";
import type { Instance } from "./instance.ts";
import { isSingleCopy } from "./single_copy.ts";

/** Container arguments that reserve a name, an address or a port without a claim. */
const uniqueArguments = /^(--name|--ip6?|--mac-address|--publish|-p)(=|$)/;

export function hasUniqueArguments(vertex: Vertex): boolean {
  return hasArgument(vertex, uniqueArguments);
}

/** Returns the nodes that have a surge replica. */
export function surgeNodesOf(instances: Iterable<Instance>): ReadonlySet<string> {
  return new Set([...instances].flatMap(({ surge, want }) => want === "absent" ? [] : surge ?? []));
}

/** Returns the vertexes of a node and of the nodes that run inside it. */
export function withNested(clout: Clout, node: string): Vertex[] {
  return [...clout.vertexes.values()].filter((each) => outermost(clout, each).name === node);
}

/** Whether a node uses a directory with data on its host. */
export function hasLocalData(clout: Clout, vertex: Vertex): boolean {
  return dataDirectoriesOf(clout, vertex).length > 0;
}

function dataDirectoriesOf({ vertexes }: Clout, vertex: Vertex): Vertex[] {
  const used = new Set([vertex]);
  for (const { edges } of used) {
    for (const { target } of edges) {
      const node = vertexes.get(target);
      if (node !== undefined && followsOf(node) !== undefined) used.add(node);
    }
  }
  return [...used].filter(mayHoldData);
}

interface SurgeObstacle {
  readonly why: string;
  /** Absent if the node cannot be changed to have a surge replica. */
  readonly fix?: Message;
}

/** Returns the reason why a node cannot have a surge replica on any host, or `undefined` if it can have one. */
export function whyNoSurge(
  clout: Clout,
  { eachHost }: PlacementPolicies,
  node: string,
): SurgeObstacle | undefined {
  if (eachHost.has(node)) return { why: `"${node}" runs once on each host` };
  for (const vertex of withNested(clout, node)) {
    const found = obstacleOf(clout, vertex);
    if (found !== undefined) return { ...found, why: `"${vertex.name}" ${found.why}` };
  }
}

function obstacleOf(clout: Clout, vertex: Vertex): SurgeObstacle | undefined {
  const { count, properties } = vertex;
  if (isExistingUnit(vertex) || properties.has("replaces")) {
    return { why: "takes over an existing unit" };
  }
  if (!isWorkload(vertex)) return { why: "is not a workload" };
  if (properties.get("exclusive") === true) return { why: "is exclusive" };
  if (scheduleOf(vertex) !== undefined) return { why: "is a job" };
  const isReadOnly = ({ id, properties }: Vertex): boolean =>
    properties.has("path") &&
    vertex.edges.every((edge) => edge.target !== id || edge.properties.get("read_only") === true);
  const own = dataDirectoriesOf(clout, vertex).find((each) =>
    !isSingleCopy(each) && !isReadOnly(each)
  );
  if (own) {
    return {
      why: `uses a directory with data that a second replica would not share: "${own.name}"`,
      fix: message(
        "If replicas may share the files, use ",
        setting('"single_copy: true"', "a named volume"),
        ". For disposable files, use ",
        setting('"content: scratch"', '"tmpfs"'),
      ),
    };
  }
  const isRequested = () => readUpdateRules(clout).get(vertex.name)?.order === "start-first";
  if ([vertex, ...vertex.edges].some(hasTeardown) && !isRequested()) {
    return {
      why:
        "has a teardown script, with which a temporary replica could undo the setup of the other replicas",
      fix: message(
        "If the script undoes only the setup of its own replica, set ",
        orderSetting("start-first"),
      ),
    };
  }
  if (count > 1) {
    return { why: 'has a fixed "count"', fix: 'Replace "count" with a Redundancy policy' };
  }
  if (hasUniqueArguments(vertex)) {
    return {
      why: "gives its container a fixed name, address or port",
      fix: "Remove the fixed name, address or port",
    };
  }
}

export function orderSetting(order: "start-first" | "stop-first"): Message {
  return setting(`"order: ${order}" in an Update policy`, `"deploy.update_config.order: ${order}"`);
}

/** Returns the warning that a node which should be updated start-first is updated stop-first. */
export function stopFirstWarning(node: string, why: Message | undefined, fix?: Message): Problem {
  const accept = message("set ", orderSetting("stop-first"), ` for "${node}"`);
  return problem("PLAN_STOP_FIRST", {
    severity: "warning",
    what: `Cannot start the new version of "${node}" first, so its replicas restart in place`,
    where: { subject: node },
    why,
    fix: fix === undefined
      ? message("To accept that, ", accept)
      : message(fix, ". To accept the restart instead, ", accept),
  });
}
