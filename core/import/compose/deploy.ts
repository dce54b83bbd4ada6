import type { Writable, YamlNode } from "../../yaml/mod.ts";
import type { Place } from "../draft/mod.ts";
import { amount, part, spanOf } from "./running.ts";
import type { KeyImport, KeyImports, Service } from "./service.ts";
import { entriesOf, get, itemsOf, textOf } from "./tree.ts";

/** Converters for the keys about replicas, placement, updates and GPUs, most of which come from Docker Swarm. */
export const deployKeys: KeyImports = {
  scale: replicas,

  async deploy(it, value) {
    for (const { name, value: given, at } of entriesOf(value)) {
      const place = await parts[name]?.(it, given);
      if (place) it.whole.draft.became(at, place);
      if (!parts[name]) it.say("lost", at, `deploy.${name}`);
    }
    return it.node.at();
  },

  gpus(it, value) {
    return graphics(it, value);
  },

  runtime(it, value) {
    if (textOf(value) === "nvidia") return graphics(it, value);
    it.say("lost", value, `runtime "${textOf(value)}": podman has one for all containers`);
  },
};

const parts: KeyImports = {
  replicas,

  mode(it, value) {
    const mode = textOf(value);
    if (mode === "replicated") return;
    if (mode !== "global") return it.say("lost", value, `deploy.mode "${mode}"`);
    leaveNetworks(it, value);
    return it.whole.draft.policy(`${it.node.name}-everywhere`, "Placement", it.node.name, {
      each_host: true,
    });
  },

  async resources(it, value) {
    const kinds: readonly (readonly [string, string, KeyImport])[] = [
      ["limits", "memory", amount("memory_limit")],
      ["limits", "cpus", part("cpu_limit")],
      ["reservations", "memory", amount("memory")],
      ["reservations", "cpus", part("cpus")],
      ["limits", "pids", (it, value) => it.node.addArguments("--pids-limit", it.text(value))],
      ["reservations", "devices", graphics],
    ];
    for (const { name, value: group } of entriesOf(value)) {
      for (const { name: key, value: given, at } of entriesOf(group)) {
        const found = kinds.find(([inGroup, each]) => inGroup === name && each === key);
        const place = await found?.[2](it, given);
        if (place) it.whole.draft.became(at, place);
        if (!found) it.say("lost", at, `deploy.resources.${name}.${key}`);
      }
    }
  },

  restart_policy(it, value) {
    const condition = textOf(get(value, "condition")) ?? "any";
    const most = Number(textOf(get(value, "max_attempts")) ?? 0);
    const delay = spanOf(textOf(get(value, "delay")) ?? "");
    if (it.whole.jobs.has(it.name)) {
      if (most > 0) it.set("retries", most);
      return delay ? it.set("retry_delay", delay) : undefined;
    }
    const place = it.set("restart", ({ any: "always", none: "no" })[condition] ?? "on-failure");
    if (delay) it.set("restart_delay", delay);
    const within = spanOf(textOf(get(value, "window")) ?? "");
    if (most > 0) {
      const limit = { limit: most + 1, ...(within && { within }) };
      it.whole.draft.policy(`${it.node.name}-restarts`, "Restart", it.node.name, limit);
    }
    return place;
  },

  update_config(it, value) {
    const parallel = Number(textOf(get(value, "parallelism")) ?? 1);
    const pause = spanOf(textOf(get(value, "delay")) ?? "");
    const watched = spanOf(textOf(get(value, "monitor")) ?? "");
    const action = textOf(get(value, "failure_action")) ?? "pause";
    return it.whole.draft.policy(`${it.node.name}-updates`, "Update", it.node.name, {
      ...(parallel > 1 && { parallel }),
      ...(pause && { pause }),
      ...(watched && { min_uptime: watched }),
      rollback: action === "rollback",
    });
  },

  // Khutulun uses the same settings for a rollback as for an update.
  rollback_config: (it, value) => it.say("differs", value, "a rollback goes the way of an update"),

  placement(it, value) {
    const hosts: string[] = [];
    const labels = new Map<string, Writable>();
    for (const item of itemsOf(get(value, "constraints"))) {
      const [, key, label, equal, wanted] =
        /^\s*((?:node|engine)\.(?:labels\.)?([\w.-]+))\s*(==|!=)\s*(.*?)\s*$/.exec(
          textOf(item) ?? "",
        ) ?? [];
      if (equal === "==" && key?.includes(".labels.")) labels.set(label, [wanted]);
      else if (equal === "==" && label === "hostname") hosts.push(wanted);
      else {it.say(
          "lost",
          item,
          `the constraint "${textOf(item)}": hosts are chosen by name and by label`,
        );}
    }
    const most = textOf(get(value, "max_replicas_per_node"));
    if (most === "1") {
      it.whole.draft.policy(`${it.node.name}-apart`, "Scattering", it.node.name, {
        mode: "strict",
      });
    } else if (most) it.say("lost", value, `max_replicas_per_node ${most}`);
    const preferences = get(value, "preferences");
    if (preferences) it.say("lost", preferences, "deploy.placement.preferences");
    if (hosts.length === 0 && labels.size === 0) return;
    return it.whole.draft.policy(`${it.node.name}-place`, "Placement", it.node.name, {
      ...(hosts.length > 0 && { hosts }),
      ...(labels.size > 0 && { labels }),
    });
  },

  endpoint_mode: (it, value) => it.say("lost", value, `deploy.endpoint_mode "${textOf(value)}"`),

  labels(it, value) {
    it.say(
      "lost",
      value,
      "deploy.labels: they are of the Swarm service, and no container has them",
    );
  },
};

/** Removes a service from single-host networks, which would pin all of its instances to one host. */
function leaveNetworks(it: Service, value: YamlNode): void {
  const { requirements } = it.outside;
  const single = [...it.whole.networks.values()].filter(({ properties }) =>
    !properties.has("across_hosts")
  )
    .map(({ name }) => name);
  const kept = requirements.filter(([name, target]) =>
    name !== "network" || !single.includes(String(target))
  );
  if (kept.length === requirements.length) return;
  requirements.splice(0, requirements.length, ...kept);
  it.say(
    "differs",
    value,
    "it runs on each host, and so on no network of one host: others are reached by their ports",
  );
}

function replicas(it: Service, value: YamlNode): Place | void {
  const count = it.whole.variables.integer(textOf(value) ?? "", value);
  if (count === undefined) {
    return it.say("lost", value, `${textOf(value)} replicas: that is no number`);
  }
  if (count === 1) return;
  if (count === 0) {
    it.node.count = 0;
    return it.node.at("count");
  }
  return it.whole.draft.policy(`${it.node.name}-copies`, "Redundancy", it.node.name, {
    ...(typeof count === "number" && { min: 1 }),
    max: count,
  });
}

function graphics(it: Service, value: YamlNode): Place {
  const before = it.node.properties.get("devices") as Writable[] | undefined ?? [];
  const device = "nvidia.com/gpu=all";
  const place = it.set("devices", before.includes(device) ? before : [...before, device]);
  it.say(
    "decide",
    value,
    "it gets all graphics processors, by the name that NVIDIA's toolkit gives them",
    {
      place,
      fix: "On each host: nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml",
    },
  );
  return place;
}
