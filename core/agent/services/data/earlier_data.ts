import {
  compareStrings,
  formatBytes,
  formatServiceRef,
  mapConcurrently,
  type Problem,
  problem,
  type ServiceRef,
} from "../../../base/mod.ts";
import { type HostDataSpec, skipDamaged, type Store } from "../../../store/mod.ts";

/** A directory that a host has set aside. */
export type Copy = HostDataSpec["aside"][number] & { readonly host: string };

/** How many directories are named. */
const namedMax = 5;

/** How many hosts' documents are read at the same time. */
const readsMax = 16;

/** Returns what hosts have set aside of services that are called so, oldest first. */
export async function copiesOf(
  store: Pick<Store, "data" | "hosts">,
  { namespace, service }: Partial<ServiceRef>,
): Promise<Copy[]> {
  const hosts = await store.hosts();
  const found = await mapConcurrently(hosts, readsMax, async (host) => {
    // One that cannot be read hides no other.
    const data = await store.data(host).read().catch(skipDamaged);
    return (data?.aside ?? []).map((each): Copy => ({ ...each, host }));
  });
  const copies = found.flat().filter((each) =>
    (namespace === undefined || each.namespace === namespace) &&
    (service === undefined || each.service === service)
  );
  return copies.sort((a, b) => compareStrings(a.at, b.at));
}

/** Tells whoever deploys a new service that one of the same name has left data, which it does not use by itself. */
export async function earlierData(
  ref: ServiceRef,
  store: Pick<Store, "data" | "hosts">,
): Promise<Problem[]> {
  const copies = (await copiesOf(store, ref)).filter(({ purging }) => !purging);
  if (copies.length === 0) return [];
  const service = formatServiceRef(ref);
  const named = copies.slice(-namedMax).map(({ item, host, sizeBytes }) =>
    `${item} on host "${host}"${sizeBytes === undefined ? "" : ` (${formatBytes(sizeBytes)})`}`
  );
  const more = copies.length > named.length ? ` and ${copies.length - named.length} more` : "";
  return [problem("AGENT_DATA_ASIDE", {
    severity: "warning",
    what: `Service "${service}" starts without the data of an earlier service of this name`,
    why: `That is set aside: ${named.join(", ")}${more}`,
    fix: `To use that data, once the service runs: khutulun data restore ${service}`,
  })];
}
