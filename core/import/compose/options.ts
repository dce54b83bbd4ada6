import { literal, type TemplatePath } from "../draft/mod.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, isTrue, itemsOf, peek, textOf } from "./tree.ts";
import type { YamlNode } from "../../yaml/mod.ts";

/** Podman options for resources that a pod's containers share. They are set on the pod if the container is in one. */
const podOptions = new Set(
  ["--hostname", "--dns", "--dns-option", "--dns-search", "--add-host", "--mac-address"]
    .concat(["--shm-size", "--sysctl", "--userns"]),
);

/** Converters for the keys that map directly to options of `podman run`. */
export const optionKeys: KeyImports = {
  hostname: one("--hostname"),
  mac_address: one("--mac-address"),
  shm_size: (service, value) => add(service, ["--shm-size", podmanSize(textOf(value) ?? "")]),
  pids_limit: one("--pids-limit"),
  stop_signal: one("--stop-signal"),
  platform: one("--platform"),
  pid: namespace("--pid"),
  ipc: namespace("--ipc"),
  uts: one("--uts"),
  userns_mode: one("--userns"),
  cgroup: one("--cgroupns"),
  cgroup_parent: (service, value) =>
    service.addNote(
      "differs",
      value,
      "the container stays in the control group of its systemd unit",
    ),
  mem_swappiness: onlyCgroupV1,
  oom_score_adj: one("--oom-score-adj"),
  cpu_shares: one("--cpu-shares"),
  cpu_period: one("--cpu-period"),
  cpu_quota: one("--cpu-quota"),
  cpu_rt_period: one("--cpu-rt-period"),
  cpu_rt_runtime: one("--cpu-rt-runtime"),
  cpuset: one("--cpuset-cpus"),
  read_only: flag("--read-only"),
  privileged: flag("--privileged"),
  init: flag("--init"),
  tty: flag("--tty"),
  stdin_open: flag("--interactive"),
  oom_kill_disable: onlyCgroupV1,
  tmpfs: each("--tmpfs"),
  dns: each("--dns"),
  dns_opt: each("--dns-option"),
  dns_search: each("--dns-search"),
  group_add: each("--group-add"),
  device_cgroup_rules: each("--device-cgroup-rule"),
  sysctls: pairs("--sysctl"),
  annotations: pairs("--annotation"),
  storage_opt: pairs("--storage-opt"),

  extra_hosts(service, value) {
    const hosts = itemsOf(value).map((item) => (textOf(item) ?? "").replace("=", ":"));
    return add(service, hosts.flatMap((host) => ["--add-host", host]));
  },

  security_opt(service, value) {
    const words = itemsOf(value).flatMap((item) => {
      const option = textOf(item) ?? "";
      if (!/^seccomp[:=](?!unconfined$|\/)/.test(option)) return ["--security-opt", option];
      const fix = "Copy the file to the hosts, and give its absolute path";
      service.addNote("lost", item, `the seccomp profile in "${option}" is not uploaded`, { fix });
      return [];
    });
    return add(service, words);
  },

  // Podman accepts a swap limit only together with a memory limit.
  memswap_limit(service, value) {
    const { definition } = service;
    const memory = peek(
      get(definition, "deploy", "resources", "limits", "memory") ?? get(definition, "mem_limit"),
    );
    const swap = textOf(value) ?? "";
    if (memory) {
      return add(service, ["--memory", podmanSize(memory), "--memory-swap", podmanSize(swap)]);
    }
    service.addNote("differs", value, "memswap_limit has no effect without a memory limit");
  },

  ulimits(service, value) {
    const words = entriesOf(value).flatMap(({ name, value: limit }) => {
      const values = [limit, get(limit, "soft"), get(limit, "hard")].flatMap((each) =>
        textOf(each) ?? []
      );
      return ["--ulimit", `${name}=${values.join(":") || 0}`];
    });
    return add(service, words);
  },

  blkio_config(service, value) {
    const weight = textOf(get(value, "weight"));
    const words = Object.entries(blockDeviceOptions).flatMap(([key, option]) =>
      itemsOf(get(value, key)).flatMap((item) => [
        option,
        `${textOf(get(item, "path"))}:${
          textOf(get(item, key === "weight_device" ? "weight" : "rate"))
        }`,
      ])
    );
    return add(service, [...weight ? ["--blkio-weight", weight] : [], ...words]);
  },
};

const blockDeviceOptions = {
  weight_device: "--blkio-weight-device",
  device_read_bps: "--device-read-bps",
  device_read_iops: "--device-read-iops",
  device_write_bps: "--device-write-bps",
  device_write_iops: "--device-write-iops",
} as const;

/** Writes a number of bytes in mebibytes if that is exact. */
function podmanSize(bytes: string): string {
  const mebibytes = Number(bytes) / 1024 ** 2;
  return Number.isInteger(mebibytes) && mebibytes > 0 ? `${mebibytes}m` : bytes;
}

/** Podman would refuse to start the container. */
function onlyCgroupV1(service: ServiceImport, value: YamlNode): void {
  service.addNote(
    "differs",
    value,
    "the setting is ignored, as in Docker, because cgroup v2 lacks it",
  );
}

function one(name: string): KeyImport {
  return (service, value) => {
    const text = textOf(value);
    if (text) return add(service, [name, text]);
  };
}

/** Returns a converter for a namespace mode. Podman's container names differ from the names of services. */
function namespace(name: string): KeyImport {
  return (service, value) => {
    if (!/^(service|container):/.test(peek(value) ?? "")) return one(name)(service, value);
    const what = `containers cannot share the ${name.slice(2)} namespace of "${peek(value)}"`;
    service.addNote("lost", value, what);
  };
}

function flag(name: string): KeyImport {
  return (service, value) => isTrue(value) ? add(service, [name]) : undefined;
}

function each(name: string): KeyImport {
  return (service, value) =>
    add(service, itemsOf(value).flatMap((item) => [name, textOf(item) ?? ""]));
}

function pairs(name: string): KeyImport {
  return (service, value) =>
    add(
      service,
      entriesOf(value).flatMap((pair) => [name, `${pair.name}=${textOf(pair.value) ?? ""}`]),
    );
}

function add(service: ServiceImport, words: readonly string[]): TemplatePath | undefined {
  if (words.length === 0) return undefined;
  const owner = podOptions.has(words[0]) ? service.networkOwner : service.node;
  return owner.addArguments(...words.map(literal));
}
