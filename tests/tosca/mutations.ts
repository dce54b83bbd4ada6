/** Mutations that imitate typical user mistakes, mostly by changing one scalar of a valid file. */
import { parseYaml, type YamlNode, YamlScalar } from "../../core/yaml/mod.ts";

/** A file with one injected mistake. */
export interface MutatedFile {
  readonly text: string;
  /** The intended file. This is the original file, unless the mutation also substituted another string. */
  readonly meant: string;
  /** The offset of the mutated scalar. */
  readonly start: number;
  /** For a spelling mistake, the correct name and the misspelt name. */
  readonly names?: readonly [right: string, wrong: string];
}

/** Injects a mistake into a file. Returns `undefined` if the file has no suitable position. */
export type Mutation = (text: string, draw: number) => MutatedFile | undefined;

/** Returns the mutated source text of a scalar, or `undefined` if the mutation does not apply. */
type ScalarMutation = (
  scalar: YamlScalar,
  draw: number,
) => string | { readonly string: string } | undefined;

const isName = ({ value }: YamlScalar) => typeof value === "string" && /^[$\w:.-]{3,}$/.test(value);

/** Creates a mutation that misspells names. */
const spelling =
  (change: (name: string, at: number) => string): ScalarMutation => (scalar, draw) => {
    if (!isName(scalar)) return undefined;
    const name = scalar.value as string;
    return JSON.stringify(change(name, draw % (name.length - 1)));
  };

/** Strings that look like numbers, dates or booleans. YAML reads only some of them as strings if they are unquoted. */
const likeNumbers = [
  "0644",
  "1.10",
  "10",
  "1e3",
  "0x1F",
  "0o17",
  "12_000",
  "+49",
  "1.2.3",
  "2025-07-22",
  "12:30",
  "true",
  "no",
  ".inf",
  "007",
];

const scalarMutations: Readonly<Record<string, ScalarMutation>> = {
  "a letter is missing": spelling((name, at) => name.slice(0, at) + name.slice(at + 1)),
  "a letter is doubled": spelling((name, at) =>
    name.slice(0, at) + name.slice(at, at + 1) + name.slice(at)
  ),
  "two letters are swapped": spelling((name, at) =>
    name.slice(0, at) + name[at + 1] + name[at] + name.slice(at + 2)
  ),
  "another letter": spelling((name, at) => `${name.slice(0, at)}x${name.slice(at + 1)}`),
  "a capital": spelling((name) =>
    name[0] === name[0].toUpperCase() ? name.toLowerCase() : name[0].toUpperCase() + name.slice(1)
  ),
  "an ending": spelling((name) => name.endsWith("s") ? name.slice(0, -1) : `${name}s`),
  "quotes around a number or boolean": ({ value, source, start, end }) =>
    value === null || typeof value === "string"
      ? undefined
      : JSON.stringify(source.text.slice(start, end).trim()),
  "no quotes": ({ value, source, start }) =>
    typeof value === "string" && /["']/.test(source.text[start]) && /^[\w.+:-]+$/.test(value)
      ? value
      : undefined,
  "another word for a boolean": ({ value }, draw) =>
    typeof value === "boolean"
      ? (value ? ["yes", "on", "YES"] : ["no", "off", "No"])[draw % 3]
      : undefined,
  "a decimal point": ({ value }) => typeof value === "bigint" ? `${value}.0` : undefined,
  "no blank before a unit": ({ value }) =>
    typeof value === "string" && /^\d+ [A-Za-z]+$/.test(value) ? value.replace(" ", "") : undefined,
  "a unit in other capitals": ({ value }) =>
    typeof value === "string" && /^\d+ [A-Za-z]+$/.test(value)
      ? value === value.toLowerCase() ? value.toUpperCase() : value.toLowerCase()
      : undefined,
  "a string like a number": ({ value }, draw) =>
    typeof value === "string" ? { string: likeNumbers[draw % likeNumbers.length] } : undefined,
};

/** All mutations, keyed by a description of the mistake. */
export const mutations: Readonly<Record<string, Mutation>> = {
  ...Object.fromEntries(
    Object.entries(scalarMutations).map((
      [name, slip],
    ) => [name, (text, draw) => mutateScalar(text, slip, draw)]),
  ),
  "an import is missing": withoutImport,
  "the version is missing": withoutVersion,
};

/** Applies a mutation to a randomly chosen scalar that supports it. */
function mutateScalar(text: string, slip: ScalarMutation, draw: number): MutatedFile | undefined {
  const { value: root } = parseYaml(text, "");
  const made = (root ? scalarsOf(root) : []).flatMap((scalar) => {
    const written = slip(scalar, draw >>> 8);
    return written === undefined ? [] : [{ scalar, written }];
  });
  if (made.length === 0) return undefined;
  const { scalar, written } = made[draw % made.length];
  const { source, start, end } = scalar;
  const put = (each: string) => source.text.slice(0, start) + each + source.text.slice(end);
  if (typeof written !== "string") {
    return { text: put(written.string), meant: put(JSON.stringify(written.string)), start };
  }
  const isName = typeof scalar.value === "string" && written.startsWith('"');
  const names = [scalar.value as string, isName ? JSON.parse(written) : ""] as const;
  return { text: put(written), meant: text, start, ...(isName ? { names } : {}) };
}

/** Removes an import by replacing it with a duplicate of another import. */
function withoutImport(text: string, draw: number): MutatedFile | undefined {
  const { value: root } = parseYaml(text, "");
  const imports = root?.kind === "map" ? root.get("imports") : undefined;
  if (imports?.kind !== "list" || imports.items.length < 2) return undefined;
  const at = draw % imports.items.length;
  const [left, other] = [imports.items[at], imports.items[at === 0 ? 1 : at - 1]];
  if (left.kind !== "scalar" || other.kind !== "scalar") return undefined;
  const { start, end } = left;
  const changed = text.slice(0, start) + text.slice(other.start, other.end) + text.slice(end);
  return { text: changed, meant: text, start };
}

/** Removes the `tosca_definitions_version` line. */
function withoutVersion(meant: string): MutatedFile | undefined {
  const text = meant.replace(/^tosca_definitions_version: .*\n/m, "");
  const { value: root } = parseYaml(text, "");
  if (text === meant || root?.kind !== "map" || root.entries.length === 0) return undefined;
  return { text, meant, start: root.entries[0].key.start };
}

/** Returns all single-line scalar keys and values, excluding aliases. */
function scalarsOf(node: YamlNode): YamlScalar[] {
  if (node.alias) return [];
  if (node instanceof YamlScalar) {
    const isOneLine = !node.source.text.slice(node.start, node.end).includes("\n");
    return isOneLine && node.start < node.end ? [node] : [];
  }
  if (node.kind === "list") return node.items.flatMap(scalarsOf);
  return node.entries.flatMap(({ key, value }) => [...scalarsOf(key), ...scalarsOf(value)]);
}
