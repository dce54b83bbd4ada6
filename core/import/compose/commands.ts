/** Converts the commands of a service: `command`, `entrypoint` and `healthcheck`. */
import { parseDurationMs } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { duration, type TemplatePath } from "../draft/mod.ts";
import { withSecrets } from "./argument_secrets.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { withoutPasswords } from "./shell_script.ts";
import { entriesOf, get, ignore, isTrue, itemsOf, peek, textOf } from "./tree.ts";

export const commandKeys: KeyImports = {
  command: words("command"),
  entrypoint: words("entrypoint"),
  healthcheck,
};

/** Docker's default timeout and interval for health checks. */
const defaultWaitMs = 30_000;
/** Docker's default number of consecutive failures before a container is unhealthy. */
const defaultRetries = 3;
/** The minimum start period. Unlike Docker's period, ours includes podman's start, and a deploy fails after it. */
const startMinMs = 30_000;

function words(property: string): KeyImport {
  return (service, value) => {
    const before = property === "command" ? itemsOf(get(service.definition, "entrypoint")) : [];
    // The words of a command in string form have the position of the whole string. An input would not be split.
    const wasSplit = itemsOf(value).some(({ start }) => start === value.start);
    return service.set(
      property,
      convertWords(service, property, itemsOf(value), before, !wasSplit),
    );
  };
}

function convertWords(
  service: ServiceImport,
  key: string,
  items: readonly YamlNode[],
  before: readonly YamlNode[],
  allowsInputs: boolean,
): readonly Writable[] {
  const texts = [...before, ...items].map((item) => peek(item) ?? "");
  // A login shell (-l) or an interactive shell (-i) sources files, which can change variables.
  const isShell = /(^|\/)(ba|a|da)?sh$/.test(texts[0] ?? "") &&
    /^-[a-z]*c[a-z]*$/.test(texts[1] ?? "") && !/[il]/.test(texts[1]);
  return items.map((item, index) => {
    const script = isShell && before.length + index === 2
      ? withoutPasswords(service, item)
      : undefined;
    return script ?? withSecrets(service, item, key, index) ??
      (allowsInputs ? service.context.inputs.text(item) : service.text(item));
  });
}

function healthcheck(service: ServiceImport, value: YamlNode): TemplatePath | void {
  const test = itemsOf(get(value, "test"));
  if (isTrue(get(value, "disable")) || textOf(test[0]) === "NONE") {
    ignore(value);
    return service.node.addArguments("--no-healthcheck");
  }
  if (test.length === 0) {
    if (entriesOf(value).every(({ name }) => name === "disable")) return;
    const what =
      "the health check has no command, and the check in the image does not affect readiness";
    return service.addNote("differs", value, what, { fix: 'Add "test" to the health check' });
  }
  const command = peek(test[0]) === "CMD-SHELL"
    ? [
      "/bin/sh",
      "-c",
      ...test.slice(1).map((item, index) =>
        withoutPasswords(service, item) ?? withSecrets(service, item, "healthcheck", index) ??
          service.text(item)
      ),
    ]
    : convertWords(service, "healthcheck", test.slice(1), [], false);
  const spanMs = (key: string) => {
    const node = get(value, key);
    return parseDurationMs(peek(node) ?? "") === undefined
      ? undefined
      : parseDurationMs(textOf(node)!);
  };
  // The agent checks a starting container at short intervals anyway.
  ignore(get(value, "start_interval"));
  const interval = spanMs("interval") || undefined;
  const retries = Number(textOf(get(value, "retries"))) || defaultRetries;
  // Docker tolerates `retries` consecutive failures, so that time counts towards the start period.
  const start = (spanMs("start_period") ?? 0) + retries * (interval ?? defaultWaitMs);
  const { name } = service.node;
  return service.context.draft.policy(`${name}-answers`, "HealthCheck", name, {
    command,
    inside: true,
    ...(interval && { interval: duration(interval) }),
    timeout: duration(spanMs("timeout") || defaultWaitMs),
    start: duration(Math.max(start, startMinMs)),
    // `restart` is not a compose key. The quadlet import sets it for `HealthOnFailure`.
    ...(isTrue(get(value, "restart")) && { restart_after: retries }),
  });
}
