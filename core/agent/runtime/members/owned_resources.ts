import { formatServiceRef, mapConcurrently } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { LocalStore } from "../../../store/mod.ts";
import { askHosts } from "./ask_hosts.ts";
import type { MembersContext } from "./members_context.ts";
import type { OwnedThere, OwnedWanted } from "./peers.ts";

/** The total timeout for all hosts. A host that answers later is omitted. */
const responseTimeoutMs = 2_000;
/** Limits concurrent ledger reads, because thousands may be uncached after a start. */
const readsMax = 16;

interface OwningContext extends MembersContext {
  readonly own: Pick<LocalStore, "ledger">;
  readonly clock: Pick<Clock, "sleep">;
}

/** Returns the resources that an instance owns on a host, such as units and files. */
type OwnedBy = (host: string, service: string, instance: string) => readonly string[];

/** Returns the resources that instances own on this host, from the ledger. */
export async function ownedHere(
  { own: { ledger } }: Pick<OwningContext, "own">,
  { namespace, service }: OwnedWanted,
): Promise<OwnedThere[]> {
  const refs = (await ledger.services()).filter((ref) =>
    ref.namespace === (namespace ?? ref.namespace) && ref.service === (service ?? ref.service)
  );
  const found = await mapConcurrently(
    refs,
    readsMax,
    async (ref) =>
      [...await ledger.of(ref)].map(([instance, owned]) => ({ ref, instance, owned: [...owned] })),
  );
  return found.flat();
}

/** Queries hosts for their instances' resources. Omits hosts that are down, unresponsive or too old. */
export async function askOwned(
  context: OwningContext,
  hosts: Iterable<string>,
  wanted: OwnedWanted,
): Promise<OwnedBy> {
  const known = new Map<string, readonly string[]>();
  const answers = await askHosts<readonly OwnedThere[]>(context, hosts, {
    timeoutMs: responseTimeoutMs,
    local: () => ownedHere(context, wanted),
    remote: (peer) => peer.owned(wanted),
  });
  for (const [host, { value = [] }] of answers) {
    for (const { ref, instance, owned } of value) {
      known.set(`${host} ${formatServiceRef(ref)}/${instance}`, owned);
    }
  }
  return (host, service, instance) => known.get(`${host} ${service}/${instance}`) ?? [];
}
