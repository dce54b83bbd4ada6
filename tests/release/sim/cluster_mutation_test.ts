/** Mutation tests for the cluster: a simulation run must detect each injected bug, and pass without it. */
import assert from "node:assert/strict";
import type { AgentPorts } from "../../../core/agent/mod.ts";
import {
  decodePacketMessages,
  encodeCompound,
  encodePacketMessage,
  labelBytes,
  openPacket,
  sealPacket,
} from "../../../core/gossip/codec/mod.ts";
import type { Files, Locks, Transports } from "../../../core/ports/mod.ts";
import { partition } from "../../../core/sim/gossip/mod.ts";
import { type ClusterParts, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { PluginModel } from "../../../core/sim/mod.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
} from "../../support/cluster/cluster_service.ts";
import {
  type ClusterSimulationOptions,
  runClusterSimulation,
} from "../../support/cluster/cluster_simulation.ts";
import { ProcessChecker } from "../../support/cluster/cluster_checkers.ts";
import { disagreements } from "../../support/cluster/membership_checkers.ts";
import { overridden } from "../../support/cluster/overridden.ts";
import { directoriesOf, directoryByCommands } from "../../support/plugins/model_plugins.ts";

type Mutation = NonNullable<typeof clusterParts.wrapPorts>;

const mutateFiles = (mutate: (files: Files) => Partial<Files>): Mutation => (ports) => ({
  ...ports,
  stateFiles: overridden(ports.stateFiles, mutate(ports.stateFiles)),
});

const numbered = /\/(clout|service)\.\d+$/;

/** Makes `link` overwrite an existing generation, as a rename would. */
const replacing = (files: Files): Files["link"] => async (from, to) => {
  if (numbered.test(to)) await files.remove(to).catch(() => {});
  await files.link(from, to);
};

const generationNotChecked = mutateFiles((files) => ({
  link: replacing(files),
  stat: (path) => numbered.test(path) ? Promise.resolve(undefined) : files.stat(path),
}));

/** A file system that is slow to create generation files and grants every lock request. */
const slowWithoutLocks: Mutation = (ports) => ({
  ...ports,
  stateFiles: overridden(ports.stateFiles, {
    writeNew: async (path, content, options) => {
      if (/\/\.(clout|service)\./.test(path)) await ports.clock.sleep(20);
      await ports.stateFiles.writeNew(path, content, options);
    },
  }),
  stateLocks: lostLocks,
});

/**
 * Checks under the lock that a generation number is free, then writes the generation even if the file exists by then.
 */
const lockTrustedAlone: Mutation = (ports, host) =>
  mutateFiles((files) => ({ link: replacing(files) }))(slowWithoutLocks(ports, host), host);

/** Locks that are granted to every caller. */
const lostLocks: Locks = {
  tryLock: () => Promise.resolve({ release: () => Promise.resolve() }),
};

const noEpoch = mutateFiles((files) => ({
  writeNew: (path, content, options) =>
    files.writeNew(
      path,
      typeof content === "string" && /\/\.clout\./.test(path)
        ? content.replaceAll(/epoch: \d+/g, "epoch: 1")
        : content,
      options,
    ),
}));

/** Returns the first of twelve seeds whose simulation run fails with the mutation, or `undefined` if all runs pass. */
async function caughtBy(
  parts: Partial<ClusterParts>,
  what: RegExp,
  whole?: Mutation,
): Promise<string | undefined> {
  for (let seed = 1; seed <= 12; seed++) {
    const story: ClusterSimulationOptions = { seed: String(seed), hosts: 5, minutes: 5 };
    try {
      await runClusterSimulation({ ...story, parts });
    } catch (error) {
      assert.match((error as Error).message, what);
      assert.match((error as Error).message, /replay: deno task sim --seed \d+ --hosts 5/);
      await runClusterSimulation({ ...story, parts: { wrapPorts: whole } });
      return story.seed;
    }
  }
  return undefined;
}

Deno.test("mutation: the checkers detect writes that skip the generation check", async () => {
  assert.ok(await caughtBy({ wrapPorts: generationNotChecked }, /generation|wish|lost|written/));
});

Deno.test("mutation: the checkers detect a store that relies on locks alone", async () => {
  assert.ok(
    await caughtBy(
      { wrapPorts: lockTrustedAlone },
      /generation|wish|lost|written/,
      slowWithoutLocks,
    ),
  );
});

Deno.test("mutation: the checkers detect instances whose epoch never increases", async () => {
  assert.ok(await caughtBy({ wrapPorts: noEpoch }, /in the same epoch/));
});

/** A directory plugin that deletes every file on removal, so that the agent has no data left to set aside. */
const emptiesDirectories: PluginModel = async (request, host) => {
  if (request.verb !== "remove") return await directoryByCommands(request, host);
  const files: { readonly item: string; readonly path: string }[] = [];
  for (const item of request.items) {
    for (const path of directoriesOf(item)) {
      const { entries } = await host("list_dir", { path });
      files.push(...entries.map((name) => ({ item: item.id, path: `${path}/${name}` })));
    }
  }
  for (const { item, path } of files) {
    const why = `remove "${path}"`;
    await host("remove_file", { step: { key: `remove ${path}`, item, why, gate: "stop" }, path });
  }
  return { items: request.items.map(({ id }) => ({ id, phase: "absent", owned: [] })) };
};

Deno.test("mutation: the checkers detect a host that deletes data when its instances are removed", async () => {
  const models = { ...clusterParts.models, directory: emptiesDirectories };
  assert.ok(await caughtBy({ models }, /has lost what it wrote into/));
});

/**
 * Faults in one member's gossip: `isLimited` blocks streams, and `isDeaf` also drops suspect and dead messages about
 * the member.
 */
interface GossipFaults {
  isLimited: boolean;
  readonly isDeaf: boolean;
}

function limited(
  transports: Transports,
  name: string,
  hearing: GossipFaults,
  label: () => Uint8Array,
): Transports {
  const withoutAccusations = (bytes: Uint8Array) => {
    const { messages } = decodePacketMessages(openPacket(bytes, { label: label() }));
    const heard = messages.filter((message) =>
      !((message.type === "suspect" || message.type === "dead") && message.node === name)
    );
    if (heard.length === 0) return undefined;
    return sealPacket(encodeCompound(heard.map(encodePacketMessage)), { label: label() });
  };
  return {
    listen: async (at, listener) => {
      const transport = await transports.listen(at, {
        connection: (connection) =>
          hearing.isLimited ? connection.close() : listener.connection(connection),
        packet: (from, bytes) => {
          const heard = hearing.isLimited && hearing.isDeaf ? withoutAccusations(bytes) : bytes;
          if (heard) listener.packet(from, heard);
        },
      });
      return overridden(transport, {
        dial: (to, timeoutMs) =>
          hearing.isLimited
            ? Promise.reject(new Error("no streams"))
            : transport.dial(to, timeoutMs),
      });
    },
  };
}

async function clusterOf(
  hosts: number,
  mutate: (cluster: () => SimulatedCluster) => Mutation | undefined,
): Promise<SimulatedCluster> {
  let cluster: SimulatedCluster | undefined = undefined;
  const parts: ClusterParts = { ...clusterParts, wrapPorts: mutate(() => cluster!) };
  cluster = await SimulatedCluster.formed({ seed: 3, hosts, parts, embedded });
  await cluster.start();
  await cluster.clock.advance(10_000);
  return cluster;
}

/** A wait of this length counts as "never". */
const neverMs = 120_000;

/** Returns the time until all hosts consider a paused and resumed host alive again. */
async function recoveryTimeMs(isDeaf: boolean): Promise<number> {
  const hearing: GossipFaults = { isLimited: false, isDeaf };
  const cluster = await clusterOf(5, (cluster) => (ports: AgentPorts, host) => {
    if (host !== "h3") return ports;
    const label = () => labelBytes(cluster().id.slice(0, 16));
    return { ...ports, transports: limited(ports.transports, host, hearing, label) };
  });
  hearing.isLimited = true;
  const { clock } = cluster.hosts[2];
  clock.freeze();
  await cluster.clock.advance(12_000);
  assert.ok(disagreements(cluster).length > 0);
  clock.thaw();
  const startMs = cluster.clock.monotonicMs();
  while (disagreements(cluster).length > 0 && cluster.clock.monotonicMs() - startMs < neverMs) {
    await cluster.clock.advance(200);
  }
  return cluster.clock.monotonicMs() - startMs;
}

Deno.test("mutation: without refutation, a resumed host is never considered alive again", async () => {
  const [whole, deaf] = [await recoveryTimeMs(false), await recoveryTimeMs(true)];
  assert.ok(whole < 10_000, `${whole} ms`);
  assert.equal(deaf, neverMs);
});

/**
 * Returns the number of new generations, which indicate moves, during a two-minute network partition with shared
 * storage reachable.
 */
async function movesWhileCut(mutate?: Mutation): Promise<number> {
  const cluster = await clusterOf(5, () => mutate);
  const { handlers } = cluster.hosts[0].agentProcess!.agent!;
  const request = fullDeployRequest("alpha", { version: "v1", count: 4 });
  await cluster.clock.run(handlers.services.deploy(request));
  await cluster.clock.advance(20_000);
  for (const host of cluster.hosts.slice(0, 3)) host.clock.stepWall(400_000);
  const before = generations(cluster);
  const lift = cluster.network.cut(partition(["h1", "h2"]));
  await cluster.clock.advance(120_000);
  lift();
  await cluster.clock.advance(60_000);
  assert.deepEqual(disagreements(cluster), []);
  return generations(cluster) - before;
}

function generations(cluster: SimulatedCluster): number {
  const names = cluster.shared.list("/namespaces/default/service/alpha");
  return names.filter((name) => /^clout\.\d+$/.test(name)).length;
}

Deno.test("mutation: judging heartbeats by their timestamps causes needless moves if clocks differ", async () => {
  const byTime: Mutation = (ports) => ({
    ...ports,
    stateFiles: overridden(ports.stateFiles, {
      readText: async (path) => {
        const text = await ports.stateFiles.readText(path);
        if (!path.endsWith("/heartbeat")) return text;
        const modifiedMs = (await ports.stateFiles.stat(path))?.modifiedMs ?? 0;
        const isFresh = Math.abs(ports.clock.nowMs() - modifiedMs) < 30_000;
        return isFresh ? `${ports.clock.monotonicMs()}` : "old";
      },
    }),
  });
  assert.equal(await movesWhileCut(), 0);
  assert.ok(await movesWhileCut(byTime) > 0);
});

/** Cuts the host of an exclusive instance off from its peers and from shared storage, and returns the findings. */
async function exclusiveFindings(mutate?: Mutation): Promise<readonly string[]> {
  const cluster = await clusterOf(4, () => mutate);
  const watch = new ProcessChecker(cluster);
  const { handlers } = cluster.hosts[0].agentProcess!.agent!;
  await cluster.clock.run(
    handlers.services.deploy(fullDeployRequest("only-one", { version: "v1", count: 1 })),
  );
  await cluster.clock.advance(20_000);
  const runningOn = () =>
    cluster.hosts.filter(({ machine }) =>
      machine.running().some(({ env }) => env.SERVICE === "only-one")
    );
  const [holder, ...others] = runningOn();
  assert.equal(others.length, 0);
  cluster.network.cut(partition([holder.name]));
  holder.injectFault({ subject: /\/state/, fault: { fail: "EIO" } });
  await cluster.clock.advance(240_000);
  assert.ok(runningOn().some((host) => host !== holder), "another host has taken it over");
  return watch.findings;
}

Deno.test("mutation: the checkers detect a fence that treats failed heartbeat writes as successful", async () => {
  const unacknowledged = mutateFiles((files) => ({
    replace: async (path, content, options) => {
      await files.replace(path, content, options).catch((error) => {
        if (!path.endsWith("/heartbeat")) throw error;
      });
    },
  }));
  assert.deepEqual(await exclusiveFindings(), []);
  assert.match((await exclusiveFindings(unacknowledged)).join(), /exclusive .* while it runs on/);
});
