import type { Json, JsonObject } from "../base/mod.ts";
import type { ClaimWanted } from "../plan/mod.ts";
import {
  join,
  omitUndefined,
  optional,
  readInteger,
  readList,
  readMap,
  readOneOf,
  readText,
  readTextMap,
  readTexts,
  ShapeError,
} from "./_shape.ts";
import type {
  ContractVersion,
  ItemResponse,
  Phase,
  Response,
  TimedLines,
  Verb,
} from "./contract.ts";
import { readResource } from "./resource.ts";

const phases: readonly Phase[] = [
  ...["pending", "starting", "ready", "degraded", "failed", "stopped", "absent"] as const,
];

const timed: readonly TimedLines[] = ["timed", "journal"];

/** Verbs whose response must include every requested item. */
const completeVerbs: readonly Verb[] = ["reconcile", "observe", "remove"];

const againAfterMsMax = 3_600_000;

/**
 * Validates a plugin's response. Each requested item may appear at most once, and must appear if the verb is in
 * `completeVerbs`. Throws a `ShapeError` if the response is invalid.
 */
export function readResponse(
  value: unknown,
  verb: Verb,
  ids: readonly string[],
  contract: ContractVersion,
): Response {
  const map = readMap(value, "", ["items"]);
  const items = readList(map.items, "items").map((each, index) =>
    readItemResponse(each, `items[${index}]`, contract)
  );
  const wanted = new Set(ids);
  const seen = new Set<string>();
  items.forEach(({ id }, index) => {
    if (!wanted.has(id)) {
      throw new ShapeError(`items[${index}].id`, `"${id}" is not in the request`);
    }
    if (seen.has(id)) throw new ShapeError(`items[${index}].id`, `"${id}" is answered twice`);
    seen.add(id);
  });
  const missing = completeVerbs.includes(verb) ? ids.find((id) => !seen.has(id)) : undefined;
  if (missing !== undefined) throw new ShapeError("items", `has no answer for "${missing}"`);
  return { items };
}

const itemKeys = [
  ...["id", "phase", "why", "attributes", "owned", "claims", "needsCommands", "command", "again"],
  "data",
];

/**
 * Validates one item's answer. A contract 1 plugin sends newer fields inside `data`, because agents that support only
 * contract 1 reject unknown keys.
 */
function readItemResponse(
  value: unknown,
  path: string,
  contract: ContractVersion,
): ItemResponse {
  const map = readMap(value, path, contract === 1 ? itemKeys : [...itemKeys, "fix"]);
  const at = (key: string) => join(path, key);
  const list = <T>(key: string, read: (value: unknown, path: string) => T) =>
    optional(map[key], at(key), readList)?.map((each, index) => read(each, `${at(key)}[${index}]`));
  return omitUndefined({
    id: readText(map.id, at("id")),
    phase: optional(map.phase, at("phase"), (each, where) => readOneOf(each, where, phases)),
    why: optional(map.why, at("why"), readText),
    fix: contract === 1 ? readFix(map.data) : optional(map.fix, at("fix"), readText),
    ended: readExit(map.data),
    attributes: optional(map.attributes, at("attributes"), readMap) as JsonObject | undefined,
    owned: list("owned", readResource),
    claims: list("claims", readClaim),
    needsCommands: list("needsCommands", readText),
    command: optional(map.command, at("command"), readCommand),
    again: optional(map.again, at("again"), readAgain),
    data: map.data as Json | undefined,
  });
}

function readFix(data: unknown): string | undefined {
  const { fix } = Object(data) as { readonly fix?: unknown };
  return typeof fix === "string" ? fix : undefined;
}

function readExit(data: unknown): ItemResponse["ended"] {
  const { how, exitCode } = Object(Object(data).ended) as Record<string, unknown>;
  if (typeof how !== "string") return undefined;
  return { how, ...(typeof exitCode === "number" && { exitCode }) };
}

function readClaim(value: unknown, path: string): ClaimWanted {
  const map = readMap(value, path, ["name", "kind", "want"]);
  const want = readMap(map.want, `${path}.want`, ["key", "range"]);
  return {
    name: readText(map.name, `${path}.name`),
    kind: readText(map.kind, `${path}.kind`),
    want: want.range === undefined
      ? { key: readText(want.key, `${path}.want.key`) }
      : { range: readRange(want.range, `${path}.want.range`) },
  };
}

function readRange(value: unknown, path: string): readonly [number, number] {
  const [from, to, ...others] = readList(value, path);
  const first = readInteger(from, `${path}[0]`, 0, Number.MAX_SAFE_INTEGER);
  const last = readInteger(to, `${path}[1]`, first, Number.MAX_SAFE_INTEGER);
  if (others.length > 0) throw new ShapeError(path, "must have exactly two numbers");
  return [first, last];
}

function readCommand(value: unknown, path: string): NonNullable<ItemResponse["command"]> {
  const map = readMap(value, path, ["argv", "env", "cwd", "lines"]);
  const argv = readTexts(map.argv, `${path}.argv`);
  if (argv.length === 0) throw new ShapeError(`${path}.argv`, "must not be empty");
  return omitUndefined({
    argv,
    env: optional(map.env, `${path}.env`, readTextMap),
    cwd: optional(map.cwd, `${path}.cwd`, readText),
    lines: optional(map.lines, `${path}.lines`, (each, where) => readOneOf(each, where, timed)),
  });
}

function readAgain(value: unknown, path: string): true | { readonly afterMs: number } {
  if (value === true) return true;
  const map = readMap(value, path, ["afterMs"]);
  return { afterMs: readInteger(map.afterMs, `${path}.afterMs`, 0, againAfterMsMax) };
}
