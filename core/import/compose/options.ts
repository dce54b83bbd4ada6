import type { Writable, YamlNode } from "../../yaml/mod.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, isTrue, itemsOf, pairsOf, textOf } from "./tree.ts";

/** Podman options for resources that a pod's containers share. They are set on the pod if the container is in one. */
const podOptions = new Set(
  ["--hostname", "--dns", "--dns-option", "--dns-search", "--add-host", "--mac-address"]
    .concat(["--shm-size", "--sysctl", "--userns"]),
);

/** Converters for the keys that map directly to options of `podman run`. */
export const optionKeys: KeyImports = {
  hostname: one("--hostname"),
  mac_address: one("--mac-address"),
  shm_size: one("--shm-size"),
  pids_limit: one("--pids-limit"),
  stop_signal: one("--stop-signal"),
  platform: one("--platform"),
  pid: one("--pid"),
  ipc: one("--ipc"),
  uts: one("--uts"),
  userns_mode: one("--userns"),
  cgroup: one("--cgroupns"),
  cgroup_parent: one("--cgroup-parent"),
  memswap_limit: one("--memory-swap"),
  mem_swappiness: one("--memory-swappiness"),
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
  oom_kill_disable: flag("--oom-kill-disable"),
  tmpfs: each("--tmpfs"),
  dns: each("--dns"),
  dns_opt: each("--dns-option"),
  dns_search: each("--dns-search"),
  group_add: each("--group-add"),
  device_cgroup_rules: each("--device-cgroup-rule"),
  security_opt: each("--security-opt"),
  sysctls: pairs("--sysctl", "="),
  annotations: pairs("--annotation", "="),
  storage_opt: pairs("--storage-opt", "="),
  extra_hosts: pairs("--add-host", ":"),

  ulimits(service, value) {
    const limits = entriesOf(value).flatMap(({ name, value: limit }) => {
      const soft = textOf(limit) ?? textOf(limit.kind === "map" ? limit.get("soft") : undefined);
      const hard = limit.kind === "map" ? textOf(limit.get("hard")) : undefined;
      return ["--ulimit", `${name}=${soft ?? hard}${hard ? `:${hard}` : ""}`];
    });
    return add(service, value, limits);
  },
};

function one(name: string): KeyImport {
  return (service, value) => add(service, value, [name, textOf(value) ?? ""]);
}

function flag(name: string): KeyImport {
  return (service, value) => isTrue(value) ? add(service, value, [name]) : undefined;
}

function each(name: string): KeyImport {
  return (service, value) =>
    add(service, value, itemsOf(value).flatMap((item) => [name, textOf(item) ?? ""]));
}

function pairs(name: string, between: string): KeyImport {
  return (service, value) => {
    const words = pairsOf(value, value.kind === "list" ? between : "=").flatMap((pair) => [
      name,
      pair.value ? `${pair.name}${between}${textOf(pair.value) ?? ""}` : pair.name,
    ]);
    return add(service, value, words);
  };
}

function add(service: ServiceImport, at: YamlNode, words: readonly string[]) {
  if (words.length === 0) return;
  const owner = podOptions.has(words[0]) ? service.networkOwner : service.node;
  return owner.addArguments(
    ...words.map((word): Writable => service.context.variables.text(word, at)),
  );
}
