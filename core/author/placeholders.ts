import type { Json, JsonObject } from "../base/mod.ts";
import type { HostPaths } from "../plugin/mod.ts";

/** The directories of the simulated host on which test cases run. */
export const paths: HostPaths = {
  units: "/etc/systemd/system",
  unitsLinked: false,
  quadlets: "/etc/containers/systemd",
  data: "/var/lib/khutulun/data",
  runtime: "/run/khutulun",
  logs: "/var/log/khutulun",
};

/** The directory on shared storage in which items keep files. */
export const keptPath = "/srv/khutulun/kept";

/** Returns the placeholders of test cases with their values: the host's directories and the first item's name. */
function placeholders(name: string): (readonly [string, string])[] {
  const { units, quadlets = "", data, runtime, logs } = paths;
  const places = { units, quadlets, data, runtime, logs, kept: keptPath, name };
  return Object.entries(places).map(([word, text]) => [`{${word}}`, text] as const);
}

/** Replaces placeholders such as `{data}` and `{name}` with their values. */
export function expandPlaceholders<T>(value: T, name: string): T {
  return mapTexts(value as Json, replacing(placeholders(name))) as T;
}

/** Replaces directories and the first item's name with placeholders, so that a recording works on other machines. */
export function insertPlaceholders<T>(value: T, name: string): T {
  const found = placeholders(name).map(([word, text]) => [text, word] as const);
  // Replace the longest value first, because one value can contain another.
  return mapTexts(value as Json, replacing(found.sort(([a], [b]) => b.length - a.length))) as T;
}

function replacing(pairs: readonly (readonly [string, string])[]): (text: string) => string {
  return (text) => pairs.reduce((result, [from, to]) => result.replaceAll(from, to), text);
}

function mapTexts(value: Json, change: (text: string) => string): Json {
  if (typeof value === "string") return change(value);
  if (Array.isArray(value)) return value.map((each) => mapTexts(each, change));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value as JsonObject);
  return Object.fromEntries(entries.map(([key, each]) => [change(key), mapTexts(each, change)]));
}
