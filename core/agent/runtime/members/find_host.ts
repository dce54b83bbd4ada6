import { didYouMean, fail, mapConcurrently, message, suggest } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";

/** How many hosts are read at the same time. */
const hostsAtOnceMax = 16;

/** Resolves a host name or id to the id. */
export async function findHost(
  store: Pick<Store, "host" | "hosts">,
  wanted: string,
): Promise<string> {
  const ids = await store.hosts();
  if (ids.includes(wanted)) return wanted;
  const specs = await mapConcurrently(ids, hostsAtOnceMax, (id) => store.host(id).read());
  const names = specs.map((spec) => spec?.name ?? "");
  const at = names.indexOf(wanted);
  if (at >= 0) return ids[at];
  fail("AGENT_NO_SUCH_HOST", {
    what: `There is no host "${wanted}"`,
    fix: didYouMean(wanted, names) ?? message("See: ", suggest("host list")),
  });
}
