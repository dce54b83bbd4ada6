import { fail, mapAtOnce } from "../../../../base/mod.ts";
import { type RunStep, tasksOf } from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";

/** How many hosts are read at the same time. */
const hostsAtOnceMax = 16;

/** Refuses a run that would wait for a host whose agent does not know what a run is. */
export async function refuseOlder(
  store: Pick<Store, "host">,
  steps: readonly RunStep[],
  forgotten: readonly string[],
): Promise<void> {
  const hosts = new Set(tasksOf(steps).map(({ host }) => host)).difference(new Set(forgotten));
  for (const host of hosts) {
    const spec = await store.host(host).read();
    if (spec === undefined || spec.runs) continue;
    fail("AGENT_HOST_OLDER", {
      what: `Cannot run anything on host "${spec.name}" yet`,
      where: { host: spec.name },
      why: `Its agent has version ${spec.version}`,
      fix: "Upgrade it: run the new executable there, with: khutulun install",
    });
  }
}

/** Returns how people name hosts. */
export async function hostNames(
  store: Pick<Store, "host" | "hosts">,
): Promise<(host: string) => string> {
  const names = new Map(
    await mapAtOnce(await store.hosts(), hostsAtOnceMax, async (id) => {
      const spec = await store.host(id).read().catch(() => undefined);
      return [id, spec?.name ?? id] as const;
    }),
  );
  return (host) => names.get(host) ?? host;
}
