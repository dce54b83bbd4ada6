import type { Writable, YamlNode } from "../../yaml/mod.ts";
import type { TemplatePath } from "../draft/mod.ts";
import { cpuProperty, sizeProperty, toDuration } from "./runtime.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, itemsOf, textOf } from "./tree.ts";

/** Converters for the keys about replicas, placement, updates and GPUs, most of which come from Docker Swarm. */
export const deployKeys: KeyImports = {
  scale: replicas,

  async deploy(service, value) {
    for (const { name, value: given, at } of entriesOf(value)) {
      const place = await deploySubkeys[name]?.(service, given);
      if (place) service.context.draft.recordOrigin(at, place);
      if (!deploySubkeys[name]) service.addNote("lost", at, `deploy.${name}`);
    }
    return service.node.at();
  },

  gpus(service, value) {
    return addGpus(service, value);
  },

  runtime(service, value) {
    if (textOf(value) === "nvidia") return addGpus(service, value);
    service.addNote(
      "lost",
      value,
      `runtime "${textOf(value)}": podman uses one runtime for all containers`,
    );
  },
};

const deploySubkeys: KeyImports = {
  replicas,

  mode(service, value) {
    const mode = textOf(value);
    if (mode === "replicated") return;
    if (mode !== "global") return service.addNote("lost", value, `deploy.mode "${mode}"`);
    leaveNetworks(service, value);
    return service.context.draft.policy(
      `${service.node.name}-everywhere`,
      "Placement",
      service.node.name,
      {
        each_host: true,
      },
    );
  },

  async resources(service, value) {
    const kinds: readonly (readonly [string, string, KeyImport])[] = [
      ["limits", "memory", sizeProperty("memory_limit")],
      ["limits", "cpus", cpuProperty("cpu_limit")],
      ["reservations", "memory", sizeProperty("memory")],
      ["reservations", "cpus", cpuProperty("cpus")],
      [
        "limits",
        "pids",
        (service, value) => service.node.addArguments("--pids-limit", service.text(value)),
      ],
      ["reservations", "devices", addGpus],
    ];
    for (const { name, value: group } of entriesOf(value)) {
      for (const { name: key, value: given, at } of entriesOf(group)) {
        const found = kinds.find(([inGroup, each]) => inGroup === name && each === key);
        const place = await found?.[2](service, given);
        if (place) service.context.draft.recordOrigin(at, place);
        if (!found) service.addNote("lost", at, `deploy.resources.${name}.${key}`);
      }
    }
  },

  restart_policy(service, value) {
    const condition = textOf(get(value, "condition")) ?? "any";
    const max = Number(textOf(get(value, "max_attempts")) ?? 0);
    const delay = toDuration(textOf(get(value, "delay")) ?? "");
    if (service.context.jobs.has(service.name)) {
      if (max > 0) service.set("retries", max);
      return delay ? service.set("retry_delay", delay) : undefined;
    }
    const place = service.set(
      "restart",
      ({ any: "always", none: "no" })[condition] ?? "on-failure",
    );
    if (delay) service.set("restart_delay", delay);
    const within = toDuration(textOf(get(value, "window")) ?? "");
    if (max > 0) {
      const limit = { limit: max + 1, ...(within && { within }) };
      service.context.draft.policy(
        `${service.node.name}-restarts`,
        "Restart",
        service.node.name,
        limit,
      );
    }
    return place;
  },

  update_config(service, value) {
    const parallel = Number(textOf(get(value, "parallelism")) ?? 1);
    const pause = toDuration(textOf(get(value, "delay")) ?? "");
    const watched = toDuration(textOf(get(value, "monitor")) ?? "");
    const action = textOf(get(value, "failure_action")) ?? "pause";
    return service.context.draft.policy(
      `${service.node.name}-updates`,
      "Update",
      service.node.name,
      {
        ...(parallel > 1 && { parallel }),
        ...(pause && { pause }),
        ...(watched && { min_uptime: watched }),
        rollback: action === "rollback",
      },
    );
  },

  // Khutulun uses the same settings for a rollback as for an update.
  rollback_config: (service, value) =>
    service.addNote(
      "differs",
      value,
      "rollback_config is ignored: a rollback uses the settings of update_config",
    ),

  placement(service, value) {
    const hosts: string[] = [];
    const labels = new Map<string, Writable>();
    for (const item of itemsOf(get(value, "constraints"))) {
      const [, key, label, equal, wanted] =
        /^\s*((?:node|engine)\.(?:labels\.)?([\w.-]+))\s*(==|!=)\s*(.*?)\s*$/.exec(
          textOf(item) ?? "",
        ) ?? [];
      if (equal === "==" && key?.includes(".labels.")) labels.set(label, [wanted]);
      else if (equal === "==" && label === "hostname") hosts.push(wanted);
      else {service.addNote(
          "lost",
          item,
          `the constraint "${textOf(item)}": only == on a host name or label is supported`,
        );}
    }
    const max = textOf(get(value, "max_replicas_per_node"));
    if (max === "1") {
      service.context.draft.policy(`${service.node.name}-apart`, "Scattering", service.node.name, {
        mode: "strict",
      });
    } else if (max) service.addNote("lost", value, `max_replicas_per_node ${max}`);
    const preferences = get(value, "preferences");
    if (preferences) service.addNote("lost", preferences, "deploy.placement.preferences");
    if (hosts.length === 0 && labels.size === 0) return;
    return service.context.draft.policy(
      `${service.node.name}-place`,
      "Placement",
      service.node.name,
      {
        ...(hosts.length > 0 && { hosts }),
        ...(labels.size > 0 && { labels }),
      },
    );
  },

  endpoint_mode: (service, value) =>
    service.addNote("lost", value, `deploy.endpoint_mode "${textOf(value)}"`),

  labels(service, value) {
    service.addNote(
      "lost",
      value,
      "deploy.labels: these labels belong to the Swarm service, not to its containers",
    );
  },
};

/** Removes a service from single-host networks, which would pin all of its instances to one host. */
function leaveNetworks(service: ServiceImport, value: YamlNode): void {
  const { requirements } = service.networkOwner;
  const single = [...service.context.networks.values()].filter(({ properties }) =>
    !properties.has("across_hosts")
  )
    .map(({ name }) => name);
  const kept = requirements.filter(([name, target]) =>
    name !== "network" || !single.includes(String(target))
  );
  if (kept.length === requirements.length) return;
  requirements.splice(0, requirements.length, ...kept);
  service.addNote(
    "differs",
    value,
    "the service runs on every host, so it cannot join a single-host network: it must use other services' published ports",
  );
}

function replicas(service: ServiceImport, value: YamlNode): TemplatePath | void {
  const count = service.integer(value);
  if (count === undefined) {
    return service.addNote("lost", value, `${textOf(value)} replicas: the value is not a number`);
  }
  if (count === 1) return;
  if (count === 0) {
    service.node.count = 0;
    return service.node.at("count");
  }
  return service.context.draft.policy(
    `${service.node.name}-copies`,
    "Redundancy",
    service.node.name,
    {
      ...(typeof count === "number" && { min: 1 }),
      max: count,
    },
  );
}

function addGpus(service: ServiceImport, value: YamlNode): TemplatePath {
  const before = service.node.properties.get("devices") as Writable[] | undefined ?? [];
  const device = "nvidia.com/gpu=all";
  const place = service.set("devices", before.includes(device) ? before : [...before, device]);
  service.addNote(
    "decide",
    value,
    "the container gets all GPUs, through the device name that the NVIDIA Container Toolkit defines",
    {
      place,
      fix: "On each host: nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml",
    },
  );
  return place;
}
