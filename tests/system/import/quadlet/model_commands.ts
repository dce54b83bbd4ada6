/** Resolves quadlets with the import, and writes the resulting Compose model as podman commands. */
import { normalPath } from "../../../../core/base/mod.ts";
import { writtenFormOf } from "../../../../core/import/compose/load/mod.ts";
import { Draft, type ImportFiles } from "../../../../core/import/draft/mod.ts";
import { QuadletModel } from "../../../../core/import/units/quadlet_model.ts";
import { UnitReader } from "../../../../core/import/units/unit_reader.ts";
import type { YamlNode } from "../../../../core/yaml/mod.ts";

// deno-lint-ignore no-explicit-any
type Data = any;

export interface ModelCommands {
  /** The words after `podman run`, by container. */
  readonly containers: ReadonlyMap<string, readonly string[]>;
  /** The options of `podman pod create`, by pod. */
  readonly pods: ReadonlyMap<string, readonly string[]>;
  /** The words after `podman network create` and `podman volume create`. */
  readonly resources: readonly (readonly string[])[];
  readonly notes: Draft["notes"];
}

const diskFiles: ImportFiles = {
  read: (path) => Deno.readFile(path),
  kind: (path) =>
    Deno.stat(path).then((info) => info.isDirectory ? "directory" : "file", (error) => {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
      return undefined;
    }),
  async list(path) {
    if (await this.kind(path) !== "directory") return [];
    return [...Deno.readDirSync(path)].map(({ name }) => name);
  },
  absolute: normalPath,
};

export async function modelCommands(paths: readonly string[]): Promise<ModelCommands> {
  const reader = new UnitReader(diskFiles, new Draft(), paths);
  const units = [];
  for (const path of paths) units.push(await reader.read(path));
  const model = new QuadletModel(reader, units, false);
  const root = dataOf(await model.translate());
  reader.reportUnconsumed();
  const { notes } = reader.draft;
  const containers = new Map<string, readonly string[]>();
  const pods = new Map<string, readonly string[]>();
  for (const [name, service] of Object.entries<Data>(root.services)) {
    const network = networkWords(service, model.networks.podmanNames);
    if (service.Pod && !pods.has(service.Pod)) {
      pods.set(service.Pod, [...network, ...service.PodArgs ?? []]);
    }
    const volumes = (service.volumes ?? []).map((mount: Data) =>
      volumeText(mount, model.volumes.podmanNames)
    );
    containers.set(name, [
      ...service.Pod ? ["--pod", service.Pod] : network,
      ...each("--volume", volumes),
      ...containerWords(service),
    ]);
  }
  const defined = (section: Data) => Object.entries<Data>(section).filter(([, it]) => !it.external);
  const resources = [
    ...defined(root.networks).map(([key, { driver, ipam, internal }]) => [
      ...each("--driver", driver),
      ...each("--subnet", ipam?.config[0].subnet),
      ...internal === undefined ? [] : [`--internal=${internal}`],
      model.networks.podmanNames.get(key)!,
    ]),
    ...defined(root.volumes).map(([key, { driver, driver_opts: options }]) => [
      ...each("--driver", driver),
      ...each("--opt", assignments(options)),
      model.volumes.podmanNames.get(key)!,
    ]),
  ];
  return { containers, pods, resources, notes };
}

function containerWords(service: Data): readonly string[] {
  const health = service.healthcheck ?? {};
  return [
    ...each("--pull", service.pull_policy),
    ...each("--entrypoint", JSON.stringify(service.entrypoint)),
    ...each("--workdir", service.working_dir),
    ...each("--user", service.user),
    ...each("--env", assignments(service.environment)),
    ...each("--env-file", service.EnvironmentFile),
    ...each("--secret", service.Secret),
    ...each("--label", assignments(service.labels)),
    ...each("--cap-drop", service.cap_drop),
    ...each("--cap-add", service.cap_add),
    ...each(
      "--device",
      service.devices?.map((it: Data) => `${it.source}:${it.target}:${it.permissions}`),
    ),
    ...each("--security-opt", service.security_opt),
    ...each("--stop-timeout", service.stop_grace_period?.replace(/s$/, "")),
    ...each("--health-cmd", JSON.stringify(health.test)),
    ...each("--health-interval", health.interval),
    ...each("--health-timeout", health.timeout),
    ...each("--health-retries", health.retries),
    ...each("--health-start-period", health.start_period),
    ...each("--health-on-failure", health.restart && "restart"),
    ...service.PodmanArgs ?? [],
    service.Image,
    ...service.command ?? [],
  ];
}

function networkWords(service: Data, names: ReadonlyMap<string, string>): readonly string[] {
  const ports = (service.ports ?? []).map(({ host_ip: ip, published, target, protocol }: Data) => {
    const host = ip
      ? [ip.includes(":") ? `[${ip}]` : ip, published ?? ""]
      : published
      ? [published]
      : [];
    return `${[...host, target].join(":")}/${protocol}`;
  });
  const networks = Object.entries<Data>(service.networks ?? {}).map(([key, attachment]) =>
    networkText(names.get(key)!, [
      ...each("ip", attachment.ipv4_address, "="),
      ...each("ip6", attachment.ipv6_address, "="),
      ...each("mac", attachment.mac_address, "="),
      ...each("alias", attachment.aliases, "="),
    ])
  );
  return [
    ...each("--name", service.container_name),
    ...each("--network", service.network_mode === "bridge" ? [] : service.network_mode),
    ...each("--network", networks),
    ...each("--publish", ports),
  ];
}

export function networkText(name: string, options: readonly string[]): string {
  return options.length === 0 ? name : `${name}:${options.toSorted()}`;
}

function volumeText(mount: Data, names: ReadonlyMap<string, string>): string {
  const options = [
    mount.read_only && "ro",
    mount.bind.selinux,
    mount.bind.propagation,
    mount.volume.nocopy && "nocopy",
    mount.volume.subpath && `subpath=${mount.volume.subpath}`,
    mount[podmanOptions],
  ].filter(Boolean);
  const source = mount.type === "bind" ? mount.source : names.get(mount.source) ?? "";
  return `${source}:${mount.target}:${options}`;
}

/** Returns an option for each of one or several values. */
function each(option: string, values: unknown, between?: string): readonly string[] {
  return [values ?? []].flat().flatMap((value) =>
    between ? [`${option}${between}${value}`] : [option, String(value)]
  );
}

function assignments(map: Data): readonly string[] {
  return Object.entries(map ?? {}).map(([name, value]) => `${name}=${value}`);
}

/** The key under which `dataOf()` stores the options of a mount that have no field. */
const podmanOptions = Symbol("podman options");

function dataOf(node: YamlNode): Data {
  if (node.kind === "scalar") return node.value;
  if (node.kind === "list") return node.items.map(dataOf);

  const entries = node.entries.map(({ key, value }) => [dataOf(key), dataOf(value)]);
  return {
    ...Object.fromEntries(entries),
    [podmanOptions]: writtenFormOf(node.get("type"))?.value,
  };
}
