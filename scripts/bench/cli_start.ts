import { BenchAgent } from "./support/agent.ts";
import { executable, isFile, whyNoExecutable } from "./support/executable.ts";
import { type Benchmark, type PreparedBench, timeMs } from "./runner/benchmark.ts";
import { temporaryDirectory } from "./runner/cleanup.ts";

const root = new URL("../..", import.meta.url).pathname;
const bundle = `${root}build/bundle/main.js`;

const launchers = {
  checkout: { argv: [Deno.execPath(), "run", "-A", `${root}main.ts`] },
  bundle: {
    argv: [Deno.execPath(), "run", "-A", "--no-config", "--cached-only", bundle],
    skipReason: () => isFile(bundle) ? undefined : `no "build/bundle/main.js": deno task build`,
    target: { atMost: 100 },
  },
  executable: {
    argv: [executable],
    skipReason: whyNoExecutable,
    target: { overFloorAtMost: 40 },
  },
} satisfies Record<string, Pick<Benchmark, "skipReason" | "target"> & { argv: readonly string[] }>;

/**
 * Benchmarks the latency of `khutulun version` and `khutulun service list`, compared with Deno running an empty script.
 */
const startRows = Object.entries(launchers).flatMap((
  [name, { argv, ...rest }],
): Benchmark[] => [
  { ...rest, ...startRow(`cli: version, from the ${name}`, [...argv, "version"]) },
  {
    ...rest,
    ...startRow(`cli: service list, from the ${name}`, [...argv, "service", "list"], true),
  },
]);

export const rows: readonly Benchmark[] = [...startRows, {
  name: "cli: version, first start of the executable",
  unit: "ms",
  rounds: 5,
  floor: "deno run of an empty script",
  skipReason: whyNoExecutable,
  prepare: firstStart,
}];

/** Measures the executable's first start, which unpacks the program. Each sample uses an empty cache directory. */
async function firstStart(): Promise<PreparedBench> {
  const { path, remove } = await temporaryDirectory();
  const empty = `${path}/empty.js`;
  await Deno.writeTextFile(empty, "");
  let samples = 0;
  return {
    sample: async () => {
      const cache = `${path}/cache-${samples++}`;
      const ms = await timeMs(() => run([executable, "version"], { KHUTULUN_CACHE: cache }));
      await Deno.remove(cache, { recursive: true }).catch(() => {}); // An executable from `deno compile` creates no cache.
      return ms;
    },
    floor: () => timeMs(() => run([Deno.execPath(), "run", "-A", "--no-config", empty])),
    close: remove,
  };
}

/** If `needsAgent` is set, the command runs against an agent that has no services. */
function startRow(name: string, argv: readonly string[], needsAgent = false): Benchmark {
  return {
    name,
    unit: "ms",
    floor: "deno run of an empty script",
    prepare: async () => {
      const { path, remove } = await temporaryDirectory();
      const empty = `${path}/empty.js`;
      await Deno.writeTextFile(empty, "");
      const agent = needsAgent ? await BenchAgent.start() : undefined;
      const place = agent ? ["--root", agent.directory] : [];
      return {
        sample: () => timeMs(() => run([...argv, ...place])),
        floor: () => timeMs(() => run([Deno.execPath(), "run", "-A", "--no-config", empty])),
        close: async () => {
          await agent?.close();
          await remove();
        },
      };
    },
  };
}

async function run(
  [command, ...args]: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { success, stderr } = await new Deno.Command(command, { args, env, stdin: "null" })
    .output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
}
