/**
 * Builds a SourceFolder for every platform to which its nodes may fail over. Hosts build only for their own instances, so a cluster
 * with several platforms gets an extra `once` job, which has the folder and does nothing else, on one host of each platform.
 */
import { hasCapability, mapConcurrently, stableJson } from "../../../base/mod.ts";
import {
  type Clout,
  CloutIndex,
  type Edge,
  type Policy,
  type Value,
  valueMapToJson,
  type Vertex,
} from "../../../clout/mod.ts";
import {
  type Instance,
  optionalReplicasKey,
  packageRequirements,
  readPolicies,
  whyNotPackage,
  whyNotSelected,
} from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import type { HostSpec } from "../../../store/mod.ts";
import { platformOf, sourceIn } from "../../services/images/source_folders.ts";
import type { EngineContext } from "../engine_context.ts";

type Context = Pick<EngineContext, "deployHooks" | "membership" | "store">;
type Candidate = HostSpec & { readonly labels: Readonly<Record<string, string>> };

const processType = "org.khutulun:1.1::Process";
const hostConcurrency = 16;

/** @param deployed The graph that the result replaces. Its jobs keep their hosts, which have the packages and the download cache. */
export async function withPlatformBuilds(
  context: Context,
  namespace: string,
  clout: Clout,
  deployed: Clout | undefined,
): Promise<Clout> {
  const sharing = Map.groupBy([...clout.vertexes.values()], sourceKeyOf);
  sharing.delete(undefined);
  if (sharing.size === 0) return clout;
  const hosts = await openHosts(context, namespace);
  const vertexes = new Map(clout.vertexes);
  const policies = [...clout.service.policies];
  for (const nodes of sharing.values()) {
    const packages = commonPackages(clout, nodes);
    const eligible = eligibleHosts(clout, nodes, packages, hosts);
    const platforms = Map.groupBy(eligible, ({ facts }) => platformOf(facts));
    if (platforms.size < 2) continue;
    let name = `${nodes[0].name}-build`;
    while (vertexes.values().some((each) => each.name === name)) name += "-job";
    const before = deployed?.service.policies.find(({ targets }) => targets[0] === name)
      ?.properties.get("hosts");
    const chosen = [...platforms.values()].map((same) =>
      (same.find(({ id }) => Array.isArray(before) && before.includes(id)) ?? same[0]).id
    );
    vertexes.set(name, buildJob(name, nodes[0], packages));
    policies.push(placementOn(name, chosen.sort()));
  }
  if (vertexes.size === clout.vertexes.size) return clout;
  return { service: { ...clout.service, policies }, vertexes };
}

/** Whether an instance belongs to an extra job. If the graph has dropped the job, only its name identifies the job. */
export function isPlatformBuild(clout: Clout | undefined, { plugin, vertex }: Instance): boolean {
  return clout?.vertexes.get(vertex)?.metadata.has(optionalReplicasKey) ??
    (plugin === "process" && /-build(-job)*$/.test(vertex));
}

function sourceKeyOf({ artifacts }: Vertex): string | undefined {
  const [, source] = sourceIn(artifacts) ?? [];
  return source && stableJson([source.file, valueMapToJson(source.properties)]);
}

/** Returns the hosts that accept new instances with a SourceFolder. */
async function openHosts(
  { deployHooks, membership, store }: Context,
  namespace: string,
): Promise<Candidate[]> {
  const isConfined = await deployHooks.first("hasConfinement", namespace);
  const alive = (await store.hosts()).filter((id) => membership.liveness(id) === "alive").sort();
  const found = await mapConcurrently(alive, hostConcurrency, async (id) => {
    const [spec, wanted] = await Promise.all([store.host(id).read(), store.wanted(id).listed()]);
    const { cordoned, drained, labels = {}, lost } = wanted?.spec ?? {};
    const isOpen = spec && hasCapability(spec, "source-folders") && !cordoned && !drained &&
      !lost && (!isConfined || spec.confines);
    return isOpen ? [{ ...spec, labels }] : [];
  });
  return found.flat();
}

/** Any of the nodes may run the build, so the build can need only the packages that all of them require. */
function commonPackages({ vertexes }: Clout, nodes: readonly Vertex[]): Edge[] {
  return nodes[0].edges.filter(({ target }) =>
    hasTrait(vertexes.get(target) ?? { types: [] }, "preparesHost") &&
    nodes.every(({ edges }) => edges.some((edge) => edge.target === target))
  );
}

function eligibleHosts(
  clout: Clout,
  nodes: readonly Vertex[],
  packages: readonly Edge[],
  hosts: readonly Candidate[],
): Candidate[] {
  const { placement } = readPolicies(new CloutIndex(clout));
  const isSelected = (host: Candidate, { name }: Vertex): boolean =>
    placement.every((each) => !each.templates.includes(name) || !whyNotSelected(host, each));
  const hasPackage = ({ facts }: Candidate, { target }: Edge): boolean => {
    const wanted = packageRequirements(clout.vertexes.get(target)!);
    const distributions = String(facts.distribution).split(" ");
    return wanted !== undefined && !whyNotPackage({ distributions }, wanted);
  };
  return hosts.filter((host) =>
    nodes.some((node) => isSelected(host, node)) && packages.every((edge) => hasPackage(host, edge))
  );
}

function buildJob(name: string, node: Vertex, packages: readonly Edge[]): Vertex {
  const properties = new Map<string, Value>([["command", ["true"]], ["schedule", "once"]]);
  return {
    id: name,
    name,
    index: 0,
    count: 1,
    types: node.types.slice(node.types.indexOf(processType)),
    metadata: new Map([[optionalReplicasKey, true]]),
    properties,
    attributes: properties,
    capabilities: new Map(),
    artifacts: new Map([sourceIn(node.artifacts)!]),
    interfaces: new Map(),
    // The relationships' scripts belong to the template's own nodes.
    edges: packages.map((edge, index) => ({ ...edge, index, interfaces: new Map() })),
    ...(node.source && { source: node.source }),
  };
}

function placementOn(node: string, hosts: readonly string[]): Policy {
  return {
    name: `${node}-hosts`,
    types: ["org.khutulun:1.0::Placement"],
    properties: new Map<string, Value>([["hosts", [...hosts]], ["each_host", true]]),
    targets: [node],
  };
}
