import {
  defaultNamespace,
  type Outcome,
  parseDurationMs,
  type Problem,
  problem,
} from "../base/mod.ts";
import {
  type JsonMap,
  optional,
  readInteger,
  readList,
  readMap,
  readOneOf,
  readText,
  readTexts,
  ShapeError,
} from "./_shape.ts";
import { type ContractVersion, contractVersions } from "./contract.ts";
import { wordProblem } from "./classify_command.ts";
import { commandKinds, type CommandRule, type Manifest } from "./manifest.ts";
import { readHostChecks } from "./read_host_checks.ts";
import { patternProblem } from "./path_patterns.ts";

/** The limits that apply if the manifest sets none. */
const defaultLimits = { deadlineMs: 10_000, memoryBytesMax: 64 * 1024 * 1024 } as const;

const deadlineMsMax = 10 * 60_000;
const memoryBytesLimit = 1024 * 1024 * 1024;

/**
 * Validates a parsed `plugin.yaml`, and returns the manifest or all problems found.
 *
 * `file` names the manifest in problems. An unsupported contract version is reported as `PLUGIN_CONTRACT`.
 */
export function readManifest(value: unknown, file: string): Outcome<Manifest | undefined> {
  const problems: Problem[] = [];
  const collect = <T>(read: () => T, otherwise: T): T => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof ShapeError)) throw error;
      problems.push(manifestProblem(file, error));
      return otherwise;
    }
  };
  const map = collect(() => readMap(value, "", keys), undefined as JsonMap | undefined);
  if (!map) return { value: undefined, problems };
  const name = collect(() => readName(map.name), "");
  const contract = collect(() => readInteger(map.contract, "contract", 1, 1_000_000), 0);
  if (contract !== 0 && !isKnown(contract)) problems.push(wrongContract(name, contract));
  const texts = (key: string) => collect(() => optional(map[key], key, readTexts) ?? [], []);
  const paths = (key: string) =>
    collect(
      () =>
        (optional(map[key], key, readTexts) ?? []).map((each, index) =>
          checkedPattern(each, `${key}[${index}]`, contract === 1 ? 1 : 2)
        ),
      [],
    );
  const manifest: Manifest = {
    name,
    version: collect(() => readText(map.version, "version"), ""),
    contract: contract as ContractVersion,
    description: collect(() => optional(map.description, "description", readText), undefined),
    realises: collect(() => readRealises(map.realises), { nodes: [], edges: [] }),
    commands: collect(() => readCommands(map.commands), []),
    environment: texts("environment"),
    reads: paths("reads"),
    writes: paths("writes"),
    calls: texts("calls"),
    reaches: texts("reaches"),
    sees: collect(() => optional(map.sees, "sees", readLookupScope), undefined),
    ...(map.served_by !== undefined &&
      { servedBy: collect(() => readServer(map.served_by, contract), undefined) }),
    limits: collect(() => readLimits(map.limits), defaultLimits),
  };
  const hostChecks = map.host_checks !== undefined &&
    { hostChecks: collect(() => readHostChecks(map.host_checks, manifest), undefined) };
  return { value: problems.length > 0 ? undefined : { ...manifest, ...hostChecks }, problems };
}

/** An example of each manifest key for error messages, because the user may not have the documentation at hand. */
const examples = {
  name: "name: notes",
  version: "version: 0.1.0",
  contract: `contract: ${contractVersions.at(-1)}`,
  description: "description: Keeps notes in files",
  realises: `realises: { nodes: ["org.example.notes:1.0::Note"] }`,
  commands: `commands: [{ observe: [stat, --, "*"] }, { change: [mkdir, --, "*"] }]`,
  environment: "environment: [LANG]",
  reads: "reads: [/proc/net/tcp]",
  writes: `writes: ["{data}/{name}.txt"]`,
  calls: "calls: [systemd]",
  reaches: `reaches: ["registry.example.org:443"]`,
  sees: "sees: service",
  served_by: "served_by: { service: notes, node: plugin }",
  limits: "limits: { deadline: 5 s, memory: 16 MiB }",
  host_checks: "host_checks: { doctor: { programs: [git] } }",
} as const;

const keys = Object.keys(examples);

export function isPluginName(text: string): boolean {
  return /^[a-z][a-z0-9-]{0,62}$/.test(text);
}

function readName(value: unknown): string {
  const name = readText(value, "name");
  if (isPluginName(name)) return name;
  throw new ShapeError("name", `must be lower-case letters, digits and "-", found "${name}"`);
}

function readRealises(value: unknown): Manifest["realises"] {
  const map = optional(value, "realises", (each, path) => readMap(each, path, ["nodes", "edges"]));
  const edges = optional(map?.edges, "realises.edges", readList) ?? [];
  return {
    nodes: optional(map?.nodes, "realises.nodes", readTexts) ?? [],
    edges: edges.map((each, index) => {
      const path = `realises.edges[${index}]`;
      const edge = readMap(each, path, ["type", "side"]);
      return {
        type: readText(edge.type, `${path}.type`),
        side: readOneOf(edge.side, `${path}.side`, ["source", "target"]),
      };
    }),
  };
}

function readCommands(value: unknown): CommandRule[] {
  return (optional(value, "commands", readList) ?? []).map((each, index) => {
    const path = `commands[${index}]`;
    const entries = Object.entries(readMap(each, path, commandKinds));
    if (entries.length !== 1) {
      throw new ShapeError(path, `must have one of the keys ${commandKinds.join(", ")}`);
    }
    const kind = entries[0][0] as CommandRule["kind"];
    const words = readTexts(entries[0][1], `${path}.${kind}`);
    if (words.length === 0) throw new ShapeError(`${path}.${kind}`, "must not be empty");
    words.forEach((word, at) => {
      const why = wordProblem(word, at === words.length - 1);
      if (why) throw new ShapeError(`${path}.${kind}[${at}]`, why);
    });
    return { kind, words };
  });
}

function checkedPattern(pattern: string, path: string, contract: ContractVersion): string {
  const why = patternProblem(pattern, contract);
  if (why) throw new ShapeError(path, why);
  return pattern;
}

function readLookupScope(value: unknown, path: string): "service" | "namespace" {
  return readOneOf(value, path, ["service", "namespace"]);
}

function readServer(value: unknown, contract: number): Manifest["servedBy"] {
  if (contract === 1) throw new ShapeError("served_by", 'needs "contract: 2"');
  const map = readMap(value, "served_by", ["namespace", "service", "node"]);
  const label = (each: unknown, path: string) => {
    const text = readText(each, path);
    if (/^[a-z0-9][a-z0-9-]{0,62}$/.test(text)) return text;
    throw new ShapeError(path, `must be lower-case letters, digits and "-", found "${text}"`);
  };
  const namespace = optional(map.namespace, "served_by.namespace", label) ?? defaultNamespace;
  const ref = { namespace, service: label(map.service, "served_by.service") };
  return { ref, node: readText(map.node, "served_by.node") };
}

function readLimits(value: unknown): Manifest["limits"] {
  const map = optional(
    value,
    "limits",
    (each, path) => readMap(each, path, ["deadline", "memory"]),
  );
  return {
    deadlineMs: optional(map?.deadline, "limits.deadline", readDeadline) ??
      defaultLimits.deadlineMs,
    memoryBytesMax: optional(map?.memory, "limits.memory", readMemory) ??
      defaultLimits.memoryBytesMax,
  };
}

function readDeadline(value: unknown, path: string): number {
  const text = readText(value, path);
  const durationMs = parseDurationMs(text);
  if (durationMs !== undefined && durationMs >= 1 && durationMs <= deadlineMsMax) return durationMs;
  throw new ShapeError(path, `must be a duration of at most 10 m such as "5 s", found "${text}"`);
}

function readMemory(value: unknown, path: string): number {
  const text = readText(value, path);
  const match = text.match(/^(\d+)\s*(KiB|MiB|GiB)$/);
  const units = { KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 } as const;
  const bytes = match ? Number(match[1]) * units[match[2] as keyof typeof units] : 0;
  if (bytes >= 65_536 && bytes <= memoryBytesLimit) return bytes;
  throw new ShapeError(path, `must be a size of 64 KiB to 1 GiB such as "16 MiB", found "${text}"`);
}

function manifestProblem(file: string, error: ShapeError): Problem {
  const [, key] = error.path.match(/^(\w+)/) ?? [];
  const example = key !== undefined && Object.hasOwn(examples, key)
    ? examples[key as keyof typeof examples]
    : undefined;
  return problem("PLUGIN_MANIFEST", {
    what: `Cannot read the manifest "${file}"`,
    where: { subject: file, path: error.path },
    why: error.path === "" ? error.why : `"${error.path}" ${error.why}`,
    fix: `Write it as in this example: ${
      example ?? "{ name: notes, version: 0.1.0, contract: 1 }"
    }`,
  });
}

function isKnown(contract: number): contract is ContractVersion {
  return contractVersions.some((each) => each === contract);
}

/** Returns the problem for a plugin that needs an unsupported contract version. */
function wrongContract(name: string, contract: number): Problem {
  const newest = contractVersions.at(-1)!;
  return problem("PLUGIN_CONTRACT", {
    what: `Cannot use plugin "${name}"`,
    where: { subject: `plugin ${name}` },
    why:
      `It needs version ${contract} of the contract, but this Khutulun supports only versions up to ${newest}`,
    fix: "Use a newer Khutulun, or an older version of the plugin",
  });
}
