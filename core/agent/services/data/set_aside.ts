import {
  compareStrings,
  formatBytes,
  formatServiceRef,
  mapConcurrently,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import {
  type HostDataSpec,
  type KeptDirectorySpec,
  skipDamaged,
  type Store,
} from "../../../store/mod.ts";

/** A data directory that a host has set aside. */
export type SetAsideDirectory = HostDataSpec["aside"][number] & { readonly host: string };

type DataStore = Pick<Store, "data" | "hosts">;

const namedMax = 5;

const readsMax = 16;

/** Returns the set-aside directories of the matching services on all hosts, oldest first. */
export async function listSetAside(
  store: DataStore,
  { namespace, service }: Partial<ServiceRef>,
): Promise<SetAsideDirectory[]> {
  const hosts = await store.hosts();
  const found = await mapConcurrently(hosts, readsMax, async (host) => {
    // One host's damaged document must not hide the directories of other hosts.
    const data = await store.data(host).read().catch(skipDamaged);
    return (data?.aside ?? []).map((each): SetAsideDirectory => ({ ...each, host }));
  });
  const directories = found.flat().filter((each) =>
    (namespace === undefined || each.namespace === namespace) &&
    (service === undefined || each.service === service)
  );
  return directories.sort((a, b) => compareStrings(a.at, b.at));
}

/**
 * Warns if an earlier service of the same name has left set-aside data, which a new service does not use automatically.
 * The set-aside copies of a kept directory are older than that directory.
 */
export async function earlierDataWarnings(
  ref: ServiceRef,
  store: DataStore,
  kept: readonly KeptDirectorySpec[],
): Promise<Problem[]> {
  const directories = (await listSetAside(store, ref)).filter(({ item, purging }) =>
    !purging && !kept.some(({ directory }) => directory.id === item)
  );
  if (directories.length === 0) return [];
  const service = formatServiceRef(ref);
  const named = directories.slice(-namedMax).map(({ item, host, sizeBytes }) =>
    `${item} on host "${host}"${sizeBytes === undefined ? "" : ` (${formatBytes(sizeBytes)})`}`
  );
  const more = directories.length > named.length
    ? ` and ${directories.length - named.length} more`
    : "";
  return [problem("AGENT_DATA_ASIDE", {
    severity: "warning",
    what: `Service "${service}" starts without the data of an earlier service of this name`,
    why: `The earlier data is set aside: ${named.join(", ")}${more}`,
    fix: message("To use that data, once the service runs: ", suggest(`data restore ${service}`)),
  })];
}
