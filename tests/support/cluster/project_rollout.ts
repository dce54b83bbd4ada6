/** A simulated cluster with a compose project on an elastic network. Counts the reads of the project's statuses. */
import assert from "node:assert/strict";
import type { ClusterParts } from "../../../core/sim/cluster/mod.ts";
import { refOf } from "./cluster_service.ts";
import { projectRequest } from "./release_services.ts";
import { RolloutCluster } from "./rollout_cluster.ts";

const ref = refOf("project");

/** Covers the passes that follow the end of a change. */
const afterMs = 6_000;

/** Means per host, without the host that follows the change for the CLI. */
export interface StatusTraffic {
  /** The reads of other hosts' statuses by a host that has an instance. */
  readonly memberReads: number;
  /** The same for a host without an instance. */
  readonly outsiderReads: number;
  /** The status notifications that a host with an instance has sent. */
  readonly notifications: number;
  readonly durationMs: number;
}

/** A network spans only hosts that run in system mode and report their routes. */
export function startForProject(
  hosts: number,
  parts: Partial<ClusterParts> = {},
): Promise<RolloutCluster> {
  const options = { systemd: "system", facts: { routes: "10.0.0.0/24" } } as const;
  return RolloutCluster.start(hosts, { ...parts, options });
}

/** Deploys a version, or deletes the project if there is no version, and follows the change like the CLI. */
export async function rollOutProject(
  rollout: RolloutCluster,
  version: string | undefined,
  replicas: number,
): Promise<StatusTraffic> {
  const { clock, hosts } = rollout.cluster;
  const reads = new Map(hosts.map(({ name }) => [name, 0]));
  rollout.onOperation = (operation, path, host) => {
    const writer = /\/project\/observed\/(\w+)/.exec(path)?.[1];
    // Each read begins with a stat.
    if (operation === "stat" && writer && writer !== host) reads.set(host, reads.get(host)! + 1);
  };
  let notifications = 0;
  const stop = hosts.at(-1)!.agentProcess!.agent!.membership.onHint(({ observer }) =>
    notifications += Number(observer !== undefined)
  );
  const busyHosts = () => new Set(hosts.filter(({ machine }) => machine.running().length > 0));
  const busyBefore = busyHosts();
  const startMs = clock.monotonicMs();
  const { services } = rollout.handlers;
  const { generation } = version === undefined
    ? await clock.run(services.delete(ref, {}))
    : await clock.run(services.deploy(projectRequest(ref, version, replicas)));
  const { signal } = new AbortController();
  const progress = await clock.run(Array.fromAsync(services.follow(ref, generation, signal)));
  assert.equal(progress.at(-1)!.kind, "settled");
  const durationMs = clock.monotonicMs() - startMs;
  await clock.advance(afterMs);
  stop();
  assert.deepEqual(rollout.versions().filter(Boolean), Array(version ? replicas : 0).fill(version));
  const busy = busyHosts().union(busyBefore);
  const { members = [], outsiders = [] } = Object.groupBy(
    hosts.slice(0, -1),
    (host) => busy.has(host) ? "members" : "outsiders",
  );
  const meanReads = (some: typeof hosts): number =>
    some.reduce((sum, { name }) => sum + reads.get(name)!, 0) / (some.length || 1);
  return {
    memberReads: meanReads(members),
    outsiderReads: meanReads(outsiders),
    notifications: notifications / members.length,
    durationMs,
  };
}
