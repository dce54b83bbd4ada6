import { parseYaml } from "./read.ts";
import { stringOf } from "./tree.ts";

/**
 * Returns the string under a plain key of a document's top-level map, in any YAML style. For speed, a document in the usual block
 * style is not parsed.
 */
export function topLevelString(text: string, key: string): string | undefined {
  if (!text.includes(key)) return undefined;
  const onLine = text.match(new RegExp(`^${key}:[ \\t]+["']?(\\w[^\\s"'#]*)`, "m"))?.[1];
  const isBlock = /^\w+:/.test(text.match(/^[ \t]*[^\s#].*/m)?.[0] ?? "");
  const hasKey = new RegExp(`^(\\? +)?["']?${key}\\b`, "m").test(text);
  if (isBlock && (onLine !== undefined || !hasKey)) return onLine;
  const { value } = parseYaml(text, "");
  const found = value?.kind === "map" ? value.entry(key)?.value : undefined;
  return (found && stringOf(found)) ?? onLine;
}
