/**
 * The grammar of generated Compose projects.
 *
 * - `«a¦b»` is a random choice. An alternative that starts with `☠` is a fault, and is chosen rarely.
 * - `@name` is a rule of `terms`.
 * - `@name*` is zero to three expansions of the rule, separated by commas.
 */

export const terms: Readonly<Record<string, string>> = {
  name: "«A¦B¦C¦EMPTY¦UNSET¦SHELL_ONLY¦lower_1»",
  word: "«alpha¦beta¦x¦1.10¦007¦a.b¦é¦a=b¦a#b¦50%¦{x}»",
  reference: "«$@name ¦${@name}¦${@name}¦${@name«:-¦-¦:+¦+»@argument}¦${NUMBER«:?¦?»@argument}¦" +
    "$$¦$${A}¦$ ¦$1¦${COMPOSE_PROJECT_NAME}¦${PWD}¦☠${UNSET:?needed}¦☠${EMPTY:?}¦☠${A¦☠${}¦☠${A/x}»",
  argument: "«¦@word¦@word¦@word @word¦@reference¦@word@reference¦a:-b¦{}¦$$»",
  phrase: "«@word¦@reference¦@word @reference¦@reference@reference¦@reference-@word»",
  text: '"@phrase"',
  scalar: "«@text¦@text¦@text¦1¦-3¦010¦08¦0x1F¦0o17¦0b11¦1_000¦1.10¦1e3¦1e6¦.5¦0.00001¦+1¦1:30¦" +
    "12345678901234567890¦123456789012345678901¦true¦True¦FALSE¦yes¦no¦on¦null¦~¦''¦'$A'¦!!str 1.0¦" +
    "2024-01-02¦2024-13-01¦2024-1-2T03:04:05«Z¦.50+02:00¦»¦☠[a]¦☠.inf»",
  flag: '«true¦false¦yes¦"no"¦On¦"${FLAG}"¦"${UNSET:-false}"¦☠1¦☠maybe¦☠"${UNSET}"»',
  count: '«0¦1¦2¦"3"¦"${NUMBER}"¦010¦"${UNSET:-4}"¦☠many¦☠1.5¦☠"${UNSET}"»',
  size: '«512m¦1g¦1.5G¦"64 MiB"¦10kb¦100b¦"${NUMBER}m"¦"2048"¦"0"¦☠1x¦☠-1m»',
  duration: '«30s¦90s¦1m30s¦1.5h¦2d¦1w¦500ms¦1500us¦0s¦"0"¦"${NUMBER}s"¦.5m¦☠10¦☠"5"¦☠1 s»',
  key: "«A¦B¦ONE¦TWO¦a.b¦UNSET¦SHELL_ONLY»",
  pairItem: '«"@key=@phrase"¦"@key=@phrase"¦@key¦"@key="¦☠"ONE =x"¦☠5»',
  pairs: "«[@pairItem*]¦{ONE: @scalar}¦{A: @scalar, TWO: @scalar, UNSET: }¦{B: , a.b: @scalar}¦" +
    "{<<: *pairs, ONE: @scalar}¦{ONE: !reset null}¦☠text¦☠{1: x}»",
  address: "«¦¦¦127.0.0.1:¦[::1]:¦::1:¦${UNSET:-0.0.0.0}:¦☠localhost:»",
  port:
    '«80¦"@address8080:80«¦/tcp¦/udp¦/UDP¦☠/http»"¦"@address:53/udp"¦"${NUMBER}:80"¦"${UNSET}:81"¦' +
    '"98-101:198-201"¦"9000-9010:90"¦"3000-3002"¦22:22¦{target: 80, published: «8081¦"8080"¦"90-95"»}¦' +
    '{target: "${NUMBER}", host_ip: «127.0.0.1¦☠here», mode: host, protocol: udp, name: web}¦' +
    '☠"70000:80"¦☠"1-3:1-2"¦☠"80:"¦☠{published: 80}»',
  source:
    "«data¦data¦./data¦../up/./x/¦.¦/srv//a/¦~/files¦${FOLDER}¦./${A:-x}¦c¦☠nothing¦☠${UNSET}»",
  target: "«/data¦/data/¦/a/../b¦/logs¦/${NUMBER}»",
  mount:
    '«"@source:@target«¦¦:ro¦:rw¦:ro,z¦:Z,rshared¦:nocopy¦:cached¦:${UNSET:-ro}¦☠:ro:z»"¦"@target"¦' +
    '{type: bind, source: «./x¦x¦/x¦"~"», target: "@target"«¦, bind: {}¦, bind: {create_host_path: @flag}¦, read_only: @flag»}¦' +
    '{type: volume, source: data, target: "@target", volume: {nocopy: @flag, subpath: s}}¦' +
    '{type: tmpfs, target: /cache, tmpfs: {size: @size, mode: «01777¦☠"1777"»}}¦' +
    "☠{type: bind, target: /x}¦☠{source: data, target: /x}¦☠{type: volume}»",
  commandWord:
    "«run¦-v¦@phrase¦'a  b'¦\\\"c d\\\"¦''¦a\\\\ b¦\\\\n¦'\\\\n'¦x'y'z¦$$(id -u)¦`a b`¦\\\"a;b\\\"¦" +
    "&& next¦2>out¦| less¦☠'open¦☠(x)»",
  command: '«"@commandWord @commandWord @commandWord"¦"@commandWord"¦[@text*]¦""¦null¦☠[1]»',
  envPath: "«one.env¦./two.env¦sub/one.env¦empty.env¦${UNSET:-one}.env¦☠missing.env»",
  envFile: '«"@envPath"¦{path: "@envPath"}¦{path: missing.env, required: «false¦"no"¦☠true»}¦' +
    "{path: raw.env, format: «raw¦☠json»}»",
  fileReference:
    '«token¦key¦{source: token, target: /etc/t, mode: «0440¦"0400"¦288¦☠"999"», uid: "1"}¦' +
    "{source: key}¦☠nothing»",
  host: '«"db:10.0.0.1"¦"db=10.0.0.2,10.0.0.3"¦"v6:::1"¦"v6=[::2]"¦"gateway:host-gateway"¦☠db»',
  device:
    '«/dev/dri¦"/dev/a:/dev/b"¦"/dev/c:/dev/b:r"¦{source: /dev/d, target: /dev/d}¦☠"a:b:c:d"»',
  limit: "«@count¦{soft: @count, hard: 20}¦☠{soft: 1}»",
  labelsOf: "«¦, labels: @pairs»",

  assignment: '«¦¦export ¦  »@variable«=¦=¦=¦ = ¦: »@envValue«¦¦ # comment¦  ¦☠ "»',
  variable: "«A¦B¦C¦ONE¦lower_1¦a.b¦SHELL_ONLY»",
  envValue: '«@phrase¦@phrase¦¦\'@phrase\'¦"@phrase"¦"a\\nb\\t\\"c\\" \\$A \\\\ \\q \\0101 \\09"¦' +
    "'it\\'s \\n'¦\"two\nlines @reference\"¦'two\nlines'¦a\\nb¦a\t#b¦#c¦☠\"open»",
  envLine: "«@assignment¦@assignment¦@assignment¦@assignment¦# comment¦¦@name¦☠two words=x¦☠what?»",
  rawLine: '«@variable=@phrase¦@variable="@word" # kept ¦  # comment¦@name¦☠A =x»',
};

/** The values of a service's keys. `@other` is a service that was defined earlier. */
export const serviceKeys: Readonly<Record<string, string>> = {
  environment: "@pairs",
  labels: "@pairs",
  annotations: "@pairs",
  sysctls: "@pairs",
  ports: "«[@port*]¦☠80»",
  volumes: "[@mount*]",
  command: "@command",
  entrypoint: "@command",
  env_file: '«"@envPath"¦[@envFile*]»',
  label_file: "«one.env¦[one.env, two.env]¦☠missing.env»",
  secrets: "[@fileReference*]",
  configs: "[@fileReference*]",
  extra_hosts: '«[@host*]¦{db: 10.0.0.9, v6: ["::1", "[::3]"]}»',
  devices: "[@device*]",
  ulimits: "{nofile: @limit«¦, nproc: @limit»}",
  depends_on:
    "«[@other]¦{@other: {condition: «service_healthy¦service_started¦☠up»«¦, required: @flag¦, restart: @flag»}}¦" +
    "☠[nothing]¦☠[web, db, cache]¦☠{@other: {}}»",
  links: '[«@other¦"@other:alias"»]',
  volumes_from: '[«@other¦"@other:ro"¦"container:old"»]',
  ipc: '«host¦"service:@other"»',
  pid: '«host¦"service:@other"»',
  network_mode: '«host¦"service:@other"¦none»',
  networks: "«[front]¦[default, back]¦[]¦{front: }¦{back: {aliases: [a, @text], priority: 2}}¦" +
    "{front: {ipv4_address: 10.1.0.5, driver_opts: {mtu: 1400}}}¦☠[nothing]»",
  profiles: "«[debug]¦[tools, debug]¦[]»",
  healthcheck:
    "{«test: @text¦test: [CMD, @text]¦test: [NONE]¦disable: @flag¦☠test: [curl]»«¦, interval: @duration¦" +
    ", timeout: @duration, retries: @count¦, start_period: @duration, start_interval: 1s»}",
  build:
    '«.¦./app¦"${FOLDER}"¦https://example.org/app.git¦{context: sub, dockerfile: Other, args: @pairs}¦' +
    "{target: @text, no_cache: @flag, shm_size: @size@labelsOf}¦{dockerfile_inline: FROM x}¦" +
    '{additional_contexts: «[a=./a, "b=docker-image://b"]¦{a: ../a}¦☠[a]», secrets: [token], ssh: [default]}¦' +
    "{tags: [a, b], platforms: [linux/arm64], extra_hosts: [@host], sbom: true, ulimits: {nofile: 5}}»",
  deploy: "«null¦{replicas: @count@labelsOf}¦{mode: global, endpoint_mode: dnsrr}¦" +
    '{resources: {limits: {cpus: «0.5¦"1.5"¦2», memory: @size, pids: @count}}}¦' +
    "{resources: {reservations: {memory: @size, devices: [{capabilities: [gpu]«¦, count: all¦, count: 2¦" +
    ', device_ids: ["0"]¦☠, count: 1, device_ids: ["0"]»}]}}}¦' +
    "{«update¦rollback»_config: {parallelism: @count, delay: @duration, max_failure_ratio: 0.1, order: «start-first¦☠first»}}¦" +
    "{restart_policy: {condition: any, delay: @duration, max_attempts: @count}}¦" +
    "{placement: {constraints: [@text], preferences: [{spread: zone}], max_replicas_per_node: @count}}»",
  logging:
    "«{driver: «local¦syslog»}¦{driver: local, options: {max-size: 10m, max-file: 3}}¦{options: {tag: @text}}»",
  dns: '«1.1.1.1¦[8.8.8.8, "${UNSET}"]¦"${UNSET}"»',
  dns_search: "«example.org¦[a.example, b.example]»",
  tmpfs: '«/run¦[/tmp, "/run:size=1m"]¦☠/data»',
  expose: '[«80¦"80"¦81, "90-95/udp"»]',
  cap_add: "[«NET_ADMIN¦SYS_TIME, NET_ADMIN¦CHOWN, CHOWN»]",
  security_opt: '[«"label:disable"¦"no-new-privileges:true"¦☠a, a»]',
  group_add: '[«audio¦44¦"${NUMBER}"»]',
  restart: '«no¦always¦"on-failure:3"¦"${UNSET}"¦☠false»',
  user: '«"${NUMBER}:${NUMBER}"¦root¦☠1000»',
  hostname: "@text",
  working_dir: '"@target"',
  container_name: "«one¦two¦three¦four¦☠x»",
  pull_policy: "«always¦if_not_present¦every_12h¦☠sometimes»",
  stop_grace_period: "@duration",
  init: "@flag",
  privileged: "@flag",
  read_only: "@flag",
  tty: "@flag",
  scale: "«@count¦☠-1»",
  cpus: '«0.5¦"1.5"¦2¦0¦"${NUMBER}"¦☠half»',
  cpu_shares: "@count",
  pids_limit: "«@count¦-1»",
  oom_score_adj: '«-500¦"100"¦☠2000»',
  mem_limit: "«@size¦1048576»",
  memswap_limit: "«@size¦-1»",
  shm_size: "@size",
  gpus: "«all¦[{driver: nvidia, count: 1}]¦[{device_ids: [a]}]»",
  post_start: "[{command: @command«¦, user: root, environment: @pairs»}]",
  pre_start: "[{command: @command«¦, image: other»}]",
  develop: "{watch: [{path: ./src, action: «rebuild¦sync, target: /src, ignore: tmp¦☠sync»}]}",
  blkio_config: "{weight: 300, device_read_bps: [{path: /dev/sda, rate: @size}]}",
  "x-note": "@scalar",
};

/** The top-level resources that services refer to. */
export const resources: Readonly<Record<string, string>> = {
  volumes:
    "{data: «¦{}¦{name: @text}¦{external: «@flag¦false¦false»}¦{external: {name: old}}¦{driver: local@labelsOf}¦" +
    "{driver: local, driver_opts: {o: bind, type: none, device: ./store}}¦☠{external: true, driver: local}»}",
  networks:
    "{front: «¦{internal: @flag@labelsOf}¦{ipam: {config: [{subnet: 10.«1¦2».0.0/24«¦, gateway: 10.1.0.1»}]}}», " +
    "back: «¦{external: true}¦{enable_ipv6: @flag, driver_opts: {mtu: 1400}}»«¦, default: {name: shared}»}",
  secrets:
    "{token: {file: «./token¦~/token¦/etc/token»}, key: «{environment: @name}¦{external: true}¦☠{}»}",
  configs:
    "{token: {content: @text}, key: «{file: key.conf}¦{file: key.conf, name: k}¦☠{file: a, content: b}»}",
};
