/** Goes through the keys of the Compose specification: each must change the template, or cause a note. */
import { deepEqual } from "node:assert/strict";
import { parse } from "yaml";
import { importFiles } from "../../core/import/mod.ts";
import { convert } from "./convert.ts";
import { defaultOptions, memoryImport } from "./samples.ts";

/** A map in a compose file. `web` and `top` are YAML in which `§` marks the place for one more key. */
interface Place {
  readonly path: string;
  readonly web?: string;
  readonly top?: string;
  /** One key with an example value on each line. */
  readonly keys: string;
}

const hook =
  "[{ command: [x], user: u, privileged: true, working_dir: /w, environment: { A: b } }]";
const updateKeys = `parallelism: 2\ndelay: 7s\nfailure_action: rollback\nmonitor: 9s
  max_failure_ratio: 0.5\norder: start-first`;
const grantKeys = "target: /x\nuid: '5'\ngid: '5'\nmode: 0400";

const places: readonly Place[] = [
  { path: "", top: "§", keys: "name: other\nversion: '3'\nx-anything: { a: b }" },
  {
    path: "service",
    web: "§",
    top: `secrets: { s: { file: a.txt } }, configs: { c: { file: a.txt } }, networks: { n: {} },
      models: { m: { model: ai/m } }`,
    keys: `annotations: { a: b }
      attach: false
      blkio_config: { weight: 300 }
      build: .
      cap_add: [NET_ADMIN]
      cap_drop: [ALL]
      cgroup: host
      cgroup_parent: slice
      command: [x]
      configs: [c]
      container_name: named
      cpu_count: 2
      cpu_percent: 50
      cpu_period: 1000
      cpu_quota: 1000
      cpu_rt_period: 1000
      cpu_rt_runtime: 1000
      cpu_shares: 7
      cpus: 0.5
      cpuset: "0"
      credential_spec: { file: x }
      depends_on: [db]
      deploy: { replicas: 2 }
      develop: { watch: [{ path: ., action: rebuild }] }
      device_cgroup_rules: ["c 1:3 mr"]
      devices: [{ source: /dev/a, target: /dev/b }]
      dns: 10.0.0.1
      dns_opt: [ndots:1]
      dns_search: example.org
      domainname: example.org
      entrypoint: [x]
      env_file: a.env
      environment: [A=b]
      expose: [80]
      extends: db
      external_links: [x]
      extra_hosts: ["x:10.0.0.1"]
      gpus: all
      group_add: [mail]
      healthcheck: { test: x }
      hostname: x
      init: true
      ipc: host
      isolation: process
      label_file: a.env
      labels: [a=b]
      links: ["db:other"]
      logging: { driver: syslog }
      mac_address: 02:42:ac:11:65:77
      mem_limit: 1g
      mem_reservation: 1g
      mem_swappiness: 1
      memswap_limit: 2g
      models: [m]
      network_mode: host
      networks: [n]
      oom_kill_disable: true
      oom_score_adj: 5
      pid: host
      pids_limit: 5
      platform: linux/arm64
      ports: [80]
      post_start: ${hook}
      pre_start: ${hook}
      pre_stop: ${hook}
      privileged: true
      profiles: [debug]
      provider: { type: x }
      pull_policy: always
      pull_refresh_after: 1h
      read_only: true
      restart: always
      runtime: runsc
      scale: 2
      secrets: [s]
      security_opt: [label=disable]
      shm_size: 1g
      stdin_open: true
      stop_grace_period: 1m
      stop_signal: SIGINT
      storage_opt: { size: 1G }
      sysctls: [a.b=1]
      tmpfs: /x
      tty: true
      ulimits: { nofile: { soft: 1, hard: 2 } }
      use_api_socket: true
      user: u
      userns_mode: host
      uts: host
      volumes: [/x]
      volumes_from: [db]
      working_dir: /x
      x-anything: { a: b }`,
  },
  {
    path: "build",
    web: "build: { § }",
    top: "secrets: { s: { file: a.txt } }",
    keys: `context: sub\ndockerfile: Other\ndockerfile_inline: FROM x\nentitlements: [network.host]
      args: [A=b]\nssh: [default]\nlabels: [a=b]\ncache_from: [x]\ncache_to: [x]\nno_cache: true
      no_cache_filter: [x]\nadditional_contexts: { a: sub }\nnetwork: host\nprovenance: true\nsbom: true
      pull: true\ntarget: x\nshm_size: 1g\nextra_hosts: ["x:10.0.0.1"]\nisolation: process
      privileged: true\nsecrets: [s]\ntags: [x]\nulimits: { nofile: 1 }\nplatforms: [linux/arm64]`,
  },
  {
    path: "blkio_config",
    web: "blkio_config: { § }",
    keys: ["read_bps", "read_iops", "write_bps", "write_iops"]
      .map((name) => `device_${name}: [{ path: /dev/sda, rate: 5 }]\n`).join("") +
      "weight_device: [{ path: /dev/sda, weight: 50 }]",
  },
  {
    path: "depends_on",
    web: "depends_on: { db: { condition: service_started, § } }",
    keys: "restart: true\nrequired: false",
  },
  {
    path: "depends_on",
    web: "depends_on: { db: { § } }",
    keys: "condition: service_healthy\ncondition: service_completed_successfully",
  },
  {
    path: "deploy",
    web: "deploy: { § }",
    keys: `mode: global\nendpoint_mode: vip\nlabels: [a=b]\nplacement: { max_replicas_per_node: 1 }
      placement: { constraints: [node.hostname==h1] }\nplacement: { preferences: [{ spread: node.labels.zone }] }`,
  },
  { path: "update_config", web: "deploy: { replicas: 3, update_config: { § } }", keys: updateKeys },
  ...updateKeys.split("\n").map((key) => ({
    path: "deploy",
    web: "deploy: { replicas: 3, § }",
    keys: `rollback_config: { ${key} }`,
  })),
  {
    path: "restart_policy",
    web: "deploy: { restart_policy: { § } }",
    keys: "condition: on-failure\ndelay: 7s\nmax_attempts: 3",
  },
  {
    path: "restart_policy",
    web: "deploy: { restart_policy: { max_attempts: 3, § } }",
    keys: "window: 7s",
  },
  {
    path: "limits",
    web: "deploy: { resources: { limits: { § } } }",
    keys: "cpus: 1\nmemory: 1g\npids: 5",
  },
  {
    path: "reservations",
    web: "deploy: { resources: { reservations: { § } } }",
    keys: `cpus: 1\nmemory: 1g\ndevices: [{ capabilities: [gpu], driver: nvidia, count: 1 }]
      generic_resources: [{ discrete_resource_spec: { kind: x, value: 1 } }]`,
  },
  {
    path: "devices",
    web: "devices: [{ source: /dev/a, target: /dev/a, § }]",
    keys: "permissions: r",
  },
  { path: "env_file", web: "env_file: [{ path: a.env, § }]", keys: "format: raw" },
  {
    path: "healthcheck",
    web: "healthcheck: { test: x, § }",
    keys:
      "disable: true\ninterval: 7s\nretries: 7\ntimeout: 7s\nstart_period: 7s\nstart_interval: 7s",
  },
  {
    path: "service.networks",
    web: "networks: { default: { § } }",
    keys: `aliases: [x]\ninterface_name: eth7\nipv4_address: 10.0.0.7\nipv6_address: "fd00::7"
      link_local_ips: [169.254.0.7]\nmac_address: 02:42:ac:11:65:77\ndriver_opts: { a: b }\npriority: 7
      gw_priority: 7`,
  },
  {
    path: "ports",
    web: "ports: [{ target: 81, § }]",
    keys:
      "name: x\nmode: host\nhost_ip: 127.0.0.1\npublished: 82\nprotocol: udp\napp_protocol: http",
  },
  {
    path: "service.secrets",
    web: "secrets: [{ source: s, § }]",
    top: "secrets: { s: { file: a.txt } }",
    keys: grantKeys,
  },
  {
    path: "service.configs",
    web: "configs: [{ source: c, § }]",
    top: "configs: { c: { file: a.txt } }",
    keys: grantKeys,
  },
  {
    path: "bind",
    web: "volumes: [{ type: bind, source: /srv/x, target: /x, § }]",
    keys:
      `read_only: true\nconsistency: cached\nbind: { propagation: rshared }\nbind: { selinux: Z }
      bind: { create_host_path: false }\nbind: { recursive: disabled }\nbind: { recursive: readonly }`,
  },
  {
    path: "volume",
    web: "volumes: [{ type: volume, target: /x, § }]",
    top: "volumes: { v: {} }",
    keys: "source: v\nvolume: { nocopy: true }\nvolume: { subpath: x }\nvolume: { labels: [a=b] }",
  },
  {
    path: "tmpfs",
    web: "volumes: [{ type: tmpfs, target: /x, § }]",
    keys: "read_only: true\ntmpfs: { size: 1m }\ntmpfs: { mode: 0700 }",
  },
  {
    path: "mount",
    web: "§",
    keys: ["cluster", "npipe", "image"].map((type) =>
      `volumes: [{ type: ${type}, source: x, target: /x }]`
    ).join("\n"),
  },
  {
    path: "networks",
    web: "networks: [n]",
    top: "networks: { n: { § } }",
    keys:
      `name: x\ndriver: macvlan\ndriver_opts: { a: b }\nexternal: true\ninternal: true\nenable_ipv4: false
      enable_ipv6: true\nattachable: true\nlabels: [a=b]\nipam: { driver: x }\nipam: { options: { a: b } }
      ipam: { config: [{ subnet: 10.7.0.0/24 }] }`,
  },
  {
    path: "ipam",
    web: "networks: [n]",
    top: "networks: { n: { ipam: { config: [{ subnet: 10.7.0.0/24, § }] } } }",
    keys: "ip_range: 10.7.0.128/25\ngateway: 10.7.0.254\naux_addresses: { a: 10.7.0.5 }",
  },
  {
    path: "volumes",
    web: 'volumes: ["rows:/x"]',
    top: "volumes: { rows: { § } }",
    keys:
      `name: x\ndriver: x\nexternal: true\nlabels: [a=b]\ndriver_opts: { type: nfs, device: "nas:/x" }
      driver_opts: { size: 1g }`,
  },
  {
    path: "secrets",
    web: "secrets: [s]",
    top: "secrets: { s: { file: a.txt, § } }",
    keys: "name: x\nlabels: [a=b]\ndriver: x\ndriver_opts: { a: b }\ntemplate_driver: golang",
  },
  {
    path: "secrets",
    web: "secrets: [s]",
    top: "secrets: { s: { § } }",
    keys: "file: a.txt\nenvironment: A\nexternal: true",
  },
  {
    path: "configs",
    web: "configs: [c]",
    top: "configs: { c: { file: a.txt, § } }",
    keys: "name: x\nlabels: [a=b]\ntemplate_driver: golang",
  },
  {
    path: "configs",
    web: "configs: [c]",
    top: "configs: { c: { § } }",
    keys: "file: a.txt\ncontent: x\nenvironment: A\nexternal: true",
  },
];

/** The keys that the converters ignore on purpose. A comment at each converter gives the reason. */
const withoutEffect = [
  ".version",
  ".x-anything",
  "service.attach",
  "service.develop",
  "service.expose",
  "service.x-anything",
  "healthcheck.start_interval",
  "ports.mode",
  "ports.app_protocol",
  "bind.consistency",
  "networks.attachable",
  "service.networks.priority",
  "service.networks.gw_priority",
  "secrets.name",
  "secrets.labels",
  "configs.name",
  "configs.labels",
];

const files = {
  "a.txt": "text",
  "a.env": 'A="b"\n',
  ".env": "A=b\n",
  "Dockerfile": "FROM x\n",
  "Other": "FROM y\n",
  "sub/Dockerfile": "FROM z\n",
};

/** Returns the template without comments, the service name and the notes, as text. */
async function outcome({ web = "", top = "" }: Place, key: string): Promise<string> {
  const text =
    `{ services: { db: { image: "a/b:1", user: db }, web: { image: "a/b:1", ${web} } }, ${top} }`;
  const all = memoryImport({ ...files, "compose.yaml": text.replace("§", key) });
  const { template, project, notes } = await importFiles(all, ["compose.yaml"], defaultOptions);
  const messages = notes.map(({ key, what }) => `${key}: ${what}`);
  // An example must be valid, because a note about an invalid value would say nothing about the key's conversion.
  const invalid = messages.filter((each) =>
    /^(invalid-value|ignored-value|unknown-key):/.test(each)
  );
  if (key !== "") deepEqual(invalid, [], `${key}: ${invalid}`);
  return JSON.stringify([parse(template), project, messages]);
}

Deno.test("import: each key of the Compose specification changes the template or causes a note", async () => {
  const unchanged: string[] = [];
  for (const place of places) {
    const before = await outcome(place, "");
    for (const key of place.keys.split("\n").map((line) => line.trim())) {
      if (await outcome(place, key) === before) {
        unchanged.push(`${place.path}.${key.split(":")[0]}`);
      }
    }
  }
  deepEqual(unchanged.toSorted(), withoutEffect.toSorted());
});

Deno.test("import: an unknown key causes a lost note with its path, at any depth", async () => {
  const { notes } = await convert(`colour: blue
services:
  web:
    image: a/b:1
    healthcheck: { test: x, patience: 3 }
    volumes: [{ type: bind, source: ./data, target: /data, bind: { speed: high } }, "rows:/rows"]
    environment: { x-name: kept }
volumes:
  rows: { size: 1g }
`);
  deepEqual(
    notes.filter(({ kind }) => kind === "lost").map(({ key, line }) => `${line} ${key}`).sort(),
    [
      "1 colour",
      "5 healthcheck.patience",
      "6 volumes.bind.speed",
      "9 volumes.size",
    ],
  );
});
