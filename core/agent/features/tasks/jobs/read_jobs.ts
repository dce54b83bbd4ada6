import type { ServiceRef } from "../../../../base/mod.ts";
import { type JobRunSpec, type JobSpec, skipDamaged, type Store } from "../../../../store/mod.ts";

/** Reads the job records of a service, by host. */
export async function readJobs(
  store: Store,
  ref: ServiceRef,
): Promise<ReadonlyMap<string, Readonly<Record<string, JobSpec>>>> {
  const hosts = await store.jobHosts(ref);
  const specs = await Promise.all(
    hosts.map((host) => store.jobs(ref, host).read().catch(skipDamaged)),
  );
  return new Map(hosts.map((host, at) => [host, specs[at]?.jobs ?? {}]));
}

/** Returns a job's runs on the selected hosts, ordered by run number. */
export function runsOf(
  jobs: ReadonlyMap<string, Readonly<Record<string, JobSpec>>>,
  id: string,
  isMeant: (host: string) => boolean = () => true,
): (JobRunSpec & { readonly host: string })[] {
  return [...jobs].filter(([host]) => isMeant(host))
    .flatMap(([host, specs]) => (specs[id]?.runs ?? []).map((run) => ({ ...run, host })))
    .sort((a, b) => a.number - b.number);
}
