import { parseDurationMs } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { duration, float, size, type TemplatePath } from "../draft/mod.ts";
import { parseSegments, splitWords } from "./segments.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, isTrue, itemsOf, pairsOf, textOf } from "./tree.ts";

/** Converters for a service's command, user, labels, restart policy, health check and resource limits. */
export const runtimeKeys: KeyImports = {
  command: words("command"),
  entrypoint: words("entrypoint"),
  working_dir: text("working_directory"),
  user: text("user"),
  cap_add: texts("add_capabilities"),
  cap_drop: texts("drop_capabilities"),

  labels(service, value) {
    const labels = pairsOf(value);
    for (const { name, value: given, at } of labels) {
      const key = service.key(name, at);
      service.node.map("labels").set(key, service.text(given));
      service.context.draft.recordOrigin(at, service.node.at("properties", "labels", key));
    }
    const place = service.node.at("properties", "labels");
    const reader = labels.map(({ name }) =>
      /^(traefik|caddy|homepage|com\.centurylinklabs\.watchtower)\b/.exec(name)?.[1]
    )
      .find((name) => name !== undefined);
    if (reader) {
      service.addNote(
        "decide",
        value,
        `${reader} reads labels through the socket of the container engine`,
        {
          place,
          fix:
            "If you do not mount that socket, move these settings to the program's own configuration",
        },
      );
    }
    return place;
  },

  devices(service, value) {
    const devices = itemsOf(value).map((item) =>
      item.kind === "map"
        ? [get(item, "source"), get(item, "target")].map((each) => textOf(each)).filter((each) =>
          each
        ).join(":")
        : textOf(item) ?? ""
    );
    return service.set(
      "devices",
      devices.map((each) => service.context.variables.text(each, value)),
    );
  },

  restart(service, value) {
    const given = service.context.variables.resolve(value, service.name) ?? "no";
    const [policy, most] = given.split(":");
    if (service.context.jobs.has(service.name)) {
      return retries(service, value, policy, Number(most));
    }
    if (/^(no|false)$/.test(policy)) return service.set("restart", "no");
    const place = service.set("restart", policy === "on-failure" ? policy : "always");
    if (Number(most) > 0) {
      service.context.draft.policy(`${service.node.name}-restarts`, "Restart", service.node.name, {
        limit: Number(most) + 1,
      });
    }
    return place;
  },

  stop_grace_period: durationProperty("stop_timeout"),
  mem_limit: sizeProperty("memory_limit"),
  mem_reservation: sizeProperty("memory"),
  cpus: cpuProperty("cpu_limit"),
  healthcheck,
};

/** Converts a job's restart policy to a limited number of retries, so that dependent services do not wait forever. */
function retries(
  service: ServiceImport,
  value: YamlNode,
  policy: string,
  most: number,
): TemplatePath | void {
  if (/^(no|false)$/.test(policy)) return;
  const place = service.set("retries", most > 0 ? most : defaultRetries);
  if (most > 0) return place;
  const what = `other services wait for this job, so it is retried at most ${defaultRetries} times`;
  service.addNote("differs", value, what, { place });
  return place;
}

function words(property: string): KeyImport {
  return (service, value) => {
    const { variables } = service.context;
    if (value.kind === "list") {
      return service.set(
        property,
        value.items.map((item) => service.text(item)),
      );
    }
    const line = textOf(value);
    if (line === undefined) return;
    return service.set(property, splitWords(line).map((word) => variables.text(word, value)));
  };
}

function text(property: string): KeyImport {
  return (service, value) => service.set(property, service.text(value));
}

function texts(property: string): KeyImport {
  return (service, value) =>
    service.set(property, itemsOf(value).map((item) => service.text(item)));
}

/**
 * Returns a converter for a quantity. Variables are substituted at import time, because a quantity cannot contain an
 * input.
 */
function quantity(property: string, read: (text: string) => Writable | undefined): KeyImport {
  return (service, value) => {
    const given = service.context.variables.resolve(value, service.name);
    if (given === undefined || given === "" || given === "0") return;
    const found = read(given);
    if (found !== undefined) return service.set(property, found);
    service.addNote(
      "lost",
      value,
      `"${given}" for ${property.replaceAll("_", " ")}: the value is invalid`,
    );
  };
}

export function sizeProperty(property: string): KeyImport {
  return quantity(property, size);
}

export function cpuProperty(property: string): KeyImport {
  return quantity(property, float);
}

function durationProperty(property: string): KeyImport {
  return quantity(property, toDuration);
}

export function toDuration(text: string): string | undefined {
  const milliseconds = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  return milliseconds === undefined ? undefined : duration(milliseconds);
}

/** Docker's default timeout and interval for health checks. */
const defaultWaitMs = 30_000;
/** Docker's default number of consecutive failures before a container is unhealthy. */
const defaultRetries = 3;

function healthcheck(service: ServiceImport, value: YamlNode): TemplatePath | void {
  const command = healthCommand(service, get(value, "test"));
  if (isTrue(get(value, "disable")) || command?.length === 0) return service.node.at();
  const settled = (key: string) => service.context.variables.resolve(get(value, key), service.name);
  const spans = (key: string) => parseDurationMs(settled(key) ?? "");
  if (!command) {
    // The importer cannot see a health check that the image defines.
    if (entriesOf(value).every(({ name }) => name === "disable")) return service.node.at();
    service.addNote(
      "lost",
      value,
      "the health check has no command, and the one in the image cannot be imported",
    );
    return;
  }
  const interval = spans("interval");
  const retries = Number(settled("retries")) || defaultRetries;
  // Docker tolerates `retries` consecutive failures, so that time counts towards the start period.
  const start = (spans("start_period") ?? 0) +
    retries * (interval ?? defaultWaitMs);
  return service.context.draft.policy(
    `${service.node.name}-answers`,
    "HealthCheck",
    service.node.name,
    {
      command,
      inside: true,
      ...(interval && { interval: duration(interval) }),
      timeout: duration(spans("timeout") || defaultWaitMs),
      start: duration(start),
      // `restart` is not a compose key. The quadlet import sets it for `HealthOnFailure`.
      ...(isTrue(get(value, "restart")) && { restart_after: retries }),
    },
  );
}

/**
 * Returns a health check's command, using a shell only if the command needs one. An empty array means that the check is
 * disabled.
 */
function healthCommand(
  service: ServiceImport,
  test: YamlNode | undefined,
): readonly Writable[] | undefined {
  if (!test) return undefined;
  const items = itemsOf(test);
  const kind = test.kind === "list" ? textOf(items[0]) : "CMD-SHELL";
  if (kind === "NONE") return [];
  if (kind !== "CMD-SHELL") {
    return (kind === "CMD" ? items.slice(1) : items).map((item) => service.text(item));
  }
  const line = test.kind === "list" ? items.slice(1).map(textOf).join(" ") : textOf(test) ?? "";
  const simple = line.replace(/\s*\|\|\s*exit\s+1\s*$/, "");
  const bare = parseSegments(simple).filter((piece) => typeof piece === "string").join("");
  if (/[|&;<>()$`*?!\n~#]/.test(bare)) {
    return ["sh", "-c", service.context.variables.text(line, test)];
  }
  return splitWords(simple).map((word) => service.context.variables.text(word, test));
}
