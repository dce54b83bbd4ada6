import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { BenchAgent } from "./support/agent.ts";
import { untilQuiet } from "./support/process_stats.ts";
import { copyService } from "./support/copy_service.ts";

const few = 10;
const many = 10_000;
const manyShort = 1_000;
const flat = 2;

/**
 * A service with one process, which exits after a minute. The agents are filled with stopped copies of the service,
 * which are placed and reconciled like running services but use no memory.
 */
const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  node_templates:
    web: { type: Process, properties: { command: [ sleep, "60" ] } }
`;

/** Benchmarks how operations scale: compares an agent with many services to an agent with few, running side by side. */
export const rows: readonly Benchmark[] = [
  growthRow("service list with 10,000 services", list),
  {
    ...growthRow("why, with 10,000 services present", async (agent) => {
      await agent.client.call("why", { path: { namespace: "default", name: "s1" } });
    }),
    target: { ratioAtMost: flat },
  },
  {
    ...growthRow("a deploy with 10,000 services present", async (agent) => {
      await agent.settled("one-more", await agent.deploy("one-more", "small"));
    }, { after: (agent) => agent.remove("one-more") }),
    target: { ratioAtMost: flat },
  },
  // The restart benchmarks come last, because a restarted agent spends some time reconciling all its services.
  {
    ...growthRow("the first service list after a restart, with 10,000 services", list, {
      before: (agent) => agent.restart(),
    }),
    rounds: 3,
    target: { atMost: 2_000 },
  },
  {
    ...growthRow("a restart of the agent with 10,000 services", (agent) => agent.restart()),
    rounds: 3,
    target: { ratioAtMost: flat },
  },
];

async function list(agent: BenchAgent): Promise<void> {
  await agent.client.call("services", { query: {} });
}

interface Pair {
  readonly few: BenchAgent;
  readonly many: BenchAgent;
}

let shared: Promise<Pair> | undefined;

/** Stops the agents that the benchmarks share. */
export async function close(): Promise<void> {
  const pair = await shared?.catch(() => undefined);
  shared = undefined;
  await Promise.all([pair?.few.close(), pair?.many.close()]);
}

/** Defines a benchmark that times `work`, excluding `before` and `after`. */
function growthRow(
  name: string,
  work: (agent: BenchAgent) => Promise<void>,
  { before, after }: {
    readonly before?: (agent: BenchAgent) => Promise<void>;
    readonly after?: (agent: BenchAgent) => Promise<void>;
  } = {},
): Benchmark {
  const once = async (agent: BenchAgent) => {
    await before?.(agent);
    const ms = await timeMs(() => work(agent));
    await after?.(agent);
    return ms;
  };
  return {
    name: `growth: ${name}`,
    unit: "ms",
    rounds: 7,
    prepare: async (isShort) => {
      const { few, many } = await (shared ??= startPair(isShort));
      return { sample: () => once(many), floor: () => once(few), floorName: floorName(isShort) };
    },
  };
}

function floorName(isShort: boolean): string {
  return `the same with ${few}${isShort ? `; only ${manyShort} instead of ${many}` : ""}`;
}

async function startPair(isShort: boolean): Promise<Pair> {
  const agents: BenchAgent[] = [];
  try {
    for (const count of [few, isShort ? manyShort : many]) {
      const agent = await BenchAgent.start({ onlyRunning: [] });
      agents.push(agent);
      await fill(agent, count);
    }
    return { few: agents[0], many: agents[1] };
  } catch (error) {
    for (const agent of agents) await agent.close();
    throw error;
  }
}

async function fill(agent: BenchAgent, count: number): Promise<void> {
  await agent.register("small", template);
  await agent.settled("s0", await agent.deploy("s0", "small"));
  const path = { namespace: "default", name: "s0" };
  const { generation } = await agent.client.call("stop", { path, body: {} });
  await agent.settled("s0", generation);
  const copies = Array.from({ length: count - 1 }, (_, index) => ({ s0: `s${index + 1}` }));
  const folders = [`${agent.directory}/state`, `${agent.directory}/var`];
  await agent.restart(() => copyService(folders, ["s0"], copies));
  await untilQuiet(agent.pid); // Waits until the agent has reconciled all services.
}
