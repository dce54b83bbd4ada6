import { parseDurationMs } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { duration, float, type Place, size } from "../draft/mod.ts";
import { piecesOf, wordsOf } from "./pieces.ts";
import type { KeyImport, KeyImports, Service } from "./service.ts";
import { entriesOf, get, isTrue, itemsOf, pairsOf, textOf } from "./tree.ts";

/** Converters for a service's command, user, labels, restart policy, health check and resource limits. */
export const runningKeys: KeyImports = {
  command: words("command"),
  entrypoint: words("entrypoint"),
  working_dir: text("working_directory"),
  user: text("user"),
  cap_add: texts("add_capabilities"),
  cap_drop: texts("drop_capabilities"),

  labels(it, value) {
    const labels = pairsOf(value);
    for (const { name, value: given, at } of labels) {
      const key = it.key(name, at);
      it.node.map("labels").set(key, it.text(given));
      it.whole.draft.became(at, it.node.at("properties", "labels", key));
    }
    const place = it.node.at("properties", "labels");
    const reader = labels.map(({ name }) =>
      /^(traefik|caddy|homepage|com\.centurylinklabs\.watchtower)\b/.exec(name)?.[1]
    )
      .find((name) => name !== undefined);
    if (reader) {
      it.say("decide", value, `${reader} reads labels through the socket of the container engine`, {
        place,
        fix: "Without that socket, say the same in its own configuration",
      });
    }
    return place;
  },

  devices(it, value) {
    const devices = itemsOf(value).map((item) =>
      item.kind === "map"
        ? [get(item, "source"), get(item, "target")].map((each) => textOf(each)).filter((each) =>
          each
        ).join(":")
        : textOf(item) ?? ""
    );
    return it.set("devices", devices.map((each) => it.whole.variables.text(each, value)));
  },

  restart(it, value) {
    const given = it.whole.variables.settled(value, it.name) ?? "no";
    const [policy, most] = given.split(":");
    if (it.whole.jobs.has(it.name)) return retries(it, value, policy, Number(most));
    if (/^(no|false)$/.test(policy)) return it.set("restart", "no");
    const place = it.set("restart", policy === "on-failure" ? policy : "always");
    if (Number(most) > 0) {
      it.whole.draft.policy(`${it.node.name}-restarts`, "Restart", it.node.name, {
        limit: Number(most) + 1,
      });
    }
    return place;
  },

  stop_grace_period: span("stop_timeout"),
  mem_limit: amount("memory_limit"),
  mem_reservation: amount("memory"),
  cpus: part("cpu_limit"),
  healthcheck,
};

/** Converts a job's restart policy to a limited number of retries, so that dependent services do not wait forever. */
function retries(it: Service, value: YamlNode, policy: string, most: number): Place | void {
  if (/^(no|false)$/.test(policy)) return;
  const place = it.set("retries", most > 0 ? most : usualRetries);
  if (most > 0) return place;
  const what = `others wait for its end: it is tried ${usualRetries} times more where it fails`;
  it.say("differs", value, what, { place });
  return place;
}

function words(property: string): KeyImport {
  return (it, value) => {
    const { variables } = it.whole;
    if (value.kind === "list") return it.set(property, value.items.map((item) => it.text(item)));
    const line = textOf(value);
    if (line === undefined) return;
    return it.set(property, wordsOf(line).map((word) => variables.text(word, value)));
  };
}

function text(property: string): KeyImport {
  return (it, value) => it.set(property, it.text(value));
}

function texts(property: string): KeyImport {
  return (it, value) => it.set(property, itemsOf(value).map((item) => it.text(item)));
}

/**
 * Returns a converter for a quantity. Variables are substituted at import time, because a quantity cannot contain an
 * input.
 */
function quantity(property: string, read: (text: string) => Writable | undefined): KeyImport {
  return (it, value) => {
    const given = it.whole.variables.settled(value, it.name);
    if (given === undefined || given === "" || given === "0") return;
    const found = read(given);
    if (found !== undefined) return it.set(property, found);
    it.say("lost", value, `"${given}" for ${property.replaceAll("_", " ")}: it cannot be read`);
  };
}

export function amount(property: string): KeyImport {
  return quantity(property, size);
}

export function part(property: string): KeyImport {
  return quantity(property, float);
}

export function span(property: string): KeyImport {
  return quantity(property, spanOf);
}

export function spanOf(text: string): string | undefined {
  const milliseconds = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  return milliseconds === undefined ? undefined : duration(milliseconds);
}

/** Docker's default timeout and interval for health checks. */
const usualWaitMs = 30_000;
/** Docker's default number of consecutive failures before a container is unhealthy. */
const usualRetries = 3;

function healthcheck(it: Service, value: YamlNode): Place | void {
  const command = checkOf(it, get(value, "test"));
  if (isTrue(get(value, "disable")) || command?.length === 0) return it.node.at();
  const settled = (key: string) => it.whole.variables.settled(get(value, key), it.name);
  const spans = (key: string) => parseDurationMs(settled(key) ?? "");
  if (!command) {
    // The importer cannot see a health check that the image defines.
    if (entriesOf(value).every(({ name }) => name === "disable")) return it.node.at();
    it.say("lost", value, "a health check without a command: the image's own is not known here");
    return;
  }
  const interval = spans("interval");
  const retries = Number(settled("retries")) || usualRetries;
  // Docker tolerates `retries` consecutive failures, so that time counts towards the start period.
  const start = (spans("start_period") ?? 0) +
    retries * (interval ?? usualWaitMs);
  return it.whole.draft.policy(`${it.node.name}-answers`, "HealthCheck", it.node.name, {
    command,
    inside: true,
    ...(interval && { interval: duration(interval) }),
    timeout: duration(spans("timeout") || usualWaitMs),
    start: duration(start),
    // `restart` is not a compose key. The quadlet import sets it for `HealthOnFailure`.
    ...(isTrue(get(value, "restart")) && { restart_after: retries }),
  });
}

/**
 * Returns a health check's command, using a shell only if the command needs one. An empty array means that the check is
 * disabled.
 */
function checkOf(it: Service, test: YamlNode | undefined): readonly Writable[] | undefined {
  if (!test) return undefined;
  const items = itemsOf(test);
  const kind = test.kind === "list" ? textOf(items[0]) : "CMD-SHELL";
  if (kind === "NONE") return [];
  if (kind !== "CMD-SHELL") {
    return (kind === "CMD" ? items.slice(1) : items).map((item) => it.text(item));
  }
  const line = test.kind === "list" ? items.slice(1).map(textOf).join(" ") : textOf(test) ?? "";
  const simple = line.replace(/\s*\|\|\s*exit\s+1\s*$/, "");
  const bare = piecesOf(simple).filter((piece) => typeof piece === "string").join("");
  if (/[|&;<>()$`*?!\n~#]/.test(bare)) return ["sh", "-c", it.whole.variables.text(line, test)];
  return wordsOf(simple).map((word) => it.whole.variables.text(word, test));
}
