import { coversNamespace, didYouMean, fail, formatServiceRef } from "../../../../base/mod.ts";
import type { HostSpec } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { HostView } from "./views.ts";

/** Returns all hosts with their desired state, claims and load. With `namespaces`, only their claims and instances count. */
export async function listHosts(
  { loads, membership, store, summaries }: EngineContext,
  namespaces?: readonly string[],
): Promise<HostView[]> {
  const isVisible = ({ namespace }: { readonly namespace: string }): boolean =>
    coversNamespace({ namespaces }, namespace);
  const shares = (await summaries.all()).filter(({ view }) => isVisible(view.ref)).flatMap((
    { hosts },
  ) => hosts);
  const views: HostView[] = [];
  const ids = await store.hosts();
  const hostLoads = await loads.of(ids);
  for (const id of ids) {
    const spec = await store.host(id).read();
    if (spec === undefined) continue;
    const claims = (await store.claims(id).list()).filter(({ holder }) => isVisible(holder));
    const wanted = (await store.wanted(id).listed())?.spec;
    const load = hostLoads.get(id);
    views.push({
      ...withoutCapabilities(spec),
      liveness: membership.liveness(id),
      ...(membership.isRestarting(id) && { restarting: true }),
      instances: shares.filter(({ host }) => host === id)
        .reduce((sum, { wanted }) => sum + wanted, 0),
      claims: claims.map(({ kind, key, holder }) => ({
        claim: `${kind}/${key}`,
        holder: `${formatServiceRef(holder)}/${holder.instance}`,
      })),
      labels: wanted?.labels ?? {},
      cordoned: wanted?.cordoned ?? false,
      drained: wanted?.drained ?? false,
      ...(wanted?.lost && { lost: true }),
      ...(load && { load }),
    });
  }
  return views;
}

/** Removes the capability flags, which only other agents need. */
function withoutCapabilities(host: HostSpec) {
  const {
    brings: _b,
    contracts: _c,
    runs: _r,
    ejects: _e,
    mirrors: _m,
    surges: _s,
    folders: _f,
    confines: _n,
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
    fix: didYouMean(wanted, hosts.map(({ id }) => id)) ?? "See: khutulun host list",
  });
}
