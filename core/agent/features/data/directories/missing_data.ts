import { formatServiceRef, type Problem, problem, type ServiceRef } from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";

export function missingData(ref: ServiceRef, id: string, host: string, why: string): Problem {
  return problem("AGENT_DATA_MISSING", {
    what: `The data of ${id} is missing`,
    where: { host, subject: id },
    why,
    fix: "Mount its disk, or put its files back. The agent then starts the service\n" +
      `To start with an empty directory: khutulun data restore ${
        formatServiceRef(ref)
      } ${id} --empty --confirm`,
  });
}

/** Returns the hosts whose status reports that the data or the disk of a directory is missing. */
export async function hostsReportingMissing(
  store: Pick<Store, "observed" | "observers">,
  ref: ServiceRef,
  directory: string,
): Promise<string[]> {
  const hosts = await store.observers(ref);
  const statuses = await Promise.all(hosts.map((host) => store.observed(ref, host).read()));
  return hosts.filter((_, index) => {
    const { holds = [], items = [] } = statuses[index] ?? {};
    return holds.some((each) => each.directory.id === directory && each.unmounted !== undefined) ||
      items.some(({ id, code }) => id === directory && code === "AGENT_DATA_MISSING");
  });
}
