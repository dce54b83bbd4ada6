/**
 * Mutation tests for data loss: the simulator's data checkers must detect each injected bug, and report nothing without
 * it.
 */
import assert from "node:assert/strict";
import type { AgentPorts } from "../../../core/agent/mod.ts";
import type { JsonObject } from "../../../core/base/mod.ts";
import type { Trees } from "../../../core/copy/mod.ts";
import type { ClusterHost, ClusterParts } from "../../../core/sim/cluster/mod.ts";
import { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { MemoryDisk } from "../../../core/sim/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import { settlementFindings } from "../../support/cluster/cluster_checkers.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
  refOf,
} from "../../support/cluster/cluster_service.ts";
import { dataFindings } from "../../support/cluster/data_checkers.ts";
import { DataClient, linesName } from "../../support/cluster/data_client.ts";
import { DataHistory } from "../../support/cluster/data_history.ts";
import { overridden } from "../../support/cluster/overridden.ts";
import { StateWitness } from "../../support/cluster/state_witness.ts";

type Mutation = NonNullable<ClusterParts["wrapPorts"]>;

/** A cluster in which one program has written data. */
interface Scene {
  readonly cluster: SimulatedCluster;
  readonly history: DataHistory;
  /** The host that holds the data. */
  readonly home: ClusterHost;
  /** The two hosts without the data. */
  readonly others: readonly ClusterHost[];
}

/**
 * Runs `happens` against a program with data, and returns the checkers' findings. `mutate` injects the bug, and can
 * access every host's disk.
 */
async function findingsAfter(
  happens: (scene: Scene) => Promise<void>,
  mutate?: (disk: (host: string) => MemoryDisk) => Mutation,
): Promise<string> {
  let cluster: SimulatedCluster | undefined = undefined;
  const diskOf = (host: string): MemoryDisk =>
    cluster!.hosts.find(({ name }) => name === host)!.machine.disk;
  const parts: ClusterParts = { ...clusterParts, wrapPorts: mutate?.(diskOf) };
  cluster = await SimulatedCluster.formed({ seed: 1, hosts: 3, parts, embedded });
  const witness = new StateWitness(cluster.shared, () => cluster!.clock.monotonicMs());
  const client = new DataClient(cluster);
  const history = new DataHistory(cluster, client, () => true);
  await cluster.start();
  await cluster.clock.advance(5_000);
  const request = fullDeployRequest("alpha", { version: "v1", count: 1 }, { content: "data" });
  await cluster.clock.run(agentOf(cluster.hosts[0]).services.deploy(request));
  await cluster.clock.advance(15_000);
  const isHome = ({ machine }: ClusterHost) => machine.running().length > 0;
  const home = cluster.hosts.find(isHome)!;
  assert.ok(client.acknowledged.length > 1);
  await happens({ cluster, history, home, others: cluster.hosts.filter((each) => each !== home) });
  await cluster.clock.advance(150_000);
  const asked = cluster.hosts.find(({ agentProcess: life }) => life?.agent)!;
  const views = await cluster.clock.run(agentOf(asked).data.list({}));
  return [
    ...history.findings,
    ...history.settled(views),
    ...dataFindings(cluster, client.acknowledged, (line) => history.mayBeGone(line)),
    ...settlementFindings(cluster, witness),
  ].join("\n");
}

function agentOf({ agentProcess: life }: ClusterHost) {
  return life!.agent!.handlers;
}

const move = async ({ cluster, others: [to] }: Scene) => {
  const options = { instance: "web-0", to: to.name };
  await cluster.clock.run(agentOf(to).services.move(refOf("alpha"), options));
};

/** Powers off the data's host, restarts the service elsewhere with an empty directory, and powers the host on again. */
const restartEmpty = async ({ cluster, history, home, others: [to] }: Scene) => {
  home.powerOff();
  await cluster.clock.advance(60_000);
  history.recordReplacement("alpha", "data-0");
  const options = { directory: "data-0", empty: true, to: to.name } as const;
  await cluster.clock.run(agentOf(to).data.restore(refOf("alpha"), options));
  await cluster.clock.advance(30_000);
  home.powerOn();
};

Deno.test("mutation: the checkers detect a returning host that deletes data instead of setting it aside", async () => {
  const removes = (diskOf: (host: string) => MemoryDisk): Mutation => (ports, host) => ({
    ...ports,
    files: overridden(ports.files, {
      rename: async (from, to) => {
        await ports.files.rename(from, to);
        if (to.includes(".aside-")) diskOf(host).removeAll(to);
      },
    }),
  });
  assert.equal(await findingsAfter(restartEmpty), "");
  assert.match(await findingsAfter(restartEmpty, removes), /has lost what it wrote into/);
});

const loseHome = ({ home }: Scene) => {
  home.powerOff();
  return Promise.resolve();
};

Deno.test("mutation: the checkers detect a placer that ignores which host holds the data", async () => {
  const ignores = (): Mutation => (ports) => ({
    ...ports,
    stateFiles: overridden(ports.stateFiles, {
      readText: async (path) => {
        const text = await ports.stateFiles.readText(path);
        if (!path.includes("/observed/")) return text;
        const document = parseData(text) as JsonObject;
        return JSON.stringify({ ...document, spec: { ...document.spec as JsonObject, holds: [] } });
      },
    }),
  });
  assert.equal(await findingsAfter(loseHome), "");
  assert.match(await findingsAfter(loseHome, ignores), /web-0 on h\d is started without lines/);
});

Deno.test("mutation: the checkers detect a host that publishes its data only after starting the program", async () => {
  const publishesLate = (): Mutation => (ports) => ({
    ...ports,
    stateFiles: overridden(ports.stateFiles, {
      rename: async (from, to) => {
        if (!to.includes("/observed/")) return await ports.stateFiles.rename(from, to);
        void ports.clock.sleep(30_000).then(() => ports.stateFiles.rename(from, to)).catch(
          () => {},
        );
      },
    }),
  });
  assert.match(
    await findingsAfter(loseHome, publishesLate),
    /web-0 on h\d is started without lines/,
  );
});

/** Wraps `trees` to always serve a directory's content from the time of the first request. */
function frozenAtFirstRead(trees: Trees, disk: MemoryDisk): Trees {
  const first = (path: string) => {
    const copy = `/first${path}`;
    if (!path.startsWith("/own/data/") || path.includes(".incoming-")) return path;
    if (!disk.find(copy)) {
      disk.makeDirectory(copy, 0o755, true);
      disk.writeNew(`${copy}/${linesName}`, disk.readBytes(`${path}/${linesName}`).slice(), 0o600);
    }
    return copy;
  };
  return overridden(trees, {
    list: (path) => trees.list(first(path)),
    pack: (path, ...more) => trees.pack(first(path), ...more),
    digests: (path, ...more) => trees.digests(first(path), ...more),
    readPieces: (path, ...more) => trees.readPieces(first(path), ...more),
  });
}

Deno.test("mutation: the checkers detect a move that omits the last changes to the data", async () => {
  // Slow the disk down, so that the program writes lines during the copy.
  const slow = (ports: AgentPorts, signal: AbortSignal): Trees => {
    const trees = ports.openTrees!(signal);
    return overridden(trees, {
      flush: async (path) => {
        await ports.clock.sleep(4_000);
        await trees.flush(path);
      },
    });
  };
  const isWhole = (): Mutation => (ports) => ({
    ...ports,
    openTrees: (signal) => slow(ports, signal),
  });
  const isStale = (diskOf: (host: string) => MemoryDisk): Mutation => (ports, host) => ({
    ...ports,
    openTrees: (signal) => frozenAtFirstRead(slow(ports, signal), diskOf(host)),
  });
  assert.equal(await findingsAfter(move, isWhole), "");
  assert.match(await findingsAfter(move, isStale), /web-0 on h\d is started without lines/);
});

/** Calls `happens` immediately before a host asks another host to finish a move. */
function beforeMoveFinishes(happens: () => void): Mutation {
  return (ports: AgentPorts) => ({
    ...ports,
    peers: {
      of: (address) => {
        const peer = ports.peers.of(address);
        return overridden(peer, {
          moveStep: (request) => {
            if (request.step === "finish") happens();
            return peer.moveStep(request);
          },
        });
      },
    },
  });
}

Deno.test("mutation: the checkers detect a move that sets the source data aside before the target has committed", async () => {
  const interrupted = async (isEarly: boolean) => {
    let scene: Scene | undefined = undefined;
    const cut = () => {
      const { home, others: [to] } = scene!;
      const path = home.machine.started.at(-1)!.env.DATA;
      if (isEarly) home.machine.disk.rename(path, `${path}.aside-early`);
      to.powerOff();
    };
    return await findingsAfter((each) => move(scene = each), () => beforeMoveFinishes(cut));
  };
  assert.equal(await interrupted(false), "");
  assert.match(await interrupted(true), /web-0 .* does not run/);
});
