import {
  hasCapability,
  mapConcurrently,
  missingCapabilitiesOf,
  sameJson,
  type ServiceRef,
  supportsContract,
} from "../../../base/mod.ts";
import {
  type HeldClaim,
  type HostInventory,
  type Machine,
  type Resources,
  sumUsage,
} from "../../../plan/mod.ts";
import { routeDestinations } from "../../../ports/mod.ts";
import { type Claims, type HostSpec, skipDamaged } from "../../../store/mod.ts";
import type { PinnedPlugin } from "../../services/packages/plugin_resolver.ts";
import type { EngineContext } from "../engine_context.ts";
import { isolatedHosts } from "../../services/overview/isolated_hosts.ts";
import { readShares } from "../../services/data/host_shares.ts";

export type InventoryContext = Pick<
  EngineContext,
  "cluster" | "files" | "host" | "listeners" | "membership" | "settings" | "store" | "summaries"
>;

export interface InventoryOptions {
  /** Report the resource requests of all services but `except`. This reads every service. */
  readonly requests?: { readonly except?: ServiceRef };
  /** Report if a host's agent is too old for one of these plugins. */
  readonly plugins?: readonly PinnedPlugin[];
  /** Report the ports of unmanaged programs. This may scan every local process. */
  readonly listeners?: boolean;
  /** Report the network file systems. */
  readonly shares?: boolean;
}

const hostConcurrency = 16;

type ClaimList = Awaited<ReturnType<Claims["list"]>>;

interface ClaimView {
  readonly held: readonly HeldClaim[];
  /** Keys such as `tcp/80`. */
  readonly claimed: ReadonlySet<string>;
}

/** A cache, so that a deploy does no work for each claim of an unchanged host. */
const claimViews = new WeakMap<ClaimList, ClaimView>();

/**
 * Returns the placement inventory of every host. Only the local host is inspected; other hosts are read from shared
 * storage.
 */
export async function takeInventory(
  context: InventoryContext,
  options: InventoryOptions = {},
): Promise<HostInventory[]> {
  const { requests } = options;
  const [ids, used, recorded] = await Promise.all([
    context.store.hosts(),
    requests ? requestsOfOthers(context, requests) : new Map<string, Resources>(),
    context.store.maintenance.failures().listed().catch(skipDamaged),
  ]);
  const readOnly = new Set(
    Object.values(recorded?.spec.failures ?? {}).filter(({ blocksPlacement }) => blocksPlacement)
      .map(({ host }) => host),
  );
  const isolated = isolatedHosts(context.membership);
  const hosts = await mapConcurrently(ids, hostConcurrency, async (id) => {
    const known = await readHost(context, id, options);
    if (known === undefined) return [];
    return [{
      ...known,
      ...(used.has(id) && { used: used.get(id) }),
      ...(readOnly.has(id) && { isReadOnly: true }),
      ...(isolated.has(id) && { isIsolated: true }),
    }];
  });
  return hosts.flat();
}

/** Returns `undefined` if the host's record was removed. */
async function readHost(
  context: InventoryContext,
  id: string,
  { plugins = [], listeners: hasListeners, shares: hasShares }: InventoryOptions,
): Promise<HostInventory | undefined> {
  const { cluster, membership, settings, store } = context;
  const isLocal = id === context.host;
  const [spec, wanted, claims, written] = await Promise.all([
    store.host(id).read(),
    store.wanted(id).listed(),
    store.claims(id).list(),
    isLocal || !hasListeners && !hasShares ? undefined : store.listeners(id).read(),
  ]);
  if (spec === undefined) return undefined;
  const { held, claimed } = claimViews.getOrInsertComputed(claims, viewClaims);
  // A listener on a claimed port is assumed to be the claim's holder. The holder's plugin verifies this.
  const listeners = isLocal && hasListeners
    ? await context.listeners.find(claimed)
    : (written?.listeners ?? []).filter(({ key }) => !claimed.has(key));
  const unknown = plugins.find(({ manifest }) => !supportsContract(spec, manifest.contract));
  const missingCapabilities = missingCapabilitiesOf(spec);
  const isLost = wanted?.spec.lost === true && !isLocal;
  return {
    id,
    cluster: cluster.id,
    name: spec.name,
    labels: wanted?.spec.labels ?? {},
    isCordoned: wanted?.spec.cordoned ?? false,
    isDraining: wanted?.spec.drained ?? false,
    liveness: isLost ? "dead" : membership.liveness(id),
    ...(!isLost && membership.isRestarting(id) && { isRestarting: true }),
    // A host that was declared lost and has returned removes its instances like any other host.
    ...(isLost && membership.liveness(id) !== "alive" && { isLost }),
    ...(unknown && { unknownPlugin: unknown.manifest.name }),
    ...(missingCapabilities.length > 0 && { missingCapabilities }),
    ...(!hasCapability(spec, "folders") && { lacksFolders: true }),
    ...(!hasCapability(spec, "source-folders") && { lacksSourceFolders: true }),
    ...(!hasCapability(spec, "handovers") && { lacksHandovers: true }),
    machine: machineOf(spec),
    capacity: capacityOf(spec),
    ...networkOf(spec),
    // The host's record follows a new route only after a few seconds.
    ...(isLocal && settings && { routes: routeDestinations(await settings.routes()) }),
    claims: held,
    listeners,
    ...(hasShares && { shares: isLocal ? await readShares(context.files) : written?.shares }),
  };
}

function viewClaims(claims: ClaimList): ClaimView {
  return {
    held: claims.map(({ kind, key, holder: { namespace, service, instance } }) => (
      { kind, key, namespace, service, instance }
    )),
    claimed: new Set(claims.map(({ kind, key }) => `${kind}/${key}`)),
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

/** Only agents that support elastic networks report their routes. */
function networkOf({ facts, systemd }: HostSpec): Pick<HostInventory, "noOverlay" | "routes"> {
  const routes = typeof facts.routes === "string" ? facts.routes.split(",") : undefined;
  if (systemd !== "system") return { noOverlay: "mode", routes };
  return routes ? { routes } : { noOverlay: "version" };
}

function capacityOf({ facts }: Pick<HostSpec, "facts">): Resources {
  const { cpus, memoryBytes } = facts;
  return {
    ...(typeof cpus === "number" && { cpus }),
    ...(typeof memoryBytes === "number" && { memoryBytes }),
  };
}

/** Sums the resource requests of other services by host, including instances that are still being removed. */
async function requestsOfOthers(
  { summaries }: InventoryContext,
  { except }: { readonly except?: ServiceRef },
): Promise<Map<string, Resources>> {
  const others = (await summaries.all()).filter(({ view }) => !sameJson(view.ref, except));
  return sumUsage(others.map(({ hosts }) => hosts));
}
