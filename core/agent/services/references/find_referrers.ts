/**
 * Lookups in the reference index: which services may refer to a service, a secret or a host path?
 *
 * A result can include services that no longer refer to the key, so the caller must check each graph. If an agent may have written a
 * graph without indexing it, the result is the list of all services.
 */
import {
  compareStrings,
  formatServiceRef,
  hasCapability,
  mapConcurrently,
  type ServiceRef,
} from "../../../base/mod.ts";
import { changeDocument, type SecretRef, skipDamaged, type Store } from "../../../store/mod.ts";

const readsMax = 16;

type IndexStore = Pick<Store, "host" | "hosts" | "references" | "services">;

export function serviceKey({ namespace, service }: ServiceRef): string {
  return `service:${namespace}:${service}`;
}

export function secretKey({ namespace, name }: SecretRef): string {
  return `secret:${namespace}:${name}`;
}

/** Returns the keys under which a service that writes to a host path is indexed. */
export function pathKeys(path: string): string[] {
  return [`path:${path}`, ...ancestorsOf(path).map((each) => `below:${each}`)];
}

/** Returns the keys that find the services whose path equals, contains or lies below a host path. */
export function overlappingPathKeys(path: string): string[] {
  return [`below:${path}`, ...[path, ...ancestorsOf(path)].map((each) => `path:${each}`)];
}

function ancestorsOf(path: string): string[] {
  return [...path.matchAll(/(?<=.)\//gs)].map(({ index }) => path.slice(0, index));
}

/** Returns the services that may refer to one of the keys, sorted by name. By default, all namespaces are searched. */
export async function possibleReferrers(
  store: IndexStore,
  keys: readonly string[],
  namespaces?: readonly string[],
): Promise<ServiceRef[]> {
  // The hosts are read first, because an upgraded agent invalidates the index before it publishes the capability.
  const status = await areAllHostsIndexing(store)
    ? (await store.references.status().newest().catch(skipDamaged))?.spec
    : undefined;
  const found = status?.isComplete
    ? await mapConcurrently(keys, readsMax, (key) => store.references.referrers(key))
    : await mapConcurrently(namespaces ?? [undefined], readsMax, (each) => store.services(each));
  const refs = [...found.flat(), ...status?.unreadable ?? []]
    .filter(({ namespace }) => namespaces?.includes(namespace) ?? true);
  return [...new Map(refs.map((ref) => [formatServiceRef(ref), ref])).values()].sort((a, b) =>
    compareStrings(a.namespace, b.namespace) || compareStrings(a.service, b.service)
  );
}

/** Lost hosts count too, because a lost host can return and deploy. */
export async function areAllHostsIndexing(store: IndexStore): Promise<boolean> {
  const results = await mapConcurrently(
    await store.hosts(),
    readsMax,
    (host) => isIndexing(store, host),
  );
  return results.every((each) => each);
}

/** Whether a host's agent indexes the graphs that it writes. A host without a document has not started an agent yet. */
async function isIndexing(store: IndexStore, host: string): Promise<boolean> {
  const result = await store.host(host).read()
    .then((spec) => spec === undefined || hasCapability(spec, "reference-index"))
    .catch(skipDamaged);
  return result === true;
}

/** Makes lookups ignore the index until it is rebuilt. The write also makes a concurrent rebuild fail. */
export async function invalidateIndex(store: IndexStore): Promise<void> {
  await changeDocument(store.references.status(), () => ({ isComplete: false })).catch(skipDamaged);
}

/** Call this before replacing or removing a host's document, which is the only evidence that an older agent has run. */
export async function invalidateIndexIfOlder(store: IndexStore, host: string): Promise<void> {
  if (!await isIndexing(store, host)) await invalidateIndex(store);
}
