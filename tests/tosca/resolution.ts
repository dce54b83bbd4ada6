import { deepEqual } from "node:assert/strict";
import { Float, formatProblem } from "../../core/base/mod.ts";
import { type Clout, isDeferred, Scalar, type Value } from "../../core/clout/mod.ts";
import { compile, memoryFiles } from "../../core/tosca/mod.ts";

/** The expected result of compiling a template, derived from the specification. */
export interface Resolution {
  /** Additional files. Files whose names start with `inner` are available for substitution. */
  readonly files?: Readonly<Record<string, string>>;
  readonly inputs?: Readonly<Record<string, string | number>>;
  /** The relationships in order, formatted as `source requirement target`. */
  readonly edges?: readonly string[];
  /** The node count of each node template. */
  readonly counts?: Readonly<Record<string, number>>;
  /** The output values, with `?` for a value that is deferred to run time. */
  readonly outputs?: Readonly<Record<string, unknown>>;
  /** The substitutions (`node: template`) and their inner relationships (`node.source requirement target`). */
  readonly inside?: readonly string[];
  /** The error codes, in order. If omitted, no errors are expected. */
  readonly errors?: readonly string[];
  /** The warning codes that must be reported. */
  readonly warns?: readonly string[];
}

/** The type definitions that every test template imports. */
const types = `tosca_definitions_version: tosca_2_0
capability_types:
  Host: { properties: { slots: { type: integer, default: 2 }, memory: { type: float, default: 4.0 } }, attributes: { load: { type: float } } }
  Link: {}
relationship_types:
  HostedOn: { properties: { rank: { type: integer, default: 0 }, note: { type: string, required: false } }, attributes: { since: { type: string } } }
  LinksTo: { properties: { number: { type: integer, default: 0 } } }
node_types:
  Machine:
    properties: { name: { type: string, default: m }, zone: { type: string, default: eu }, size: { type: integer, default: 1 } }
    attributes: { address: { type: string }, load: { type: float } }
    capabilities: { host: { type: Host } }
  Big: { derived_from: Machine }
  Program:
    properties: { port: { type: integer, default: 80 }, label: { type: string, required: false } }
    capabilities: { link: { type: Link } }
    requirements:
      - host: { capability: Host, node: Machine, relationship: HostedOn, count_range: [ 0, UNBOUNDED ] }
      - peer: { capability: Link, relationship: LinksTo, count_range: [ 0, UNBOUNDED ] }
  Ranged:
    requirements:
      - host: { capability: Host, node: Machine, relationship: HostedOn, count_range: [ 1, 2 ] }
`;

const head =
  "tosca_definitions_version: tosca_2_0\nimports: [ { url: types.yaml } ]\nservice_template:\n";

/** Registers a test that compiles a template and compares the result with `wanted`. */
export function resolves(title: string, template: string, wanted: Resolution): void {
  Deno.test(`compile() ${title}`, async () => {
    const found = await resolve(template, wanted);
    const { warns, ...rest } = wanted;
    const { files: _, inputs: _inputs, ...facts } = { errors: [], ...rest };
    const seen = Object.fromEntries(
      Object.keys(facts).map((key) => [key, found[key as keyof typeof found]]),
    );
    deepEqual(seen, facts, found.text);
    for (const each of warns ?? []) {
      if (!found.warnings.includes(each)) throw new Error(`no ${each} in ${found.text}`);
    }
  });
}

async function resolve(template: string, { files = {}, inputs = {} }: Resolution) {
  const all = new Map([["types.yaml", types], ["main.yaml", head + template]]);
  for (const [path, text] of Object.entries(files)) all.set(path, head + text);
  const source = memoryFiles(all);
  const { value, problems } = await compile({
    files: source,
    entry: "main.yaml",
    profiles: [],
    inputs,
    substitutes: Object.keys(files).filter((each) => each.startsWith("inner")).map((entry) => ({
      files: source,
      entry,
    })),
  });
  const codes = (severity: string) =>
    problems.filter((each) => each.severity === severity).map(({ code }): string => code);
  return {
    text: problems.map(formatProblem).join("\n"),
    errors: codes("error"),
    warnings: codes("warning"),
    edges: value && edgesOf(value),
    counts: value && countsOf(value),
    outputs: value && Object.fromEntries([...value.service.outputs].map(([k, v]) => [k, plain(v)])),
    inside: value && insidesOf(value),
  };
}

function edgesOf({ vertexes }: Clout): string[] {
  return [...vertexes.values()].flatMap(({ id, edges }) =>
    edges.map(({ name, target }) => `${id} ${name} ${target}`)
  );
}

function countsOf({ vertexes }: Clout): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { name } of vertexes.values()) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

function insidesOf({ vertexes }: Clout): string[] {
  return [...vertexes.values()].flatMap(({ id, substitution }) =>
    substitution?.service
      ? [
        `${id}: ${substitution.template}`,
        ...edgesOf(substitution.service),
        ...insidesOf(substitution.service),
      ]
      : []
  );
}

function plain(value: Value): unknown {
  if (isDeferred(value)) return "?";
  if (typeof value === "bigint") return Number(value);
  if (value instanceof Float) return value.value;
  if (value instanceof Scalar) return String(value);
  if (value instanceof Map) return Object.fromEntries([...value].map(([k, v]) => [k, plain(v)]));
  return Array.isArray(value) ? value.map(plain) : value;
}
