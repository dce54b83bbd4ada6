import {
  compile,
  memoryFiles,
  type SourceFiles,
  ToscaFileCache,
  validate,
} from "../../core/tosca/mod.ts";
import { corpusPath } from "../../tests/support/needs.ts";
import { readTree } from "../../tests/tosca/files.ts";
import { type Benchmark, type PreparedBench, timeMs } from "./runner/benchmark.ts";
import { allocationProblem } from "./support/allocation_problems.ts";

const closure = `${corpusPath()}/tc-scale-redfish`;
const closureEntry = "ServiceRoot.yaml";

/** Benchmarks the speed and memory use of TOSCA validation and compilation, and how both scale. */
export const rows: readonly Benchmark[] = [
  {
    name: "tosca: validate a closure of 533 files",
    unit: "ms",
    rounds: 5,
    floor: "the YAML library alone",
    target: { ratioAtMost: 1.3 },
    skipReason: needsClosure,
    prepare: async () => {
      const tree = await readTree(closure);
      const { parseDocument } = await import("yaml");
      const texts = [...tree.values()].map((each) => new TextDecoder().decode(each));
      const files = memoryFiles(tree);
      return {
        sample: () => timeMs(() => validate({ files, entry: closureEntry, profiles: [] })),
        floor: () =>
          timeMs(() => {
            for (const text of texts) parseDocument(text);
          }),
      };
    },
  },
  editRow("the root, which nothing imports", closureEntry, 20),
  editRow("a file that 51 others import", "Port.yaml", 20),
  editRow("the file that nearly all import", "Resource.yaml"),
  {
    name: "tosca: compile 10,000 nodes with 27,000 relationships",
    unit: "ms",
    rounds: 3,
    target: { atMost: 1_000 },
    prepare: () => {
      const files = countedService(10_000);
      return Promise.resolve({ sample: () => timeMs(() => run(files)) });
    },
  },
  {
    name: "tosca: compile 10,000 written nodes with 27,000 relationships",
    unit: "ms",
    rounds: 3,
    target: { atMost: 1_000 },
    prepare: () => {
      const files = writtenService(10_000);
      return Promise.resolve({ sample: () => timeMs(() => run(files)) });
    },
  },
  {
    name: "tosca: memory of a process that compiles 10,000 written nodes",
    unit: "MB",
    rounds: 3,
    target: { atMost: 300 },
    prepare: () => Promise.resolve({ sample: () => residentMB("named") }),
  },
  {
    name: "tosca: validate 10,000 written nodes that share machines by allocations",
    unit: "ms",
    rounds: 3,
    target: { atMost: 2_000 },
    prepare: () => {
      const files = openService(10_000);
      return Promise.resolve({
        sample: () => timeMs(() => validate({ files, entry: "main.yaml", profiles: [] })),
      });
    },
  },
  {
    name: "tosca: memory of a process that validates them",
    unit: "MB",
    rounds: 3,
    target: { atMost: 500 },
    prepare: () => Promise.resolve({ sample: () => residentMB("open") }),
  },
  {
    name: "tosca: time for such a node at 10,000 nodes against 1,000",
    unit: "times",
    rounds: 3,
    target: { atMost: 2 },
    prepare: () => {
      const [small, large] = [openService(1_000), openService(10_000)];
      const timeOf = (files: SourceFiles) =>
        timeMs(() => validate({ files, entry: "main.yaml", profiles: [] }));
      return Promise.resolve({
        sample: async () => await timeOf(large) / 10 / await timeOf(small),
      });
    },
  },
  {
    name: "tosca: time for a node at 10,000 nodes against 100",
    unit: "times",
    rounds: 3,
    target: { atMost: 2 },
    prepare: () => {
      const [small, large] = [countedService(100), countedService(10_000)];
      return Promise.resolve({
        sample: async () => {
          const few = await timeMs(async () => {
            for (let round = 0; round < 20; round++) await run(small);
          });
          const many = await timeMs(() => run(large));
          return many / 10_000 / (few / 20 / 100);
        },
      });
    },
  },
  {
    name: "tosca: share 50 nodes' capacity by search",
    unit: "ms",
    target: { atMost: 100 },
    prepare: () => {
      const files = tightService(25);
      return Promise.resolve({ sample: () => timeMs(() => run(files)) });
    },
  },
  {
    name: "tosca: the slowest of 300 random allocation problems of up to 50 nodes",
    unit: "ms",
    rounds: 3,
    target: { atMost: 100 },
    prepare: (isShort) => Promise.resolve(randomProblems(isShort)),
  },
];

/**
 * Benchmarks revalidation after an edit. Each sample adds a property at a different position, which changes a type and
 * shifts the following lines.
 */
function editRow(which: string, path: string, atMost?: number): Benchmark {
  return {
    name: `tosca: validate it again, having changed ${which}`,
    unit: "ms",
    rounds: 9,
    ...(atMost ? { target: { atMost } } : {}),
    skipReason: needsClosure,
    prepare: async () => {
      const tree = await readTree(closure);
      const cache = new ToscaFileCache();
      const original = new TextDecoder().decode(tree.get(path));
      const ends = [...original.matchAll(/^ {4}properties:\n/gm)].map((each) =>
        each.index + each[0].length
      );
      let edits = 0;
      const run = () => {
        const at = ends[edits++ % ends.length];
        const line = `      Added${edits}: { type: string, required: false }\n`;
        const text = original.slice(0, at) + line + original.slice(at);
        tree.set(path, new TextEncoder().encode(text));
        return validate({ files: memoryFiles(tree), entry: closureEntry, profiles: [], cache });
      };
      for (let warm = 0; warm < 5; warm++) await run();
      return { sample: () => timeMs(run) };
    },
  };
}

/**
 * Measures the slowest of many random allocation problems. The solver must be fast for both solvable and unsolvable
 * problems.
 */
function randomProblems(isShort: boolean): PreparedBench {
  const seeds = Array.from({ length: isShort ? 50 : 300 }, (_, seed) => seed);
  return {
    sample: async () => {
      let slowest = 0;
      for (const seed of seeds) {
        const files = allocationProblem(seed);
        const took = await timeMs(() => compile({ files, entry: "main.yaml", profiles: [] }));
        slowest = Math.max(slowest, took);
      }
      return slowest;
    },
  };
}

async function run(files: SourceFiles): Promise<void> {
  const { value, problems } = await compile({ files, entry: "main.yaml", profiles: [] });
  if (!value) {
    throw new Error(`the service does not compile: ${problems[0]?.what} (${problems[0]?.why})`);
  }
}

async function needsClosure(): Promise<string | undefined> {
  try {
    await Deno.stat(closure);
  } catch {
    return "needs the TOSCA corpus (set TOSCA_CORPUS)";
  }
}

const types = `tosca_definitions_version: tosca_2_0
capability_types: { Host: { properties: { slots: { type: integer, default: 9 } } }, Link: {} }
relationship_types: { HostedOn: {}, LinksTo: {} }
node_types:
  Machine: { properties: { name: { type: string } }, capabilities: { host: Host, link: Link } }
  Program:
    properties: { port: { type: integer, default: 80 } }
    capabilities: { link: Link }
    requirements:
    - host: { capability: Host, relationship: HostedOn }
    - first: { capability: Link, relationship: LinksTo }
    - second: { capability: Link, relationship: LinksTo }
service_template:
  node_templates:
`;

/**
 * Generates a service from two node templates with `count`: one machine per nine programs. Each program takes a slot
 * and links to two other nodes.
 */
function countedService(nodes: number): SourceFiles {
  const text = `${types}    machine: { type: Machine, count: ${
    nodes / 10
  }, properties: { name: { $concat: [ m, x ] } } }
    program:
      type: Program
      count: ${nodes - nodes / 10}
      requirements:
      - host: { node: Machine, allocation: { slots: 1 } }
      - first: {}
      - second: { node: Program }
`;
  return memoryFiles(new Map([["main.yaml", text]]));
}

/** Like `countedService()`, but each node has its own template, and each program names its three targets. */
export function writtenService(nodes: number): SourceFiles {
  const [machines, programs] = [nodes / 10, nodes - nodes / 10];
  const lines: string[] = [];
  for (let at = 0; at < machines; at++) {
    lines.push(`    m${at}: { type: Machine, properties: { name: m${at} } }`);
  }
  for (let at = 0; at < programs; at++) {
    lines.push(`    p${at}:
      type: Program
      properties: { port: ${1_000 + at} }
      requirements:
      - host: { node: m${Math.floor(at / 9)}, allocation: { slots: 1 } }
      - first: p${(at * 7 + 1) % programs}
      - second: p${(at * 13 + 5) % programs}`);
  }
  return memoryFiles(new Map([["main.yaml", `${types}${lines.join("\n")}\n`]]));
}

/**
 * Generates a service with one machine per nine programs, in which each program takes any machine with a free slot. A
 * third of the programs have a node filter, and a third have an optional requirement.
 */
export function openService(nodes: number): SourceFiles {
  const variants = [
    "",
    "node_filter: { $greater_or_equal: [ { $get_property: [ SELF, CAPABILITY, slots ] }, 4 ] }, ",
    "optional: true, ",
  ];
  const lines: string[] = [];
  for (let at = 0; at < nodes; at++) {
    lines.push(
      at % 10 === 0
        ? `    m${at}: { type: Machine, properties: { name: m${at} } }`
        : `    p${at}: { type: Program, requirements: [ host: { ${
          variants[at % 3]
        }allocation: { slots: 1 } } ] }`,
    );
  }
  const text = types.replace(/ {4}- (first|second): .*\n/g, "");
  return memoryFiles(new Map([["main.yaml", `${text}${lines.join("\n")}\n`]]));
}

/** Processes a service in a child process, and returns the child's peak resident memory. */
async function residentMB(service: "named" | "open"): Promise<number> {
  const { stdout, success } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", new URL("./support/measure_compile.ts", import.meta.url).pathname, service],
    stderr: "inherit",
  }).output();
  if (!success) throw new Error("the child process that compiles the service failed");
  return Number(new TextDecoder().decode(stdout));
}

/**
 * Generates equally many programs and machines with no spare capacity, so first fit fails and the solver must search
 * for the only solution.
 */
function tightService(count: number): SourceFiles {
  const lines: string[] = [];
  for (let index = 0; index < count; index++) {
    lines.push(
      `    m${index}: { type: Machine, properties: { name: x }, capabilities: { host: { properties: { slots: ${
        1 + (index * 7) % count
      } } } } }`,
    );
    lines.push(
      `    p${index}: { type: Program, requirements: [ host: { node: Machine, allocation: { slots: ${
        1 + (index * 11) % count
      } } } ] }`,
    );
  }
  return memoryFiles(new Map([["main.yaml", `${types}${lines.join("\n")}\n`]]));
}
