import { gossipProfiles } from "../../core/gossip/mod.ts";
import {
  disagreement,
  GossipSimulator,
  notifiedAtMs,
  partition,
} from "../../core/sim/gossip/mod.ts";
import { whyNoPeer } from "../../tests/release/interop/memberlist_peer.ts";
import { type Benchmark, type PreparedBench, replaySamples } from "./runner/benchmark.ts";
import { registerCleanup } from "./runner/cleanup.ts";
import {
  type GossipCluster,
  MemberlistCluster,
  OurCluster,
  startCluster,
} from "./support/gossip_clusters.ts";
import {
  crashRounds,
  type Samples,
  SideBySide,
  victimsAtOnce,
} from "./support/gossip_side_by_side.ts";

const memberlist = "memberlist";
const noWorse = { ratioAtMost: 1.25 } as const;
/** Five rounds were too noisy for the target: the ratio of medians ranged from 0.86 to 1.75 in eight runs. */
const rounds = 11;
const roundsShort = 2;
const lossy = "while 20 % of packets are lost";

/**
 * Benchmarks gossip over loopback sockets against real memberlist nodes, and simulates partitions and large clusters.
 */
export const rows: readonly Benchmark[] = [
  ...[16, 64].flatMap((members) => [
    versusMemberlist(`gossip: idle packets of a member of ${members}`, "packets/s", members, {
      samples: async (pair) => (await pair.idle()).packets,
    }),
    versusMemberlist(`gossip: idle bytes of a member of ${members}`, "B/s", members, {
      samples: async (pair) => (await pair.idle()).bytes,
    }),
    versusMemberlist(`gossip: new metadata known to all ${members}`, "ms", members, {
      rounds,
      samples: (pair) => pair.updates(),
    }),
    versusMemberlist(`gossip: a late joiner known to all ${members}`, "ms", members, {
      rounds,
      samples: async (pair) => (await pair.guests()).joins,
    }),
    versusMemberlist(`gossip: a graceful leave known to all ${members}`, "ms", members, {
      rounds,
      samples: async (pair) => (await pair.guests()).goodbyes,
    }),
    versusMemberlist(`gossip: a crash first detected among ${members} ${lossy}`, "ms", members, {
      rounds: crashRounds * victimsAtOnce,
      samples: async (pair) => (await pair.losses()).first,
    }),
    versusMemberlist(`gossip: a crash detected by all ${members} ${lossy}`, "ms", members, {
      rounds: crashRounds * victimsAtOnce,
      samples: async (pair) => (await pair.losses()).all,
    }),
    versusMemberlist(
      `gossip: false failure detections under that packet loss, among ${members}`,
      "times",
      members,
      {
        samples: async (pair) => (await pair.losses()).falseDeaths,
      },
    ),
  ]),
  {
    name: "gossip: 64 join at once through one seed, worst of 20",
    unit: "ms",
    rounds: 1,
    floor: "memberlist, worst of 3, given up after 10 s",
    target: { atMost: 5_000 },
    skipReason: whyNoPeer,
    prepare: () =>
      Promise.resolve({
        sample: () => worstJoin(() => Promise.resolve(new OurCluster()), 20, 120_000),
        floor: () => worstJoin(() => MemberlistCluster.start(), 3, 10_000),
      }),
  },
  simulated("gossip: a 5-minute partition of 16 into halves heals (simulated)", {
    target: { atMost: 60_000 },
    sample: (round) => healMs(16, 8, round),
  }),
  simulated("gossip: a 5-minute partition of one of 64 heals (simulated)", {
    rounds: 1,
    target: { atMost: 60_000 },
    sample: (round) => healMs(64, 1, round),
  }),
  simulated("gossip: a crash detected by all of 100 (simulated)", {
    sample: (round) => crashMs(100, round),
  }),
  simulated("gossip: a crash detected by all of 1,000 (simulated)", {
    rounds: 1,
    sample: (round) => crashMs(1_000, round),
  }),
];

let pair: { readonly members: number; readonly started: Promise<SideBySide> } | undefined;

/**
 * Returns the pair of clusters with the given size. Benchmarks of one size share a pair, which is stopped when the size
 * changes.
 */
async function shared(members: number, isShort: boolean): Promise<SideBySide> {
  if (pair?.members !== members) {
    await close();
    const started = SideBySide.start(members, isShort ? roundsShort : rounds);
    pair = { members, started };
  }
  return await pair.started;
}

/** Stops the clusters that the benchmarks share. */
export async function close(): Promise<void> {
  const ending = pair;
  pair = undefined;
  const clusters = await ending?.started.catch(() => undefined);
  await clusters?.stop();
}

/**
 * Defines a benchmark that compares Khutulun's gossip with memberlist. All samples are taken in `prepare`, because
 * benchmarks share them.
 */
function versusMemberlist(
  name: string,
  unit: Benchmark["unit"],
  members: number,
  options: { readonly rounds?: number; readonly samples: (pair: SideBySide) => Promise<Samples> },
): Benchmark {
  return {
    name,
    unit,
    rounds: options.rounds ?? 1,
    floor: memberlist,
    target: noWorse,
    skipReason: whyNoPeer,
    prepare: async (isShort): Promise<PreparedBench> => {
      const { ours, theirs } = await options.samples(await shared(members, isShort));
      return { sample: replaySamples(ours), floor: replaySamples(theirs) };
    },
  };
}

async function worstJoin(
  make: () => Promise<GossipCluster>,
  runs: number,
  limitMs: number,
): Promise<number> {
  let worst = 0;
  for (let run = 0; run < runs; run++) {
    const cluster = await make();
    const stop = registerCleanup(() => cluster.stop());
    try {
      worst = Math.max(worst, await startCluster(cluster, 64, { limitMs }));
    } finally {
      await stop();
    }
  }
  return worst;
}

/** Defines a benchmark that runs in the gossip simulator, in virtual time. */
function simulated(
  name: string,
  options: {
    readonly rounds?: number;
    readonly target?: Benchmark["target"];
    readonly sample: (round: number) => number;
  },
): Benchmark {
  const { rounds = 3, target, sample } = options;
  let round = 0;
  return {
    name,
    unit: "ms",
    rounds,
    target,
    prepare: () => Promise.resolve({ sample: () => Promise.resolve(sample(round++)) }),
  };
}

function simulatedCluster(members: number, seed: number): GossipSimulator {
  const simulator = new GossipSimulator({ seed, settings: gossipProfiles.lan });
  for (let i = 0; i < members; i++) simulator.add(`m${i}`);
  simulator.acquaint();
  simulator.run(10_000);
  return simulator;
}

function healMs(members: number, side: number, seed: number): number {
  const simulator = simulatedCluster(members, seed);
  const lift = simulator.cut(partition(Array.from({ length: side }, (_, i) => `m${i + 1}`)));
  simulator.run(300_000);
  lift();
  const ms = simulator.runUntil(() => disagreement(simulator) === undefined, 600_000);
  return ms ?? Infinity;
}

function crashMs(members: number, seed: number): number {
  const simulator = simulatedCluster(members, seed);
  const sinceMs = simulator.nowMs;
  simulator.crash("m5");
  const told = () => notifiedAtMs(simulator, "failed", "m5", sinceMs);
  const allMs = simulator.runUntil(() => told().size >= members - 1, 120_000, 500);
  if (allMs === undefined) return Infinity;
  return Math.max(...told().values()) - sinceMs;
}
