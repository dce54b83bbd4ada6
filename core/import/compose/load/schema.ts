/** The keys and types of the Compose format, and the casts that apply before validation. */
import type { Diagnostics } from "./diagnostics.ts";
import { inService, isString, listAt, PathTable, type Rule } from "./nodes.ts";
import type { Shape } from "./shapes.ts";
import {
  command,
  deviceCount,
  duration,
  extraHosts,
  fileMode,
  flag,
  float,
  healthTest,
  integer,
  kept,
  labels,
  nullable,
  oneOf,
  options,
  size,
  text,
  textOrInteger,
  textOrList,
  textOrNumber,
  texts,
  toBoolean,
  toFloat,
  toInteger,
  truncated,
  uniqueTexts,
  unsigned,
  variables,
} from "./value_shapes.ts";

/** A map with fixed keys. Each key of `groups` is one or more names, and `!` marks a name as required. */
function record(groups: Readonly<Record<string, Shape>>): Shape {
  const all = Object.entries(groups).flatMap(([names, shape]) =>
    names.split(" ").map((name) => [name, shape] as const)
  );
  return {
    fields: Object.fromEntries(all.map(([name, shape]) => [name.replace("!", ""), shape])),
    required: all.filter(([name]) => name.endsWith("!")).map(([name]) => name.slice(0, -1)),
  };
}

function listOf(items: Shape): Shape {
  return { items };
}

function named(values: Shape): Shape {
  return { values, names: /^[\w.-]+$/ };
}

const looseSize: Shape = { ...size, scalars: ["number", "string"] };
const strictFlag: Shape = { ...flag, scalars: ["boolean"] };
const ulimits: Shape = { values: { ...integer, ...record({ "soft! hard!": kept(integer) }) } };
const fileReferences = listOf({
  ...text,
  ...record({ "source target uid gid": text, mode: fileMode }),
});

const build: Shape = {
  ...text,
  ...record({
    "context dockerfile dockerfile_inline network target isolation": text,
    "entitlements cache_from cache_to tags platforms": texts,
    "labels ssh additional_contexts": labels,
    "no_cache pull privileged": flag,
    "provenance sbom": { ...textOrNumber, scalars: ["string", "boolean"] },
    args: variables,
    no_cache_filter: textOrList,
    shm_size: size,
    extra_hosts: extraHosts,
    secrets: fileReferences,
    ulimits,
  }),
};

const deviceRequest = record({
  "capabilities! device_ids": uniqueTexts,
  count: deviceCount,
  driver: text,
  options: labels,
});

const resources = { cpus: float, memory: { ...size, ...text } };
const rollout = record({
  parallelism: kept(unsigned),
  "delay monitor": duration,
  failure_action: text,
  max_failure_ratio: float,
  order: oneOf("start-first", "stop-first"),
});

const deploy = record({
  "mode endpoint_mode": text,
  replicas: kept(integer),
  labels,
  "update_config rollback_config": rollout,
  resources: record({
    limits: record({ ...resources, pids: integer }),
    reservations: record({
      ...resources,
      generic_resources: listOf(
        record({ discrete_resource_spec: record({ kind: kept(text), value: kept(truncated) }) }),
      ),
      devices: listOf(deviceRequest),
    }),
  }),
  restart_policy: record({
    condition: text,
    "delay window": kept(duration),
    max_attempts: kept(unsigned),
  }),
  placement: record({
    constraints: texts,
    preferences: listOf(record({ spread: text })),
    max_replicas_per_node: unsigned,
  }),
});

const hookFields = { "user working_dir": text, privileged: flag, environment: variables };
const hook = record({ "command!": command, ...hookFields });

const mount = record({
  "type!": oneOf("bind", "volume", "tmpfs", "cluster", "npipe", "image"),
  "source target consistency": text,
  read_only: flag,
  bind: record({
    propagation: text,
    create_host_path: kept(flag),
    recursive: oneOf("enabled", "disabled", "writable", "readonly"),
    selinux: oneOf("z", "Z"),
  }),
  volume: record({ labels, nocopy: flag, subpath: text }),
  tmpfs: record({ size: { ...size, range: [0, Infinity] }, mode: unsigned }),
  image: record({ subpath: text }),
});

const port = record({
  "name mode host_ip protocol app_protocol": text,
  target: unsigned,
  published: textOrInteger,
});

const dependency = record({
  "condition!": oneOf("service_started", "service_healthy", "service_completed_successfully"),
  restart: flag,
  required: kept(strictFlag),
});

const attachment = record({
  "aliases link_local_ips": uniqueTexts,
  "interface_name ipv4_address ipv6_address mac_address": text,
  driver_opts: options,
  "priority gw_priority": { ...truncated, scalars: ["number"] },
});

const watchRule = record({
  "path! target": text,
  "action!": oneOf("rebuild", "sync", "restart", "sync+restart", "sync+exec"),
  "ignore include": textOrList,
  exec: hook,
  initial_sync: strictFlag,
});

const providerOption: Shape = { ...textOrNumber, scalars: ["string", "number", "boolean"] };

const service = record({
  "image hostname domainname user working_dir restart runtime platform stop_signal": text,
  "cgroup_parent cpuset ipc isolation mac_address network_mode uts userns_mode": text,
  pull_refresh_after: text,
  pid: nullable(text),
  cgroup: oneOf("host", "private"),
  container_name: {
    ...text,
    format: { pattern: /[a-z\d][\w.-]/i, description: "a name of two or more characters" },
  },
  pull_policy: {
    ...text,
    format: {
      pattern:
        /^(always|never|build|if_not_present|missing|refresh|daily|weekly|every_(\d+[wdhms])+)$/,
      description: "always, never, build, missing, daily, weekly or an interval such as every_12h",
    },
  },
  "command entrypoint": command,
  "attach init": kept(flag),
  "oom_kill_disable privileged read_only stdin_open tty": flag,
  use_api_socket: strictFlag,
  "cap_add cap_drop device_cgroup_rules dns_opt external_links links": uniqueTexts,
  "profiles security_opt volumes_from": uniqueTexts,
  "dns dns_search tmpfs": textOrList,
  "annotations labels sysctls": labels,
  environment: variables,
  env_file: {
    ...text,
    items: { ...text, ...record({ "path! format": text, required: kept(flag) }) },
  },
  label_file: { ...text, ...texts },
  extra_hosts: extraHosts,
  expose: { items: textOrNumber, isUnique: true },
  group_add: { items: textOrInteger, isUnique: true },
  ports: { items: { scalars: ["number", "string"], ...port }, isUnique: true },
  volumes: { items: { ...text, ...mount }, isUnique: true },
  devices: listOf({ ...text, ...record({ "source! target permissions": text }) }),
  "secrets configs": fileReferences,
  depends_on: { ...uniqueTexts, ...named(dependency) },
  networks: { ...uniqueTexts, ...named(nullable(attachment)) },
  models: { ...uniqueTexts, values: nullable(record({ "endpoint_var model_var": text })) },
  cpus: float,
  cpu_count: { ...integer, range: [0, Infinity] },
  cpu_percent: { ...integer, range: [0, 100] },
  "cpu_shares cpu_quota cpu_period cpu_rt_period cpu_rt_runtime pids_limit": truncated,
  "mem_limit memswap_limit shm_size": looseSize,
  "mem_reservation mem_swappiness": size,
  oom_score_adj: { ...integer, range: [-1000, 1000] },
  scale: kept(integer),
  stop_grace_period: kept(duration),
  storage_opt: { values: textOrInteger },
  ulimits,
  build,
  deploy: nullable(deploy),
  develop: nullable(record({ watch: listOf(watchRule) })),
  healthcheck: record({
    test: healthTest,
    "interval timeout start_period start_interval": kept(duration),
    retries: kept({ ...unsigned, scalars: ["number", "string"] }),
    disable: flag,
  }),
  logging: record({
    driver: text,
    options: { values: { ...labels.values, scalars: ["string", "number", "null"] } },
  }),
  blkio_config: record({
    "device_read_bps device_read_iops device_write_bps device_write_iops": listOf(
      record({ path: kept(text), rate: kept(size) }),
    ),
    weight: unsigned,
    weight_device: listOf(record({ path: kept(text), weight: kept(unsigned) })),
  }),
  credential_spec: record({ "config file registry": text }),
  gpus: { ...oneOf("all"), items: { ...deviceRequest, required: [], allowsUnknownKeys: true } },
  "post_start pre_stop": listOf(hook),
  pre_start: listOf(record({ command, image: text, per_replica: flag, ...hookFields })),
  provider: record({
    "type!": text,
    options: {
      values: {
        scalars: providerOption.scalars,
        items: providerOption,
        decode: (node) => node.kind === "scalar" ? listAt([node], node) : node,
      },
    },
  }),
});

const resource = { name: text, labels, external: { ...flag, ...record({ name: text }) } };
const driver = { driver: text, driver_opts: options };

const network = record({
  ...resource,
  ...driver,
  "internal attachable": flag,
  "enable_ipv4 enable_ipv6": kept(flag),
  ipam: record({
    driver: text,
    config: listOf(record({ "subnet ip_range gateway": text, aux_addresses: { values: text } })),
    options: { values: text },
  }),
});

export const includeList = listOf({
  ...text,
  ...record({ "path env_file": textOrList, project_directory: text }),
});

/** The `x-` keys that Khutulun reads in the definition of a service and of a named volume. */
export const extensionKeys = {
  service: ["x-sites", "x-khutulun"],
  volume: ["x-khutulun"],
} as const;

export const projectShape = record({
  "version name": text,
  services: named({ ...service, extensions: extensionKeys.service }),
  networks: { values: nullable(network) },
  volumes: named(
    nullable({ ...record({ ...resource, ...driver }), extensions: extensionKeys.volume }),
  ),
  secrets: named(record({ ...resource, ...driver, "file environment template_driver": text })),
  configs: named(record({ ...resource, "file environment content template_driver": text })),
  models: { values: record({ "name model!": text, context_size: integer, runtime_flags: texts }) },
});

function cast(convert: Rule<Diagnostics>): Rule<Diagnostics> {
  return (node, ...rest) => isString(node) ? convert(node, ...rest) : node;
}

/** The strings that Compose converts right after interpolation, so that merging and validation see the typed value. */
export const casts = new PathTable<Rule<Diagnostics>>({
  [
    inService(
      "cpu_count cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares oom_score_adj",
      "pids_limit scale healthcheck.retries ports.*.target ulimits.* ulimits.*.soft ulimits.*.hard",
      "deploy.replicas deploy.update_config.parallelism deploy.rollback_config.parallelism",
      "deploy.restart_policy.max_attempts deploy.placement.max_replicas_per_node",
    )
  ]: cast(toInteger),
  [
    inService(
      "cpus cpu_percent",
      "deploy.update_config.max_failure_ratio deploy.rollback_config.max_failure_ratio",
    )
  ]: cast(toFloat),
  [
    inService(
      "init oom_kill_disable privileged read_only stdin_open tty healthcheck.disable",
      "depends_on.*.required depends_on.*.restart volumes.*.read_only volumes.*.volume.nocopy",
    )
  ]: cast(toBoolean),
  "networks.*.internal networks.*.attachable networks.*.enable_ipv4": cast(toBoolean),
  "networks.*.enable_ipv6 networks.*.external volumes.*.external": cast(toBoolean),
  "secrets.*.external configs.*.external": cast(toBoolean),
});
