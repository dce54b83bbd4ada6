import {
  coversNamespace,
  didYouMean,
  fail,
  formatServiceRef,
  mapConcurrently,
  message,
  suggest,
} from "../../../../base/mod.ts";
import { replicaOfSlot } from "../../../../plan/mod.ts";
import type { HostSpec } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { HostView } from "./views.ts";

const readsMax = 128;

/** Returns all hosts with their desired state, claims and load. With `namespaces`, only their claims and instances count. */
export async function listHosts(
  { loads, membership, store, summaries }: EngineContext,
  namespaces?: readonly string[],
): Promise<HostView[]> {
  const isVisible = ({ namespace }: { readonly namespace: string }): boolean =>
    coversNamespace({ namespaces }, namespace);
  const ids = await store.hosts();
  const [services, hostLoads] = await Promise.all([summaries.all(), loads.of(ids)]);
  const shares = Map.groupBy(
    services.filter(({ view }) => isVisible(view.ref)).flatMap(({ hosts, view: { ref } }) =>
      hosts.map((each) => ({ ...each, ref }))
    ),
    ({ host }) => host,
  );
  const views = await mapConcurrently(ids, readsMax, async (id): Promise<HostView[]> => {
    const [spec, allClaims, desired] = await Promise.all([
      store.host(id).read(),
      store.claims(id).list(),
      store.wanted(id).listed(),
    ]);
    if (spec === undefined) return [];
    const claims = allClaims.filter(({ holder }) => isVisible(holder));
    const wanted = desired?.spec;
    const reservations = (shares.get(id) ?? []).filter(({ requests }) =>
      requests.cpus + requests.memoryBytes > 0
    )
      .map(({ ref, requests }) => ({ holder: formatServiceRef(ref), ...requests }));
    const load = hostLoads.get(id);
    return [{
      ...withoutCapabilities(spec),
      liveness: membership.liveness(id),
      ...(membership.isRestarting(id) && { restarting: true }),
      instances: (shares.get(id) ?? [])
        .reduce((sum, { wanted }) => sum + wanted, 0),
      claims: claims.map(({ kind, key, holder }) => ({
        claim: `${kind}/${key}`,
        holder: `${formatServiceRef(holder)}/${replicaOfSlot(holder.instance)}`,
      })),
      ...(reservations.length > 0 && { reservations }),
      labels: wanted?.labels ?? {},
      cordoned: wanted?.cordoned ?? false,
      drained: wanted?.drained ?? false,
      ...(wanted?.lost && { lost: true }),
      ...(load && { load }),
    }];
  });
  return views.flat();
}

/** Removes the fields that only other agents need. */
function withoutCapabilities(host: HostSpec) {
  const {
    capabilities: _a,
    brings: _b,
    contracts: _c,
    runs: _r,
    ejects: _e,
    mirrors: _m,
    surges: _s,
    folders: _f,
    confines: _n,
    duplicates: _d,
    ...spec
  } = host;
  return spec;
}

export function findHost<Host extends { readonly id: string; readonly name: string }>(
  wanted: string,
  hosts: readonly Host[],
): Host {
  const found = hosts.find(({ id }) => id === wanted) ?? hosts.find(({ name }) => name === wanted);
  if (found) return found;
  fail("AGENT_NO_SUCH_HOST", {
    what: `There is no host "${wanted}"`,
    fix: didYouMean(wanted, hosts.map(({ id }) => id)) ?? message("See: ", suggest("host list")),
  });
}
