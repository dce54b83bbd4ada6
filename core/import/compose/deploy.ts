import type { YamlNode } from "../../yaml/mod.ts";
import type { TemplatePath } from "../draft/mod.ts";
import { addGpuDevices, addGpus } from "./gpus.ts";
import { placement } from "./placement.ts";
import { cpuProperty, sizeProperty, toDuration } from "./runtime.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, ignore, peek, textOf } from "./tree.ts";

/** Converters for the keys about replicas, placement, updates and resources, most of which come from Docker Swarm. */
export const deployKeys: KeyImports = {
  // The loader has checked that `scale` and `deploy.replicas` agree.
  scale: (service, value) =>
    get(service.definition, "deploy", "replicas") ? ignore(value) : replicas(service, value),

  deploy: subkeys({
    replicas,
    mode,
    placement,
    restart_policy: restartPolicy,
    update_config: updateConfig,
    resources: subkeys({
      limits: subkeys({
        memory: sizeProperty("memory_limit"),
        cpus: cpuProperty("cpu_limit"),
        pids: (service, value) => service.node.addArguments("--pids-limit", service.text(value)),
      }),
      reservations: subkeys({
        memory: sizeProperty("memory"),
        cpus: cpuProperty("cpus"),
        devices: addGpus,
      }),
    }),
    rollback_config: (service, value) =>
      service.addNote("differs", value, "a rollback uses the settings of update_config"),
    labels: (service, value) =>
      service.addNote("differs", value, "deploy.labels are ignored, as they are outside Swarm"),
    endpoint_mode(service, value) {
      if (textOf(value) === "dnsrr") return;
      const what = "the service has no virtual IP address: its name resolves to all replicas";
      service.addNote("differs", value, what);
    },
  }),

  gpus: addGpus,

  runtime(service, value) {
    if (textOf(value) === "runc") return;
    if (peek(value) === "nvidia") return addGpuDevices(service, value, ["all"]);
    const what = `runtime "${peek(value)}": podman uses one runtime for all containers`;
    service.addNote("lost", value, what);
  },
};

/** Returns a converter for a map. Keys without a converter stay unconverted, and are reported later. */
function subkeys(keys: KeyImports): KeyImport {
  return async (service, map) => {
    for (const { name, value, at } of entriesOf(map)) {
      if (!Object.hasOwn(keys, name) || (value.kind === "scalar" && value.value === null)) continue;
      const place = await keys[name](service, value);
      if (place) service.context.draft.recordOrigin(at, place);
    }
  };
}

function replicas(service: ServiceImport, value: YamlNode): TemplatePath | void {
  if (isGlobal(service)) {
    return service.addNote("differs", value, "a global service runs one replica on each host");
  }
  // The generated `Redundancy` policy needs one replica, so a variable with this value does not become an input.
  if (peek(value) === "0") {
    service.node.count = Number(textOf(value));
    return service.node.at("count");
  }
  const max = service.integer(value);
  if (max === undefined) {
    return service.addNote("lost", value, `${peek(value)} replicas: the value is not a number`);
  }
  if (max === 1 || isCountedByInput(service, value)) return;
  return service.addPolicy("copies", "Redundancy", { min: 1, max });
}

/** Whether the service belongs to an inactive profile. Its `count` is then an input, which excludes a policy. */
function isCountedByInput(service: ServiceImport, at: YamlNode): boolean {
  if (!service.context.inactive.has(service.name)) return false;
  const what = "the input of the service's profile sets the number of replicas";
  service.addNote("differs", at, what, { isImportOnly: true });
  return true;
}

function isGlobal({ definition }: ServiceImport): boolean {
  return /^global(-job)?$/.test(peek(get(definition, "deploy", "mode")) ?? "");
}

/** Converts `deploy.mode`. `jobsOf()` has already made the two job modes into jobs. */
function mode(service: ServiceImport, value: YamlNode): TemplatePath | void {
  if (!/^(replicated|global)(-job)?$/.test(textOf(value) ?? "")) {
    return service.addNote("lost", value, `deploy.mode "${peek(value)}" is not a mode`);
  }
  if (!isGlobal(service) || isCountedByInput(service, value)) return;
  return service.addPolicy("everywhere", "Placement", { each_host: true });
}

const restartConditions: Readonly<Record<string, string>> = {
  none: "no",
  no: "no",
  "on-failure": "on-failure",
  any: "always",
  always: "always",
  "unless-stopped": "always",
};

function restartPolicy(service: ServiceImport, value: YamlNode): TemplatePath | void {
  const [condition, attempts, window] = ["condition", "max_attempts", "window"]
    .map((key) => get(value, key));
  const name = textOf(condition) ?? "any";
  if (!Object.hasOwn(restartConditions, name)) {
    return service.addNote("lost", value, `"${name}" is not a restart condition`);
  }
  const max = Number(textOf(attempts) ?? 0);
  const delay = durationOf(service, get(value, "delay"));
  if (service.context.jobs.has(service.name)) {
    if (restartConditions[name] === "no") return ignore(value);
    if (max === 0 || window) {
      const what = "the service is a job, so only max_attempts limits and enables its retries";
      service.addNote("differs", value, what);
    }
    if (max > 0) service.set("retries", max);
    return delay ? service.set("retry_delay", delay) : undefined;
  }
  if (delay) service.set("restart_delay", delay);
  const within = durationOf(service, window);
  if (max > 0) {
    service.addPolicy("restarts", "Restart", { limit: max + 1, ...(within && { within }) });
  }
  return service.set("restart", restartConditions[name]);
}

/** The value of `parallel` for `parallelism: 0`, which means all replicas. The policy still keeps one replica ready. */
const allReplicas = 1000;

function updateConfig(service: ServiceImport, value: YamlNode): TemplatePath {
  const [parallelism, order, action, ratio] = [
    "parallelism",
    "order",
    "failure_action",
    "max_failure_ratio",
  ].map((key) => get(value, key));
  const parallel = Number(textOf(parallelism) ?? 1) || allReplicas;
  const pause = durationOf(service, get(value, "delay"));
  const uptime = durationOf(service, get(value, "monitor"));
  const place = service.addPolicy("updates", "Update", {
    ...(parallel > 1 && { parallel }),
    ...(pause && { pause }),
    ...(uptime && { min_uptime: uptime }),
    ...(order && { order: service.text(order) }),
    rollback: textOf(action) === "rollback",
  });
  if (parallel === allReplicas) {
    const what = "one replica stays ready while all other replicas are updated";
    service.addNote("differs", parallelism!, what, { place });
  }
  if (!/^(pause|rollback)$/.test(peek(action) ?? "pause")) {
    service.addNote("differs", action!, "an update pauses if a replica fails", { place });
  }
  if (Number(textOf(ratio) ?? 0) > 0) {
    service.addNote("differs", ratio!, "an update fails if any replica fails", { place });
  }
  return place;
}

function durationOf(service: ServiceImport, node: YamlNode | undefined): string | undefined {
  const text = textOf(node);
  if (text === undefined) return undefined;
  const value = toDuration(text);
  if (value === undefined) service.addNote("lost", node!, `"${text}" is not a duration`);
  return value;
}
