/** Describes the expected downtime of a change, with the sites and the clients that it affects. */
import { awaitedNames, formatSite, type Problem, upperFirst } from "../../base/mod.ts";
import { partsOfInstanceId } from "../instances/names.ts";
import type { InstanceChange } from "../service/service_plan.ts";
import { type Consequence, describeService, formatNames, type Viewpoint } from "./entries.ts";
import type { Facts, Need } from "./facts.ts";

/** The transition between the two sides of a change, as the planner has ordered it. */
export interface Rollout {
  readonly changes: readonly InstanceChange[];
  /** The serving replicas that stop before their new version starts. */
  readonly restarting: ReadonlySet<string>;
  /** The planner's problems. */
  readonly problems: readonly Problem[];
}

const interruptionTexts = {
  address: ["restarts", "keeps the replica's address"],
  "no-reload": ["restarts", "has no reload_signal"],
  watch: ["starts", "watches the replica, and does not wait for it"],
} as const;

/** The planner's warnings that are part of the impact. */
const warningKinds: Partial<Record<Problem["code"], Consequence["kind"]>> = {
  PLAN_STOP_FIRST: "downtime",
  PLAN_NETWORK_MOVE: "downtime",
  PLAN_DATA_LEFT: "data",
};

export function downtimeImpact(
  after: Facts,
  needs: readonly Need[],
  { changes, problems, restarting }: Rollout,
  viewpoint: Viewpoint,
): Consequence[] {
  const down = Map.groupBy(changes.filter(({ away }) => away), ({ id }) => nodeOf(id));
  const outages = outagesOf(down, (node) => affectedBy(node, after, needs, viewpoint));
  const ended = [...Map.groupBy(changes, ({ id }) => nodeOf(id))].filter(([node, all]) =>
    all.every(({ change }) => change === "remove") && after.programs.some(({ id }) => id === node)
  ).map(([node, all]) => downtime(`${node} has no replica any more`, all.map(({ id }) => id)));
  const remote = needs.flatMap(({ boundTo = [], client }) => {
    const ids = boundTo.filter((id) => restarting.has(id) && !down.has(nodeOf(id)));
    if (ids.length === 0 || client === undefined) return [];
    const name = describeService(client, viewpoint);
    return downtime(upperFirst(describeInterruption(name, ids, "address")), ids);
  });
  const warnings = problems.flatMap(({ code, what: message }): Consequence[] => {
    const kind = warningKinds[code];
    return kind ? [{ level: "warning", kind, code, message }] : [];
  });
  return [...outages, ...ended, ...interruptionsIn(changes), ...remote, ...warnings];
}

/** The single instances that no site and no other service uses share one line. */
function outagesOf(
  down: ReadonlyMap<string, readonly InstanceChange[]>,
  affectedBy: (node: string) => string,
): Consequence[] {
  const isMinor = ([node, [{ away, change }]]: [string, readonly InstanceChange[]]): boolean =>
    away === "only" && change !== "move" && affectedBy(node) === "";
  const minor = [...down].filter(isMinor).map(([, [{ id }]]) => id);
  const single = [...down].filter((each) => minor.length === 1 || !isMinor(each));
  const message = `${formatNames(minor)} are single instances: they are down while they restart`;
  return [
    ...single.map(([node, replicas]) => {
      const affected = affectedBy(node);
      const text = describeOutage(node, replicas) + (affected && `. This interrupts ${affected}`);
      return downtime(text, replicas.map(({ id }) => id));
    }),
    ...minor.length > 1 ? [downtime(message, minor)] : [],
  ];
}

function describeOutage(node: string, replicas: readonly InstanceChange[]): string {
  const [{ away, change, id }] = replicas;
  return away === "only"
    ? `${id} is the only instance: it is down while it ${change === "move" ? "moves" : "restarts"}`
    : `All ${replicas.length} instances of ${node} restart at once: ${node} is down meanwhile`;
}

/** Names the sites and the other services that use a node, or the pod or container around the node. */
function affectedBy(
  node: string,
  { programs, routes }: Facts,
  needs: readonly Need[],
  viewpoint: Viewpoint,
): string {
  const servers = [node, programs.find((each) => each.node === node)?.outermost];
  return formatNames([
    ...routes.filter(({ nodes }) => nodes?.some((each) => servers.includes(each))).map(formatSite),
    ...needs.flatMap(({ client, node }) =>
      client && node && servers.includes(node) ? describeService(client, viewpoint) : []
    ),
  ]);
}

/** Reports the clients in the same service that cannot be drained. Replicas of one node expect each other to restart. */
function interruptionsIn(changes: readonly InstanceChange[]): Consequence[] {
  const all = changes.flatMap(({ away, id, interrupts = [] }) =>
    away
      ? []
      : interrupts.filter(({ client }) => client !== nodeOf(id)).map((each) => ({ ...each, id }))
  );
  return [...Map.groupBy(all, ({ cause, client }) => `${client} ${cause}`).values()].map((same) => {
    const ids = awaitedNames(same.map(({ id }) => id));
    return downtime(describeInterruption(same[0].client, ids, same[0].cause), ids);
  });
}

function describeInterruption(
  client: string,
  ids: readonly string[],
  cause: keyof typeof interruptionTexts,
): string {
  const [verb, why] = interruptionTexts[cause];
  const which = ids.length === 1 ? "the" : "each";
  return `${client} cannot reach ${
    formatNames(ids)
  } while ${which} replica ${verb}: ${client} ${why}`;
}

function downtime(message: string, instances: readonly string[]): Consequence {
  return { level: "warning", kind: "downtime", message, instances };
}

function nodeOf(id: string): string {
  return partsOfInstanceId(id).node;
}
