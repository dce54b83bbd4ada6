/**
 * Converts `x-khutulun`, which holds the settings that Compose has no keys for. The keys have the names of the
 * profile's properties, and the TOSCA processor validates their values.
 */
import { didYouMean, normalPath } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft, type TemplatePath } from "../draft/mod.ts";
import { toDuration } from "./runtime.ts";
import type { ProjectContext, ServiceImport } from "./service_import.ts";
import { entriesOf, get, isNull, itemsOf, type Pair, peek, textOf } from "./tree.ts";
import { dataFolder } from "./host_paths.ts";

export const extensionKey = "x-khutulun";

/** A type of value. `read` returns `undefined` for a node of another type. */
interface ValueType {
  readonly name: string;
  readonly read: (node: YamlNode) => Writable | undefined;
}

function scalarType(name: string, parse: (text: string) => Writable | undefined): ValueType {
  return { name, read: (node) => peek(node) === undefined ? undefined : parse(textOf(node)!) };
}

const text = scalarType("a string", literal);
const integer = scalarType("a number", (text) => /^\d+$/.test(text) ? Number(text) : undefined);
const boolean = scalarType(
  "true or false",
  (text) => /^(true|false)$/.test(text) ? text === "true" : undefined,
);
const duration = scalarType(
  "a duration, such as 90s",
  (text) => toDuration(text.replaceAll(" ", "")),
);
const mountPoint = scalarType(
  "the path at which all hosts have mounted a share, such as /mnt/shared",
  (text) => text.startsWith("/") ? literal(text) : undefined,
);

const list: ValueType = {
  name: "a list of strings",
  read(node) {
    const items = itemsOf(node).map(text.read);
    return node.kind === "list" && !items.includes(undefined) ? items as Writable[] : undefined;
  },
};
const map: ValueType = {
  name: "a map of strings",
  read(node) {
    const entries = entriesOf(node).map(({ name, value }) =>
      [literal(name), text.read(value)] as const
    );
    const isValid = node.kind === "map" && entries.every(([, value]) => value !== undefined);
    return isValid ? new Map(entries) as Map<string, Writable> : undefined;
  },
};

/** The properties of a `Container`. */
const containerKeys: Readonly<Record<string, ValueType>> = {
  schedule: text,
  retries: integer,
  retry_delay: duration,
  time_limit: duration,
  exclusive: boolean,
  user_namespace: boolean,
  drain_timeout: duration,
  registry_login: text,
  replaces: text,
};

/** The properties of a `Backup` policy. */
const backupKeys: Readonly<Record<string, ValueType>> = {
  to: text,
  schedule: text,
  keep: integer,
  keep_daily: integer,
  keep_weekly: integer,
  keep_monthly: integer,
  tool: text,
  password: text,
  environment: map,
  secret_values: map,
  before: list,
  after: list,
  check: list,
  stop: boolean,
  pause: boolean,
};

/** Converts a service's `x-khutulun`. The service's ports and volumes must have been converted already. */
export function applyServiceExtension(service: ServiceImport): void {
  const { context, name, node } = service;
  const known = [...Object.keys(containerKeys), "open_to", "backup", "connect"];
  for (const entry of knownEntries(context, get(service.definition, extensionKey), known, name)) {
    let place: TemplatePath | void;
    if (entry.name === "backup") {
      const directories = requiredNodes(context, node, "directory");
      place = addBackup(context, entry, directories, name);
    } else if (entry.name === "open_to") place = restrictPorts(service, entry);
    else if (entry.name === "connect") place = connect(service, entry);
    else {
      const value = read(context, entry, containerKeys[entry.name], name);
      place = value === undefined ? undefined : service.set(entry.name, value);
    }
    if (place) context.draft.recordOrigin(entry.at, place);
  }
}

/** Converts the `x-khutulun` of a named volume. */
export function applyVolumeExtension(
  context: ProjectContext,
  volume: YamlNode,
  node: NodeDraft,
): void {
  for (const entry of knownEntries(context, get(volume, extensionKey), ["backup", "share"])) {
    const place = entry.name === "share"
      ? putOnShare(context, entry, node)
      : addBackup(context, entry, [node]);
    if (place) context.draft.recordOrigin(entry.at, place);
  }
}

function putOnShare(
  context: ProjectContext,
  entry: Required<Pair>,
  node: NodeDraft,
): TemplatePath | void {
  const share = read(context, entry, mountPoint);
  if (share === undefined) return;
  if (node.properties.has("path")) {
    return context.draft.addNote("lost", {
      at: entry.at,
      what: '"share" and "driver_opts" both set the place of the volume',
    });
  }
  node.properties.set("path", normalPath(`${share}/${dataFolder(context)}/${node.name}`)).set(
    "shared_volume",
    true,
  );
  node.properties.delete("single_copy");
  return node.at("properties", "shared_volume");
}

/** Converts each `VARIABLE: SERVICE/ACCOUNT` to an `Account` node and a connection. */
function connect(service: ServiceImport, entry: Required<Pair>): void {
  const { context, context: { draft }, node } = service;
  if (read(context, entry, map, service.name) === undefined) return;
  for (const { name: variable, value, at } of entriesOf(entry.value)) {
    const [, owner, name] = /^((?:[a-z\d-]+\/)?[a-z\d-]+)\/([\w.-]+)$/.exec(peek(value)!) ?? [];
    if (name === undefined || !/^[A-Za-z_]\w*$/.test(variable)) {
      service.addNote("lost", at, `"${variable}: ${peek(value)}" is not a connection`, {
        fix: "Write VARIABLE: SERVICE/ACCOUNT, such as DATABASE_URL: db/wiki",
      });
      continue;
    }
    // The same file may set the variable for Docker.
    for (const property of ["environment", "secret_values"]) {
      if (node.properties.has(property)) node.map(property).delete(variable);
    }
    const account = draft.node(draft.freeName(`${node.name}-${name}-account`), "Account");
    account.properties.set("service", owner).set("name", name).set("variable", variable);
    // A service without replicas needs no account.
    account.count = node.count;
    draft.recordOrigin(at, account.at());
    node.require("connection", account.name);
  }
}

function restrictPorts(service: ServiceImport, entry: Required<Pair>): TemplatePath | void {
  const clients = read(service.context, entry, list, service.name);
  if (clients === undefined) return;
  const ports = requiredNodes(service.context, service.networkOwner, "port");
  const words = service.networkOwner.properties.get("podman_arguments") as Writable[] | undefined;
  if (ports.length === 0 || words?.includes("--publish")) {
    const what = "open_to protects only single ports that are published on all addresses";
    service.addNote("lost", entry.at, what);
  }
  for (const port of ports) port.properties.set("open_to", clients);
  return ports[0]?.at("properties", "open_to");
}

/** Adds a `Backup` policy. The commands `before` and `after` run in `service`, or else in the volume's first user. */
function addBackup(
  context: ProjectContext,
  { value, at }: Required<Pair>,
  directories: readonly NodeDraft[],
  service?: string,
): TemplatePath | void {
  if (directories.length === 0 || !peek(get(value, "to"))) {
    const what = directories.length === 0
      ? "the service has no writable volume to back up"
      : 'a backup needs a destination in "to"';
    return context.draft.addNote("lost", { at, service, what });
  }
  const properties: Record<string, Writable> = {};
  for (const entry of knownEntries(context, value, Object.keys(backupKeys), service)) {
    const converted = read(context, entry, backupKeys[entry.name], service);
    if (converted !== undefined) properties[entry.name] = converted;
  }
  if (service !== undefined && (properties.before ?? properties.after)) properties.node = service;
  const targets = directories.map(({ name }) => name);
  return context.draft.policy(`${service ?? targets[0]}-backup`, "Backup", targets, properties);
}

/** Returns the targets of a node's requirements with this name, except for read-only mounts. */
function requiredNodes(
  { draft }: ProjectContext,
  node: NodeDraft,
  requirement: string,
): NodeDraft[] {
  type Target = string | { node: string; relationship: { properties: { read_only?: boolean } } };
  const names = node.requirements.filter(([name]) => name === requirement)
    .map(([, target]) => target as Target)
    .flatMap((target) =>
      typeof target === "string"
        ? [target]
        : target.relationship.properties.read_only
        ? []
        : [target.node]
    );
  return [...new Set(names)].map((name) => draft.nodes.get(name)!);
}

/** Returns the entries with known keys, and reports the other entries. */
function knownEntries(
  { draft }: ProjectContext,
  node: YamlNode | undefined,
  known: readonly string[],
  service?: string,
): readonly Required<Pair>[] {
  return entriesOf(node).filter(({ name, value, at }) => {
    if (known.includes(name)) return !isNull(value);
    const fix = didYouMean(name, known) ?? `Use one of these keys: ${known.join(", ")}`;
    draft.addNote("lost", { at, service, what: `${extensionKey} has no key "${name}" here`, fix });
    return false;
  });
}

function read(
  { draft }: ProjectContext,
  { name, value, at }: Required<Pair>,
  type: ValueType,
  service?: string,
): Writable | undefined {
  const converted = type.read(value);
  if (converted !== undefined) return converted;
  draft.addNote("lost", { at, service, what: `"${name}" must be ${type.name}` });
}
