import { mapConcurrently, sameJson, type ServiceRef } from "../../../base/mod.ts";
import {
  type HeldClaim,
  type HostInventory,
  type Machine,
  type Resources,
  sumUsage,
} from "../../../plan/mod.ts";
import type { HostSpec } from "../../../store/mod.ts";
import { knowsContract } from "../../services/packages/built_in.ts";
import type { PinnedPlugin } from "../../services/packages/realisers.ts";
import type { EngineContext } from "../engine_context.ts";
import { findMissing } from "./missing_commands.ts";

export interface InventoryOptions {
  /** Which of these commands this host lacks is told. */
  readonly commands?: readonly string[];
  /** Those of them that the host's service manager is to start. */
  readonly unitCommands?: ReadonlySet<string>;
  /** What instances of all services but this one ask for is told. It takes a look at every service. */
  readonly requests?: { readonly except: ServiceRef };
  /** A plugin of these that a host's agent is too old for is told. */
  readonly plugins?: readonly PinnedPlugin[];
  /** What foreign programs listen on is told. It may take a look at every process of this host. */
  readonly listeners?: boolean;
}

/** How many hosts are read at the same time. */
const hostsAtOnceMax = 16;

/**
 * Returns what is known of every host: its claims, which of `commands` it lacks, and what else is asked for.
 *
 * Only this host can look at itself; others have written what they saw.
 */
export async function takeInventory(
  context: EngineContext,
  { commands = [], unitCommands, requests, plugins = [], listeners = false }: InventoryOptions = {},
): Promise<HostInventory[]> {
  const [ids, used, missing] = await Promise.all([
    context.store.hosts(),
    requests ? requestsOfOthers(context, requests) : new Map<string, Resources>(),
    findMissing(context.processes, commands, unitCommands),
  ]);
  const hosts = await mapConcurrently(ids, hostsAtOnceMax, async (id) => {
    const known = await readHost(context, id, { plugins, hasListeners: listeners });
    if (known === undefined) return [];
    return [{
      ...known,
      ...(used.has(id) && { used: used.get(id) }),
      ...(id === context.host && missing),
    }];
  });
  return hosts.flat();
}

/** Returns what is known of one host; nothing where its document is gone. */
async function readHost(
  context: EngineContext,
  id: string,
  { plugins, hasListeners }: {
    readonly plugins: readonly PinnedPlugin[];
    readonly hasListeners: boolean;
  },
): Promise<HostInventory | undefined> {
  const { cluster, membership, store } = context;
  const isHere = id === context.host;
  const [spec, wanted, claims, written] = await Promise.all([
    store.host(id).read(),
    store.wanted(id).listed(),
    store.claims(id).list(),
    isHere || !hasListeners ? undefined : store.listeners(id).read(),
  ]);
  if (spec === undefined) return undefined;
  const held: HeldClaim[] = claims.map(({ kind, key, holder }) => ({
    kind,
    key,
    namespace: holder.namespace,
    service: holder.service,
    instance: holder.instance,
  }));
  // What listens on a claimed port is taken for the claim's holder: its plugin tells who it really is.
  const claimed = new Set(claims.map(({ kind, key }) => `${kind}/${key}`));
  const listeners = isHere && hasListeners
    ? await context.listeners.find(claimed)
    : (written?.listeners ?? []).filter(({ key }) => !claimed.has(key));
  const unknown = plugins.find(({ manifest }) => !knowsContract(spec, manifest.contract));
  const isLost = wanted?.spec.lost === true && !isHere;
  return {
    id,
    cluster: cluster.id,
    name: spec.name,
    labels: wanted?.spec.labels ?? {},
    isCordoned: wanted?.spec.cordoned ?? false,
    isDraining: wanted?.spec.drained ?? false,
    liveness: isLost ? "dead" : membership.liveness(id),
    ...(!isLost && membership.isRestarting(id) && { isRestarting: true }),
    // One that was given up and is back removes what it has like any other.
    ...(isLost && membership.liveness(id) !== "alive" && { isLost }),
    ...(unknown && { unknownPlugin: unknown.manifest.name }),
    machine: machineOf(spec),
    capacity: capacityOf(spec),
    claims: held,
    listeners,
  };
}

function machineOf({ facts }: Pick<HostSpec, "facts">): Machine {
  const { architecture, distribution, distributionVersion: version } = facts;
  return {
    ...(typeof architecture === "string" && { architecture }),
    ...(typeof distribution === "string" && {
      distributions: distribution.split(" ").filter((each) => each !== ""),
    }),
    ...(typeof version === "string" && { version }),
  };
}

function capacityOf({ facts }: Pick<HostSpec, "facts">): Resources {
  const { cpus, memoryBytes } = facts;
  return {
    ...(typeof cpus === "number" && { cpus }),
    ...(typeof memoryBytes === "number" && { memoryBytes }),
  };
}

/** Adds up, by host, what the instances of other services ask for: those that are to go too, while they are there. */
async function requestsOfOthers(
  { summaries }: EngineContext,
  { except }: { readonly except: ServiceRef },
): Promise<Map<string, Resources>> {
  const others = (await summaries.all()).filter(({ view }) => !sameJson(view.ref, except));
  return sumUsage(others.map(({ hosts }) => hosts));
}
