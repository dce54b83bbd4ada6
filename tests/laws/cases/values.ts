/** The values that the generator gives to properties. A test compares these tables with the profile. */
import type { Json } from "../../../core/base/mod.ts";
import type { NodeType, RelationshipType } from "./model.ts";

/** The values of each property. A function receives the node's number, for values that must be unique. */
export type Values = Readonly<Record<string, readonly Json[] | ((number: number) => Json[])>>;

/** The secrets that each namespace has. */
export const secrets: Readonly<Record<string, string>> = {
  "token-a": "first $ecret 100%",
  "token-b": 'second "secret"',
  "registry-login": '{"auths":{}}',
};

export const backupFolder = "/mnt/lab/backups";
export const shareFolder = "/mnt/share";

const restarting: Values = {
  restart: ["always", "on-failure"],
  restart_delay: ["500 ms", "2 s"],
  stop_timeout: ["5 s", "20 s"],
  drain_timeout: ["20 s", "30 s"],
  exclusive: [true],
  memory: ["16 MiB", "32 MiB"],
  cpus: [0.01, 0.02],
};

const program: Values = {
  ...restarting,
  environment: [{ LAW_MODE: "plain" }, { LAW_MODE: `two "words" $HOME 5%`, LAW_EMPTY: "" }],
  environment_files: [["variables"]],
  secrets: [{ LAW_TOKEN_FILE: "token-a" }, { LAW_TOKEN_FILE: "token-b" }],
  secret_values: [{ LAW_PASSWORD: "token-a" }, { LAW_PASSWORD: "token-b" }],
  working_directory: ["/usr", "/etc"],
  auto_environment: [true],
  reload_signal: ["HUP"],
  mesh: [true],
  serves_sites: [true],
  site_features: [["compress", "hsts_seconds", "strip_prefix"]],
  replaces: (number) => [`law-old-${number}.service`],
  schedule: ["once", "by-hand", "*-02-29 03:00"],
  retries: [1, 2],
  retry_delay: ["1 s"],
  time_limit: ["5 m"],
  memory_limit: ["200 MiB", "300 MiB"],
  cpu_limit: [0.9, 1.5],
  fronts: [["docker-proxy"]],
};

export const nodeValues: Readonly<Record<NodeType, Values>> = {
  Process: {
    ...program,
    user: ["nobody", "root"],
    group: ["nogroup"],
    sandbox: [false],
    settings: [{ Nice: "3" }, { LimitNOFILE: "4096" }],
  },
  Container: {
    ...program,
    user: ["65534:65534", "0:0"],
    pull: ["never", "missing"],
    registry_login: ["registry-login"],
    entrypoint: [["env"]],
    files: [{ "/etc/law/settings": "settings" }],
    inline_files: [{ "/etc/law/inline": "one\n" }, { "/etc/law/inline": "two 5% $x\n" }],
    secret_files: [{ "/etc/law/secret": "token-a" }, { "/etc/law/secret": "token-b" }],
    mount_options: [{ "/etc/law/settings": ["noexec"] }],
    build_secrets: [{ token: "token-a" }],
    host_network: [true],
    devices: [["/dev/null:/dev/law"]],
    labels: [{ tier: "one" }, { tier: "two words" }],
    add_capabilities: [["NET_RAW"]],
    drop_capabilities: [["SETFCAP"]],
    aliases: (number) => [[`alias${number}`]],
    podman_arguments: [["--shm-size=8m"]],
    service_user: [true],
    user_namespace: [true],
    allow_new_privileges: [true],
    may_exit: [true],
  },
  Pod: {
    ...restarting,
    aliases: (number) => [[`alias${number}`]],
    podman_arguments: [["--label=tier=pod"]],
    allow_new_privileges: [true],
  },
  Unit: { memory: ["16 MiB"], memory_limit: ["200 MiB", "300 MiB"] },
  Software: {},
  Port: {
    port: (number) => [31000 + 2 * number, 31001 + 2 * number],
    from: [21000, 22000],
    to: [28000],
    protocol: ["udp"],
    forward_to_container: [true],
    open_to: [["connections"], ["cluster"], ["all"]],
    metrics: ["/metrics"],
    sites: (
      number,
    ) => [[`s${number}.example.org`], [`s${number}.example.org`, `t${number}.example.org`]],
    site_settings: (number) => [
      { [`u${number}.example.org`]: { compress: true } },
      { [`u${number}.example.org`]: { hsts_seconds: 60 } },
    ],
  },
  Directory: {
    path: (number) => [`/srv/law/a${number}`, `/srv/law/b${number}`],
    mode: ["0777", "1777"],
    owner: ["nobody:nogroup"],
    source: ["tmpfs"],
    filesystem: ["tmpfs"],
    options: ["size=4m,mode=777", "size=8m,mode=777"],
    content: ["data", "scratch"],
    keep: [true],
    single_copy: [true],
    shared_volume: [true],
  },
  Package: { start: [false] },
  Network: {
    subnet: (number) => [`10.${120 + number}.0.0/16`],
    across_hosts: [true],
    internal: [true],
    isolated: [true],
    elastic: [true],
  },
  Certificate: {
    names: [["a.example.net"], ["b.example.net"]],
    lifetime: ["30 d"],
    for_sites: [true],
  },
  Elsewhere: {},
  Account: {},
  // `project/source_folder.ts` makes a command from the value of `install` or `build`.
  SourceFolder: {
    install: ["one", "two"],
    build: ["one", "two"],
    environment: [{ LAW_BUILD: "plain" }, { LAW_BUILD: `it's "two" $HOME 5%` }],
    secrets: [{ LAW_BUILD_FILE: "token-a" }, { LAW_BUILD_FILE: "token-b" }],
  },
};

export const relationshipValues: Readonly<Partial<Record<RelationshipType, Values>>> = {
  Reserves: { inside: (number) => [8000 + 2 * number, 8001 + 2 * number] },
  Uses: { inside: (number) => [`/data/a${number}`, `/data/b${number}`], read_only: [true] },
};

const modes = { mode: ["preferred", "strict"] };

export const policyValues: Readonly<Record<string, Values>> = {
  Redundancy: { min: [1, 2], max: [2, 3] },
  Colocation: modes,
  Separation: modes,
  Scattering: modes,
  Distribution: { ...modes, label: ["zone"], ratio: [{ a: 0.5, b: 0.5 }] },
  Placement: {
    hosts: [["h1", "h2"], ["h2", "h3"], ["h3"]],
    labels: [{ zone: ["b"] }, { zone: ["*"] }],
    count: [2],
    ratio: [0.7],
    each_host: [true],
    host_local: [true],
  },
  Delegation: { plugin: ["process", "podman"] },
  HealthCheck: {
    port: ["first"],
    path: ["/"],
    url: ["first"],
    command: [["true"], ["true", { $secret: "token-b" }]],
    inside: [true],
    interval: ["1 s", "2 s"],
    timeout: ["5 s"],
    start: ["40 s"],
    restart_after: [10],
  },
  Update: {
    order: ["start-first", "stop-first"],
    parallel: [1, 2],
    pause: ["1 s"],
    min_uptime: ["2 s", "4 s"],
    rollback: [true, false],
  },
  Restart: { when: ["always", "on-failure"], delay: ["500 ms"], limit: [20], within: ["1 m"] },
  Reaction: {},
  Isolation: { on_isolation: ["keep", "stop"] },
  Backup: {
    to: [backupFolder],
    schedule: ["by-hand", "*-02-29 01:30"],
    keep: [2],
    keep_daily: [1],
    keep_weekly: [1],
    keep_monthly: [1],
    tool: ["borg"],
    password: ["token-a"],
    environment: [{ LAW_BACKUP: "yes" }],
    secret_values: [{ LAW_BACKUP_TOKEN: "token-b" }],
    before: [["true"]],
    after: [["true"]],
    node: ["first"],
    stop: [true, false],
    pause: [true],
    check: [["true"]],
  },
  Control: { inputs: [["level"]], services: [["stock"]], every: ["5 s"] },
  Offer: {
    url: ["http://{name}:{password}@{endpoint}/"],
    passwords: [{ reader: "token-a" }],
    created_by: ["first"],
    grants: [{ reader: ["other"] }],
  },
  Replication: { quorum: [1], recovery: ["first"] },
  Warning: { when: [true, false], what: ["This service is generated"], fix: ["Delete it"] },
};

/** The properties that a policy always has. */
export const requiredProperties: Readonly<Record<string, readonly string[]>> = {
  Redundancy: ["max"],
  Distribution: ["label"],
  Delegation: ["plugin"],
  HealthCheck: ["interval"],
  Backup: ["to"],
  Control: ["inputs"],
  Offer: ["url", "passwords"],
  Warning: ["when", "what", "fix"],
};

export const nodeScripts: Readonly<Record<string, readonly string[]>> = {
  configure: ["configure", "delete"],
  start: ["start", "stop"],
  all: ["create", "configure", "start", "stop", "delete"],
  modify: ["configure", "modify", "delete"],
};

export const relationshipScripts: Readonly<Record<string, readonly string[]>> = {
  grant: ["add_source", "remove_source"],
  /** Like a database account: `remove_source` fails unless the target runs on the script's host. */
  account: ["add_source", "remove_source"],
  /** Like one login for all replicas: `remove_source` also revokes the grants of the other sources on its target. */
  login: ["add_source", "remove_source"],
  register: ["add_target", "target_changed", "remove_target"],
  all: [
    ...["pre_configure_target", "post_configure_target", "add_source", "remove_source"],
    ...["pre_configure_source", "post_configure_source", "add_target", "remove_target"],
  ],
};

export const artifactTypes: readonly string[] = ["File", "PrivateFile", "Archive"];

/** The properties that a compose project can express. */
export const composeProperties: Readonly<Record<string, readonly string[]>> = {
  Container: [
    ...["environment", "environment_files", "working_directory", "user", "restart", "labels"],
    ...["stop_timeout", "memory_limit", "cpu_limit", "add_capabilities", "drop_capabilities"],
    ...["entrypoint", "files", "aliases"],
  ],
  Port: ["port", "protocol", "sites"],
  Directory: ["shared_volume"],
  Network: ["internal"],
  Redundancy: ["max"],
  HealthCheck: ["interval", "timeout"],
  Update: ["order", "parallel"],
};

export function valuesOf(values: Values, property: string, id: string): readonly Json[] {
  const found = values[property];
  return typeof found === "function" ? found(Number(id.slice(1))) : found;
}
