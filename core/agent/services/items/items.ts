import { compareStrings, type JsonObject } from "../../../base/mod.ts";
import {
  type Instance,
  isInside,
  isVisibleTo,
  isWorkload,
  partsOfInstanceId,
  portsClaimedBy,
  portsHeldBy,
  type ResourceId,
  ruledProperties,
  runsAtDeploy,
  scheduleOf,
  sliceOf,
  slotOf,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import {
  hasTrait,
  type HostFacts,
  imageTraitOf,
  type Item,
  type Manifest,
  type SeenInstance,
} from "../../../plugin/mod.ts";
import { releasesDirectory, sourceIn } from "../images/source_folders.ts";
import { argumentSecretsOf } from "../state/argument_secrets.ts";
import { type Callers, callersOf } from "../state/open_ports.ts";
import { podOf, sharesPodCheck } from "../state/pods.ts";
import { literalValuesFile, valuesFile } from "../state/secret_values.ts";
import { secretPath, secretsDirectory, secretsOf, secretValuesOf } from "../state/secrets_read.ts";
import { observedHere } from "../state/service_state.ts";
import { trustedDirectory } from "../state/trusted_ends.ts";
import { isSandboxed, runAsOf, withRunAs } from "../users/run_as.ts";
import type { BuiltItem, Obstacle, ServiceSnapshot } from "./built_item.ts";
import { edgeItems } from "./edge_items.ts";
import { readHealthChecks } from "./health.ts";
import { tlsMountProperties, tlsNeedsOf, tlsObstacle } from "./tls_needs.ts";
import {
  ItemValues,
  obstacleOf,
  templateValueNames,
  valuesForPlugin,
  withPartialValues,
} from "./item_values.ts";
import {
  hasMeshSocket,
  type MeshSocket,
  socketInContainer,
  socketOnHost,
  withSocket,
} from "./mesh_socket.ts";
import { previewOf } from "./module_files.ts";
import { networkProperties } from "./overlay_members.ts";
import { isAwaitedElsewhere, needsOf, remoteUsersOf } from "./start_order.ts";

/**
 * Items: the instances and relationship ends of one host, in the form that plugins receive.
 *
 * Returns the instances by id, each followed by its edges. Nodes and edges that no plugin implements are omitted.
 */
export function buildItems(snapshot: ServiceSnapshot, host: HostFacts): BuiltItem[] {
  const known = new ItemValues(snapshot, host);
  const instances = snapshot.instances.filter((each) => each.host === host.id).sort((a, b) =>
    compareStrings(a.id, b.id)
  );
  const items = deduplicate(instances.flatMap((instance) => [
    ...instanceItem(known, instance),
    ...known.outgoing(instance).flatMap((link) => edgeItems(known, link, "source")),
    ...known.incoming(instance).flatMap((link) => edgeItems(known, link, "target")),
  ]));
  const left = snapshot.left?.map((each): BuiltItem => {
    const owned = (snapshot.owned.get(each.item.id) ?? []) as ResourceId[];
    return { ...each, item: { ...each.item, owned } };
  });
  const all = left ? [...items, ...left] : items;
  return snapshot.confinement?.check(all, snapshot) ?? all;
}

/** Returns the instances of a snapshot as the host function `lookup` shows them. */
export function seeInstances(snapshot: ServiceSnapshot, host: HostFacts): readonly SeenInstance[] {
  return new ItemValues(snapshot, host).seen();
}

function instanceItem(known: ItemValues, instance: Instance): BuiltItem[] {
  const { snapshot, vertex, plugin } = known.parts(instance);
  if (instance.host !== known.host.id || plugin === undefined) return [];
  const properties = known.properties(instance);
  const ownValues = templateValueNames(vertex, plugin);
  const of = { types: vertex?.types ?? [], ...ownValues };
  const socket = socketOf(known, instance);
  const trusted = tlsNeedsOf(known, instance);
  const { operations, ...obstacle } = known.operations(
    instance,
    vertex,
    (...operation) => vertex !== undefined && runsAtDeploy(vertex, ...operation),
  );
  const { hosts: callers, leaving = [] } = callersAt(known, instance) ?? {};
  const artifacts = known.artifacts(instance);
  const declared = withRunAs(
    vertex,
    valuesForPlugin(withPartialValues(properties), vertex, plugin),
    snapshot.serviceUser,
  );
  const described = { ...of, properties: declared };
  const item: Item = {
    ...known.head(instance, instance.id),
    kind: "instance",
    types: vertex?.types ?? [],
    want: instance.want,
    properties: {
      ...withSocket(withSecrets(known, instance, described), socket),
      ...secretArguments(known, instance),
      ...(isSandboxed(described) &&
        { visible_paths: visiblePaths(known, instance, declared, trusted !== undefined) }),
      ...(vertex && ruledProperties(snapshot.clout, vertex.name)),
      ...(snapshot.confinement && snapshot.serviceUser && isWorkload(of) &&
        { namespace_slice: sliceOf(snapshot.ref.namespace) }),
      ...(snapshot.serviceUser && sourceIn(Object.entries(artifacts)) &&
        { build_user_id: snapshot.serviceUser.id }),
      ...(callers && { callers }),
      ...formerHolders(known, instance),
      ...(trusted && tlsMountProperties(known, instance)),
      ...(snapshot.unwell?.has(instance.id) && { unwell: true }),
      ...networkProperties(known, instance),
      ...jobOf(known, instance),
      ...(instance.imageRevision && imageTraitOf(of) && { image_revision: instance.imageRevision }),
      ...previewOf({ types: of.types, artifacts }, snapshot.unstored),
    },
    attributes: known.attributes(instance, plugin),
    ...ownValues,
    claims: Object.fromEntries(instance.claims.map(({ name, key }) => [name, key])),
    capabilities: known.capabilities(instance),
    artifacts,
    relations: [
      ...known.outgoing(instance).filter(({ target }) => isVisibleTo(instance, target))
        .map((link) => known.relation(link, "source", plugin, true)),
      ...known.incoming(instance).filter(({ edge }) => !targetsAllReplicas(edge))
        .map((link) => known.relation(link, "target", plugin, true)),
    ],
    owned: (snapshot.owned.get(instance.id) ?? []) as ResourceId[],
    ...(operations && { operations }),
    ...(known.isMoved(instance) && { isMoved: true }),
  };
  return [{
    item,
    plugin,
    needs: needsOf(known, instance),
    ...membership(known, instance),
    ...(socket && { socket }),
    ...(trusted && { trusted }),
    remoteUsers: remoteUsersOf(known, instance),
    isAwaitedElsewhere: isAwaitedElsewhere(known, instance) ||
      callers?.some((host) => host !== instance.host),
    ...(leaving.length > 0 && { leaving }),
    seen: known.seen,
    evaluate: (values) => known.evaluate(values, instance),
    ...(trusted && tlsObstacle(known, instance, trusted)),
    ...(instance.want !== "absent" && obstacle),
    ...obstacleOf(instance, properties),
    ...(snapshot.serviceUser && runAsOf(item) && instance.want !== "absent" &&
      outdatedPlugin(plugin.manifest)),
  }];
}

function membership({ snapshot }: ItemValues, instance: Instance): Pick<BuiltItem, "pod"> {
  const { clout } = snapshot;
  const pod = podOf(snapshot, instance);
  if (pod === undefined) return {};
  const sharesCheck = readHealthChecks(clout).has(partsOfInstanceId(pod.id).node) &&
    sharesPodCheck(clout, clout.vertexes.get(instance.vertex)!);
  return { pod: { id: pod.id, sharesCheck } };
}

/** The first version of the built-in plugins ignores the safe defaults of the profile 1.1. */
function outdatedPlugin({ name, realises, version }: Manifest): Obstacle {
  const isForProfile = realises.nodes.some((type) => type.startsWith("org.khutulun:1.0::"));
  if (!isForProfile || version !== "0.1.0") return {};
  return { problem: `the profile org.khutulun:1.1 needs plugin "${name}" 0.2.0 or newer` };
}

/**
 * Returns the parts of the data directory that a sandboxed process may read: its own files, certificates and releases, and the files of the
 * service's instances that its properties refer to.
 */
function visiblePaths(
  { host: { paths: { data } }, snapshot }: ItemValues,
  { id, slot = id, vertex }: Instance,
  properties: JsonObject,
  hasCertificates: boolean,
): string[] {
  const text = JSON.stringify(properties);
  const isMentioned = (path: string): boolean =>
    text.split(JSON.stringify(path).slice(1, -1)).slice(1).some((rest) => !/^[\w-]/.test(rest));
  const paths = snapshot.instances.flatMap((each) => {
    const path = `${data}/${snapshot.nameOf(slotOf(each))}`;
    return slotOf(each) === slot || isMentioned(path) ? [path] : [];
  });
  const certificates = hasCertificates ? [trustedDirectory(data, snapshot.nameOf(slot))] : [];
  const releases = releasesDirectory(data, snapshot.ref);
  const hasSource = sourceIn(snapshot.clout.vertexes.get(vertex)?.artifacts ?? []) !== undefined;
  // A release refers to the folder of its dependencies, whose name only the build knows.
  const built = hasSource || isMentioned(releases) ? [releases] : [];
  return [...new Set([...paths, ...certificates, ...built])];
}

/**
 * Adds the paths of a workload's secrets to its environment, and the path of the `secret_values` file for its plugin.
 */
function withSecrets(
  known: ItemValues,
  instance: Instance,
  item: Pick<Item, "types" | "properties" | "own">,
): JsonObject {
  const { properties } = item;
  const wanted = secretsOf(item);
  const hasValues = secretsOf(item, "secret_values").length > 0;
  if (wanted.length === 0 && !hasValues) return properties;
  const pathOf = (file: string) =>
    secretPath(known.host.paths.runtime, known.snapshot.nameOf(slotOf(instance)), file);
  const literalNames = secretValuesOf(item).literalValues.map(([name]) => name);
  const paths = wanted.map(([variable, name]) => [variable, pathOf(name)]);
  const environment = properties.environment as JsonObject | undefined;
  return {
    ...properties,
    ...(wanted.length > 0 && {
      environment: { ...environment, ...Object.fromEntries(paths) },
    }),
    ...(hasValues && { secret_values_file: pathOf(valuesFile) }),
    ...(literalNames.length > 0 &&
      { literal_values: { file: pathOf(literalValuesFile), names: literalNames } }),
  };
}

function secretArguments(known: ItemValues, instance: Instance): JsonObject {
  const { snapshot, vertex } = known.parts(instance);
  const names = vertex ? argumentSecretsOf(snapshot.clout, vertex) : [];
  if (names.length === 0) return {};
  const directory = secretsDirectory(known.host.paths.runtime, snapshot.nameOf(slotOf(instance)));
  return { secret_arguments: { directory, names } };
}

/** Names the removed and moved programs that may still listen on a port, and that stop before the port's new workload starts. */
function formerHolders({ snapshot }: ItemValues, port: Instance): JsonObject {
  const [claimed] = port.want === "absent" ? [] : portsClaimedBy(port);
  if (claimed === undefined) return {};
  const holders = snapshot.instances.flatMap((each) => {
    if (each.want !== "absent" || each.host !== port.host) return [];
    if (!portsHeldBy(snapshot, each).includes(claimed)) return [];
    // The snapshot has the attributes of a moved program's new instance.
    const local = snapshot.state && observedHere(snapshot.state, each)?.attributes;
    const { fronts = [], unit } = local ?? snapshot.attributes.get(each.id) ?? {};
    return unit === undefined ? [] : { attributes: { fronts, unit }, properties: {} };
  });
  return holders.length > 0 ? { former_holders: holders } : {};
}

function jobOf({ snapshot, host }: ItemValues, instance: Instance): JsonObject {
  const schedule = scheduleOf(snapshot.clout.vertexes.get(instance.vertex));
  if (schedule === undefined || instance.host !== host.id) return {};
  return { job: snapshot.jobs?.get(instance.id) ?? {} };
}

function callersAt(known: ItemValues, instance: Instance): Callers | undefined {
  const { attributes, callers, ...service } = known.snapshot;
  const before = attributes.get(instance.id)?.callers;
  const placed = { ...service, wiring: known.wiring, elsewhere: callers };
  return callersOf(placed, instance, before);
}

/** A source that has moved has two items for one relationship, for the old and the new instance. Keeps the new item. */
function deduplicate(items: BuiltItem[]): BuiltItem[] {
  const kept = new Map<string, BuiltItem>();
  for (const each of items) {
    const known = kept.get(each.item.id);
    if (known === undefined || known.item.want === "absent") kept.set(each.item.id, each);
  }
  return kept.size === items.length ? items : [...kept.values()];
}

/** Returns an instance's mesh socket. A program inside a container has one only if the container also has one. */
function socketOf(known: ItemValues, instance: Instance): MeshSocket | undefined {
  if (!wantsMeshSocket(known, instance)) return undefined;
  const { runtime } = known.host.paths;
  const { nameOf } = known.snapshot;
  if (isContainer(known, instance)) return socketInContainer(runtime, nameOf(slotOf(instance)));
  const around = known.outgoing(instance).find(({ edge }) => isInside(edge))?.target;
  if (around === undefined) return socketOnHost(runtime, nameOf(slotOf(instance)));
  return isContainer(known, around) && wantsMeshSocket(known, around)
    ? socketInContainer(runtime, nameOf(slotOf(around)), instance.id)
    : undefined;
}

function wantsMeshSocket(known: ItemValues, instance: Instance): boolean {
  const { vertex, plugin } = known.parts(instance);
  if (vertex === undefined || plugin === undefined) return false;
  const properties = valuesForPlugin(known.properties(instance).json, vertex, plugin);
  return hasMeshSocket({ types: vertex.types, ...templateValueNames(vertex, plugin), properties });
}

function isContainer(known: ItemValues, instance: Instance): boolean {
  return hasTrait({ types: known.parts(instance).vertex?.types ?? [] }, "mountsFiles");
}
