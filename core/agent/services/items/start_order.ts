import type { Clout } from "../../../clout/mod.ts";
import { followsOf, type Instance, outermost } from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import { awaitedPorts } from "../state/external_ports.ts";
import { portOpenedBy } from "../state/open_ports.ts";
import { isNeededByPod } from "../state/pods.ts";
import { awaitedLinks, isOrdering, type Link } from "../state/wiring.ts";
import { scriptsOf } from "./edge_items.ts";
import { readHealthChecks } from "./health.ts";
import type { ItemValues } from "./item_values.ts";

/** Returns the items that must be ready before an instance starts, and that stop after the instance. */
export function needsOf(values: ItemValues, instance: Instance): string[] {
  const { resolver } = values.snapshot;
  const awaited = awaitedBy(values, instance);
  const needs = awaited.flatMap((link) => [
    link.target.id,
    ...(resolver.forEdge(link.edge.types, "source") ? [link.id] : []),
    ...requiredOpenPort(values, link),
  ]);
  return [
    ...values.implementedItems([...needs, ...removedWith(values, instance)]),
    ...awaited.flatMap((link) => scriptsOf(values, link)),
    ...requiredExternalPorts(values, instance),
  ];
}

/**
 * Returns the directories and networks that are removed from a host together with their user. The links of a removed
 * instance do not name them, because a link prefers a target that remains, even on another host.
 */
function removedWith(values: ItemValues, instance: Instance): string[] {
  if (instance.want !== "absent") return [];
  const { clout, instances } = values.snapshot;
  const used = clout.vertexes.get(instance.vertex)?.edges.map(({ target }) => target) ?? [];
  return instances.filter(({ host, want, vertex }) => {
    const node = host === instance.host && want === "absent" && clout.vertexes.get(vertex);
    return node && used.includes(vertex) && followsOf(node) === "host";
  }).map(({ id }) => id);
}

/** Returns the port that must be open to the source's host before the source starts. */
function requiredOpenPort(values: ItemValues, link: Link): string[] {
  if (link.source.want !== "running") return [];
  const port = portOpenedBy({ clout: values.snapshot.clout, wiring: values.wiring }, link);
  return port ? [port.id] : [];
}

/** Returns the ports of other services that must be open before an instance starts. */
function requiredExternalPorts(values: ItemValues, instance: Instance): string[] {
  const { openedBy } = values.snapshot;
  if (!openedBy?.size || instance.want !== "running") return [];
  const { vertex } = values.parts(instance);
  return vertex?.edges.filter((edge) => isOrdering({ edge }))
    .flatMap((edge) => awaitedPorts(openedBy.get(edge), vertex, instance.host)) ?? [];
}

/** Returns the links that determine an instance's start and stop order. */
function awaitedBy(values: ItemValues, instance: Instance): readonly Link[] {
  const links = values.outgoing(instance);
  if (instance.want !== "running") return links.filter(isOrdering);
  return awaitedLinks(links, ({ id }) => values.snapshot.failed?.().has(id) ?? false)
    .filter((link) => !precedesPodHealth(values, link));
}

/** Whether a link leads from outside to a pod whose health check can pass only after the link's source has started. */
function precedesPodHealth({ snapshot: { clout } }: ItemValues, link: Link): boolean {
  return leadsToDependentPod(clout, link) &&
    readHealthChecks(clout).has(clout.vertexes.get(link.target.vertex)!.name);
}

/** Whether a link leads from outside to a pod with a member that depends on the link's source. */
export function leadsToDependentPod(clout: Clout, { source, target }: Link): boolean {
  const [client, pod] = [source, target].map(({ vertex }) => clout.vertexes.get(vertex));
  return client !== undefined && pod !== undefined && hasTrait(pod, "groupsWorkloads") &&
    outermost(clout, client) !== pod && isNeededByPod(clout, pod, client);
}

/** Returns the remote dependents that must stop first. A dependent that only moves does not count. */
export function remoteUsersOf(values: ItemValues, instance: Instance): string[] {
  if (instance.want === "running") return [];
  const { instances } = values.snapshot;
  const users = values.incoming(instance).filter(isOrdering).map(({ source }) => source)
    .filter(({ id, host }) =>
      host !== instance.host &&
      !instances.some((each) => each.id === id && each.want === "running")
    );
  return [...new Set(users.map(({ id }) => id))];
}

/** Whether instances on other hosts wait for this instance to start or stop. */
export function isAwaitedElsewhere(values: ItemValues, instance: Instance): boolean {
  // The graph lacks the relationships of a removed node.
  if (instance.handover?.hasTeardown) return true;
  const isRemoteDependent = (other: Instance) =>
    other.host !== instance.host && (other.want === "running") === (instance.want === "running");
  return instance.want === "running"
    ? values.incoming(instance).some((link) => isOrdering(link) && isRemoteDependent(link.source))
    : values.outgoing(instance).some((link) =>
      isOrdering(link) && (isRemoteDependent(link.target) ||
        // The teardown script of a relationship may run on its target's host.
        link.target.host !== instance.host && scriptsOf(values, link, ["target"]).length > 0)
    );
}
