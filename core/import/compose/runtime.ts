import { parseDurationMs } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { duration, float, literal, size, type TemplatePath } from "../draft/mod.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, itemsOf, textOf } from "./tree.ts";

/** How often a job is retried if its restart policy has no limit. */
const defaultJobRetries = 3;

/** Converters for a service's user, labels, devices, restart policy and resource limits. */
export const runtimeKeys: KeyImports = {
  working_dir: text("working_directory"),
  user: text("user"),
  cap_add: texts("add_capabilities"),
  cap_drop: texts("drop_capabilities"),

  labels(service, value) {
    const { draft, inputs } = service.context;
    const labels = entriesOf(value);
    if (service.context.options.isConfined) {
      return service.addNote("differs", value, "containers have no labels in a confined namespace");
    }
    for (const { name, value: given, at } of labels) {
      service.node.map("labels").set(literal(name), inputs.text(given));
      draft.recordOrigin(at, service.node.at("properties", "labels", literal(name)));
    }
    const place = service.node.at("properties", "labels");
    // Traefik and Caddy labels become sites, in `addSites()`.
    const reader = labels
      .map(({ name }) => /^(homepage|com\.centurylinklabs\.watchtower)\b/.exec(name)?.[1])
      .find((name) => name !== undefined);
    if (reader) {
      const what = `${reader} reads labels through the socket of the container engine`;
      const fix =
        "If you do not mount that socket, move these settings to the program's own configuration";
      service.addNote("decide", value, what, { place, fix });
    }
    return place;
  },

  devices(service, value) {
    const devices = itemsOf(value).map((item) => {
      const [source, target, permissions] = ["source", "target", "permissions"]
        .map((key) => textOf(get(item, key)));
      if (permissions && permissions !== "rwm") {
        return `${source}:${target || source}:${permissions}`;
      }
      return target && target !== source ? `${source}:${target}` : source ?? "";
    });
    const before = service.node.properties.get("devices") as Writable[] | undefined ?? [];
    return service.set("devices", [...before, ...devices.map(literal)]);
  },

  restart(service, value) {
    const [policy, limit] = (textOf(value) || "no").split(":");
    if (!/^(no|false|always|unless-stopped|on-failure)$/.test(policy)) {
      return service.addNote("lost", value, `restart "${policy}" is not a restart policy`);
    }
    if (/^(no|false)$/.test(policy)) return;
    if (service.context.jobs.has(service.name)) return jobRetries(service, value, Number(limit));
    // `deploy.restart_policy` takes precedence.
    if (get(service.definition, "deploy", "restart_policy")) return;
    const { name } = service.node;
    if (Number(limit) > 0) {
      service.context.draft.policy(`${name}-restarts`, "Restart", name, {
        limit: Number(limit) + 1,
      });
    }
    return service.set("restart", policy === "on-failure" ? policy : "always");
  },

  stop_grace_period: quantity("stop_timeout", toDuration),
  mem_limit: sizeProperty("memory_limit"),
  mem_reservation: sizeProperty("memory"),
  cpus: cpuProperty("cpu_limit"),
};

/**
 * Applies Compose's defaults for exits: a container without a restart policy is not restarted, and may finish its work
 * and exit. A container with ports, sites or a health check is a server, so its exit is still reported.
 */
export function applyExitDefaults({ node, definition }: ServiceImport, hasSites: boolean): void {
  const { properties } = node;
  if (properties.has("schedule")) return;
  if (!properties.has("restart")) properties.set("restart", "no");
  const isServer = hasSites || itemsOf(get(definition, "ports")).length > 0 ||
    itemsOf(get(definition, "healthcheck", "test")).length > 1;
  if (properties.get("restart") !== "always" && !isServer) properties.set("may_exit", true);
}

/** Converts a job's restart policy to a limited number of retries, so that dependent services do not wait forever. */
function jobRetries(service: ServiceImport, value: YamlNode, limit: number): TemplatePath {
  const place = service.set("retries", limit > 0 ? limit : defaultJobRetries);
  if (limit > 0) return place;
  const what = `the service is a job, so it is retried at most ${defaultJobRetries} times`;
  service.addNote("differs", value, what, { place });
  return place;
}

function text(property: string): KeyImport {
  return (service, value) => service.set(property, service.text(value));
}

function texts(property: string): KeyImport {
  return (service, value) =>
    service.set(property, itemsOf(value).map((item) => service.text(item)));
}

/** Returns a converter for a quantity. The value 0 means that there is no limit. */
function quantity(property: string, read: (text: string) => Writable | undefined): KeyImport {
  return (service, value) => {
    const given = textOf(value);
    if (given === undefined || /^(0|-1|)$/.test(given)) return;
    const found = read(given);
    if (found !== undefined) return service.set(property, found);
    const what = `"${given}" for ${property.replaceAll("_", " ")}: the value is invalid`;
    service.addNote("lost", value, what);
  };
}

export function sizeProperty(property: string): KeyImport {
  return quantity(property, size);
}

export function cpuProperty(property: string): KeyImport {
  return quantity(property, float);
}

export function toDuration(text: string): string | undefined {
  const milliseconds = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  return milliseconds === undefined ? undefined : duration(milliseconds);
}
