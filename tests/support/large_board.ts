import * as fs from "node:fs";
import { BoardDesk } from "../../core/agent/features/status/overview/board_desk.ts";
import { HostLoads } from "../../core/agent/runtime/members/host_loads.ts";
import type { KnownSummary } from "../../core/agent/services/state/kept_summaries.ts";
import { ServiceSummaries } from "../../core/agent/services/state/summaries.ts";
import { systemClock } from "../../core/platform/mod.ts";
import type { Store } from "../../core/store/mod.ts";
import { largeCluster } from "./large_cluster.ts";

type Large = ReturnType<typeof largeCluster>;

/**
 * Opens the overview of a large cluster with a warm cache. `change` modifies one service; `directories` lists the
 * directories to poll.
 */
export async function openLargeOverview(
  store: Store,
  root: string,
  size: Parameters<typeof largeCluster>[0],
): Promise<{
  readonly desk: BoardDesk;
  readonly directories: readonly string[];
  readonly change: () => void;
}> {
  const large = largeCluster(size);
  const directories = makeDirectories(`${root}/namespaces/default/service`, large);
  await writeHosts(store, large);
  const known = await knownSummaries(store, large);
  const change = () => {
    const [[name, first]] = known;
    known.set(name, { ...first, summary: { ...first.summary } });
  };
  return { desk: deskOf(store, large, known), directories, change };
}

/** Creates the directories with old timestamps, because a recently modified directory always counts as changed. */
function makeDirectories(root: string, { summaries }: Large): string[] {
  const old = new Date("2026-01-01T00:00:00Z");
  return summaries.flatMap(({ view: { ref } }) => {
    const directory = `${root}/${ref.service}`;
    fs.mkdirSync(`${directory}/observed`, { recursive: true });
    const both = [directory, `${directory}/observed`];
    for (const each of both) fs.utimesSync(each, old, old);
    return both;
  });
}

async function writeHosts(store: Store, { hosts }: Large): Promise<void> {
  await Promise.all(hosts.map(async ({ name, address, labels = {} }) => {
    await store.host(name).write({
      ...{ id: name, name, address, gossip: `${address}:7946`, api: "", mode: "system" },
      ...{ systemd: "system", version: "1", formats: [1], boot: "b", facts: {} },
    });
    await store.wanted(name).write({ labels, cordoned: false, drained: false }, 0);
  }));
}

async function knownSummaries(
  store: Store,
  { summaries }: Large,
): Promise<Map<string, KnownSummary>> {
  const stamps = await store.stamps(summaries.map(({ view }) => view.ref));
  return new Map(summaries.map((summary, index) => [
    summary.view.ref.service,
    { stamp: stamps[index]!, away: "", summary },
  ]));
}

function deskOf(store: Store, { hosts }: Large, known: Map<string, KnownSummary>): BoardDesk {
  const down = new Set(hosts.filter(({ liveness }) => liveness).map(({ name }) => name));
  const membership = {
    liveness: (host: string) => down.has(host) ? "dead" as const : "alive" as const,
    isRestarting: () => false,
  };
  const kept = { read: () => Promise.resolve(known), write: () => Promise.resolve() };
  const context = {
    ...{ store, membership, clock: systemClock, host: "a", options: { version: "1" } },
    cluster: { id: "c", name: "bench", mode: "user" },
    summaries: new ServiceSummaries(store, membership, kept),
    loads: new HostLoads(systemClock, store, membership),
  };
  return new BoardDesk(context as unknown as ConstructorParameters<typeof BoardDesk>[0], {
    guard: (work) => work(),
    isolated: () => undefined,
    unwritten: () => undefined,
    refusals: () => Promise.resolve([]),
  });
}
