/** Compares this build's executable with that of the last release, in paired runs. */
import { whyNoLab } from "../../tests/lab/machine.ts";
import { ensureReleased, releasedCommits, releaseName } from "../../tests/lab/released.ts";
import { compile } from "../release/compile.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { temporaryDirectory } from "./runner/cleanup.ts";
import { BenchAgent, sleepersTemplate, untilMarked } from "./support/agent.ts";
import { fillAndSettle } from "./support/idle_usage.ts";
import { bringBack, deployMoving, loseHost, mostLoaded } from "./support/lab_failover.ts";
import { LabCluster } from "./support/lab_hosts.ts";
import { proportionalMBOf } from "./support/process_stats.ts";

const commit = releasedCommits.at(-1)!;

export const rows: readonly Benchmark[] = [
  {
    ...paired("service list", (agent) => timeMs(() => agent.command("service", "list"))),
    rounds: 41,
  },
  paired("one process, from the start of the command until it runs", timeStart),
  {
    ...paired(
      "memory (PSS) of an idle agent with 100 services",
      ({ pid }) => Promise.resolve(proportionalMBOf(pid)),
      fillAndSettle,
    ),
    unit: "MB",
    rounds: 1,
  },
  {
    ...pairedRow("failover, from a power loss until the instances are ready"),
    rounds: 5,
    skipReason: whyNoLab,
    async prepare() {
      const current = await LabCluster.form(console.error);
      const released = await LabCluster.form(console.error, await ensureReleased(commit));
      await Promise.all([current, released].map(deployMoving));
      return {
        sample: () => timeFailover(current),
        floor: () => timeFailover(released),
        close: () => current.close().finally(released.close),
      };
    },
  },
];

function pairedRow(name: string): Omit<Benchmark, "prepare"> {
  return {
    name: `last release: ${name}`,
    unit: "ms",
    floor: `release ${releaseName(commit)}`,
    target: { ratioAtMost: 1.1 },
    optInFilter: "last release",
    limitMs: 15 * 60_000,
  };
}

function paired(
  name: string,
  measure: (agent: BenchAgent) => Promise<number>,
  setUp?: (agent: BenchAgent) => Promise<void>,
): Benchmark {
  return {
    ...pairedRow(name),
    async prepare() {
      const [{ path }] = await compile([Deno.build.arch]);
      const cache = await temporaryDirectory();
      const agents = await Promise.all(
        [path, await ensureReleased(commit)].map(async (program, at) => {
          const agent = await BenchAgent.start({
            program: [program],
            env: { KHUTULUN_CACHE: `${cache.path}/${at}` },
          });
          await setUp?.(agent);
          return agent;
        }),
      );
      return {
        sample: () => measure(agents[0]),
        floor: () => measure(agents[1]),
        async close() {
          await Promise.all(agents.map((each) => each.close()));
          await cache.remove();
        },
      };
    },
  };
}

async function timeStart(agent: BenchAgent): Promise<number> {
  const [marks, template] = [await agent.newMarks(), `${agent.directory}/sleeper.yaml`];
  await Deno.writeTextFile(template, sleepersTemplate(1));
  const [ms] = await Promise.all([
    timeMs(() => untilMarked(marks, 1)),
    agent.command("service", "deploy", "one", template, "--input", `mark=${marks}`),
  ]);
  await agent.remove("one");
  return ms;
}

async function timeFailover(cluster: LabCluster): Promise<number> {
  const victim = await mostLoaded(cluster);
  const { readyMs } = await loseHost(cluster, victim);
  await bringBack(cluster, victim);
  return readyMs;
}
