/**
 * Converts the passwords in an argument to `$secret` calls. Compose has already interpolated the text and split it into words, so
 * the program gets the same arguments as under Docker.
 */
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal } from "../draft/mod.ts";
import { noteSecretValue, secretBytesMax } from "./environment.ts";
import { usesOf, type VariableUse } from "./load/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { ignore, peek } from "./tree.ts";
import { notePossiblePasswords } from "./unconverted.ts";
import { valueOf } from "./variable_uses.ts";

/** Converts the argument at `index` of a setting. Returns `undefined` if it has no password, or if no secret can hold it. */
export function withSecrets(
  service: ServiceImport,
  node: YamlNode,
  key: string,
  index: number,
): Writable | undefined {
  const { passwords, secrets } = service.context;
  const text = peek(node) ?? "";
  const likely = passwords.usesIn(node);
  for (const { name } of usesOf(node)) secrets.seen.add(name);
  const uses = usesOf(node).filter((use) => likely.includes(use) || secrets.given.has(use.name));
  if (uses.length === 0 || new TextEncoder().encode(text).length > secretBytesMax) return undefined;
  ignore(node);
  const reader = [service.name, key, String(index)];
  const store = (parts: readonly string[], kind: string, value: string, source: string): string => {
    const secret = secrets.store(parts.join("-"), [kind, ...parts], value, reader);
    noteSecretValue(service, node, service.node.at("properties"), secret, source);
    return secret;
  };
  // The splitting has removed quotes or backslashes from the value, or has divided it into several words.
  if (uses.some(({ isPartial }) => isPartial)) {
    const source = `word ${index + 1} of "${key}" in ${service.name}`;
    return { $secret: store(reader, "argument", text, source) };
  }
  const secretOf = (use: VariableUse): string => {
    if (secrets.given.has(use.name)) return secrets.useFor(use.name)!.secret;
    const value = valueOf(use, node);
    // A default or an alternative value can differ between two uses of a variable.
    const isOwnValue = /^(shell|file)$/.test(use.origin) && !use.operator?.endsWith("+");
    return isOwnValue ? store([use.name], "variable", value, use.name) : store(
      [...reader, String(uses.indexOf(use))],
      "argument",
      value,
      `\${${use.name}…} in "${key}"`,
    );
  };
  const parts: Writable[] = [];
  let end = 0;
  for (const use of uses) {
    if (use.start > end) parts.push(literal(text.slice(end, use.start)));
    parts.push({ $secret: secretOf(use) });
    end = use.end;
  }
  if (end < text.length) parts.push(literal(text.slice(end)));
  const remaining = passwords.suspectedUsesIn(node).filter((use) => !uses.includes(use));
  notePossiblePasswords(service.context, node, service.name, remaining);
  return parts.length === 1 ? parts[0] : { $concat: parts };
}
