/** Measures the failover of a service's processes on lab hosts. */
import { sleepersTemplate, until } from "./agent.ts";
import type { LabCluster } from "./lab_hosts.ts";

export const movingService = "moving";

const instances = 6;
const apiPollMs = 100;
const cgroupPollMs = 20;

/** Failover times in milliseconds, measured from a host's power loss. */
export interface Failover {
  /** Until `host list` on another host reported the host as dead. */
  readonly detectedMs: number;
  /** Until all the host's instances ran on other hosts, according to the cgroups of their units. */
  readonly runningMs: number;
  /** Until all the host's instances were ready on other hosts. */
  readonly readyMs: number;
}

export async function deployMoving(cluster: LabCluster): Promise<void> {
  const first = cluster.client("h1");
  await first.register("sleepers", sleepersTemplate(instances));
  await first.settled(
    movingService,
    await first.deploy(movingService, "sleepers", { mark: "/tmp" }),
  );
}

export async function mostLoaded(cluster: LabCluster): Promise<string> {
  const counts = [...await cluster.running(movingService)];
  return counts.reduce((most, each) => each[1] > most[1] ? each : most)[0];
}

export async function loseHost(cluster: LabCluster, victim: string): Promise<Failover> {
  const others = cluster.names.filter((name) => name !== victim);
  const startMs = performance.now();
  const since = async (what: string, condition: () => Promise<boolean>, everyMs: number) => {
    await until(`${victim} is dead and ${what}`, condition, everyMs);
    return performance.now() - startMs;
  };
  await cluster.powerOff(victim);
  const [detectedMs, runningMs, readyMs] = await Promise.all([
    since("another host reports it as dead", async () => {
      const lists = await Promise.all(others.map((name) => cluster.listed(name, "dead")));
      return lists.some((dead) => dead.includes(victim));
    }, apiPollMs),
    since("its instances run on other hosts", async () => {
      const counts = await cluster.running(movingService);
      return others.reduce((sum, name) => sum + counts.get(name)!, 0) >= instances;
    }, cgroupPollMs),
    since("its instances are ready on other hosts", async () => {
      const views = await cluster.client(others[0]).client.call("instances", { query: {} })
        .catch(() => []);
      const ready = views.filter(({ ref, phase, host }) =>
        ref.service === movingService && phase === "ready" && host !== victim
      );
      return ready.length >= instances;
    }, apiPollMs),
  ]);
  return { detectedMs, runningMs, readyMs };
}

export async function bringBack(cluster: LabCluster, victim: string): Promise<void> {
  await cluster.powerOn(victim);
  await cluster.untilAgreed(cluster.names);
  await until(`${victim} has removed its moved instances`, async () => {
    const counts = [...(await cluster.running(movingService)).values()];
    const { phase } = await cluster.client(victim).client.call("cluster", {});
    return phase === "ready" && counts.reduce((sum, each) => sum + each, 0) === instances;
  }, apiPollMs);
}
