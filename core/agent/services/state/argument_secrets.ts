/**
 * Secrets in arguments: `{ $secret: NAME }` in the `command` or `entrypoint` of a program, or in the `command` of its health check.
 *
 * 1. The compiler leaves the call in the graph.
 * 2. The agent evaluates the call to a mark: the name between two NUL characters, which no real argument can contain. The item's
 *    property `secret_arguments` lists the valid names, and the directory with their files.
 * 3. The host replaces each mark when it starts the program (`plugins-wasm/_shared/secret_arguments.ts`) or runs the check.
 */
import { isDnsLabel, shellQuote } from "../../../base/mod.ts";
import { Call, type Clout, hasType, type Value, type Vertex } from "../../../clout/mod.ts";
import { directChecks, hasTrait, type Item } from "../../../plugin/mod.ts";
import { isSecretCall } from "./script_secrets.ts";

export const healthCheckType = "org.khutulun:1.0::HealthCheck";

const delimiter = "\0";
const argumentProperties = ["command", "entrypoint"];

/** The functions that copy a mark unchanged to their result. */
const joiningFunctions = ["concat", "join"];

type SecretArguments = { readonly directory: string; readonly names: readonly string[] };

type Values = ReadonlyMap<string, Value>;

/** Whether the instances of a node can have secrets in their arguments. */
export function takesSecretArguments(node: Pick<Item, "types">): boolean {
  return hasType(node, "org.khutulun:1.0::Process") || hasTrait(node, "mountsFiles");
}

/** Replaces the `$secret` calls in the properties of a program or a health check with marks. */
export function withSecretMarks(properties: Values, onName?: (name: string) => void): Values {
  const mark = (value: Value): Value => {
    if (Array.isArray(value)) return value.map(mark);
    if (!(value instanceof Call)) return value;
    if (joiningFunctions.includes(value.name)) return new Call(value.name, value.args.map(mark));
    const [name] = value.args;
    if (!isSecretCall(value) || typeof name !== "string" || !isDnsLabel(name)) {
      return value;
    }
    onName?.(name);
    return `${delimiter}${name}${delimiter}`;
  };
  const marked = argumentProperties.filter((key) => properties.has(key))
    .map((key) => [key, mark(properties.get(key)!)] as const);
  return new Map([...properties, ...marked]);
}

/** Whether the arguments of a program or a health check have a `$secret` call that cannot become a mark. */
export function hasInvalidSecret(properties: Values): boolean {
  const hasCall = (value: Value | undefined): boolean =>
    value instanceof Call
      ? isSecretCall(value) || value.args.some(hasCall)
      : Array.isArray(value) && value.some(hasCall);
  const marked = withSecretMarks(properties);
  return argumentProperties.some((key) => hasCall(marked.get(key)));
}

/** Returns the secrets in the arguments of a node's program and health check. */
export function argumentSecretsOf({ service }: Clout, vertex: Vertex): string[] {
  if (!takesSecretArguments(vertex)) return [];
  const isTarget = (target: string): boolean =>
    (service.groups.find(({ name }) => name === target)?.members ?? [target]).includes(vertex.name);
  const checks = service.policies.filter(({ targets, types }) =>
    types.includes(healthCheckType) && targets.some(isTarget)
  );
  const names = new Set<string>();
  for (const each of [vertex, ...checks]) withSecretMarks(each.properties, (it) => names.add(it));
  return [...names].sort();
}

export function secretArgumentsOf(
  item: Pick<Item, "types" | "properties" | "own">,
): SecretArguments | undefined {
  if (!takesSecretArguments(item) || item.own?.includes("secret_arguments")) return undefined;
  return item.properties.secret_arguments as SecretArguments | undefined;
}

/** Returns the names in the marks of a command. */
export function markedNames(words: readonly string[]): string[] {
  return [...new Set(words.flatMap((word) => word.split(delimiter).filter((_, at) => at % 2)))];
}

/** Replaces each mark of an argument with the result of `valueOf`, and each other part with the result of `textOf`. */
export function replaceMarks(
  word: string,
  valueOf: (name: string) => string,
  textOf = (text: string): string => text,
): string {
  return word.split(delimiter).map((part, at) => (at % 2 ? valueOf : textOf)(part)).join("");
}

/**
 * Returns the file with the value that a secret had at the instance's latest start. Health checks prefer this file, because a
 * running program does not know a new value. The start script writes the file.
 */
export function startValueFile(name: string): string {
  return `.started.${name}`;
}

/** Returns a command that reads the secrets of a health check, and then runs `prefix` followed by the check's words. */
export function insertingCommand(
  directory: string,
  prefix: readonly string[],
  words: readonly string[],
): string[] {
  const names = markedNames(words);
  // The dot preserves a value's final line breaks.
  const reading = names.map((name, at) =>
    `khutulun_${at}=$({ /bin/cat "$0"/${startValueFile(name)} 2>/dev/null || ` +
    `/bin/cat "$0"/${name}; } && echo .) || exit; `
  );
  const quoted = words.map((word) =>
    replaceMarks(word, (name) => `"\${khutulun_${names.indexOf(name)}%.}"`, shellQuote)
  );
  return [
    "/bin/sh",
    "-c",
    `${reading.join("")}exec "$@" ${quoted.join(" ")}`,
    directory,
    ...prefix,
  ];
}

/** Disables the events of a prefix that enters a container, because the journal records the arguments of an event's sender. */
export function withoutEvents(prefix: readonly string[]): readonly string[] {
  const [engine, verb] = directChecks.enter;
  const at = prefix.findIndex((word, index) => word === engine && prefix[index + 1] === verb);
  const option = "--events-backend=none";
  return at < 0 || prefix.includes(option) ? prefix : prefix.toSpliced(at + 2, 0, option);
}
