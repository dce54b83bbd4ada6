import { formatServiceRef, type JsonObject, livenessText } from "../../../base/mod.ts";
import type { ConnectionView, HostView, InstanceView, NamespaceView } from "../../../api/mod.ts";
import type { NamespaceFlags, OutputFlags, WatchFlags } from "../../parser/flags.ts";
import type { Listing } from "../../render/output.ts";
import { ago } from "../../render/times.ts";
import { listScope } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { firstLine } from "../../render/table/one_line.ts";

type Flags = AgentFlags & OutputFlags & WatchFlags;

export async function listInstances(
  env: CliEnvironment,
  flags: Flags & NamespaceFlags,
  service?: string,
): Promise<void> {
  const query = listScope(flags, service);
  await showRows(env, flags, (client) => client.call("instances", { query }), instanceListing(env));
}

export async function listConnections(
  env: CliEnvironment,
  flags: Flags & NamespaceFlags,
  service?: string,
): Promise<void> {
  const query = listScope(flags, service);
  const listing = connectionListing(env);
  await showRows(env, flags, (client) => client.call("connections", { query }), listing);
}

export async function listHosts(env: CliEnvironment, flags: Flags): Promise<void> {
  await showRows(env, flags, (client) => client.call("hosts", {}), hostListing);
}

export async function listNamespaces(env: CliEnvironment, flags: Flags): Promise<void> {
  await showRows(env, flags, (client) => client.call("namespaces", {}), namespaceListing);
}

/** The instance table of `instance list` and `service show`. */
export function instanceListing(env: CliEnvironment): Listing<InstanceView> {
  return {
    plural: "instances",
    name: (row) => row.id,
    key: (row) => `${formatServiceRef(row.ref)}/${row.id}@${row.host}`,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "INSTANCE", of: (row) => row.id },
      { title: "TYPE", of: (row) => shortType(row.type) },
      { title: "HOST", of: (row) => row.host },
      { title: "PHASE", of: (row) => row.phase },
      { title: "FOR", of: (row) => ago(row.since, env.nowMs()) },
      { title: "CLAIMS", of: (row) => row.claims.join(", ") },
      { title: "WANT", wide: true, of: (row) => row.want },
      { title: "PLUGIN", wide: true, of: (row) => row.plugin },
      {
        title: "ATTRIBUTES",
        wide: true,
        of: ({ attributes: { enter: _e, leave: _l, fronts: _f, ...shown } }) => formatFacts(shown),
      },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  };
}

/** The connection table of `connection list` and `service show`. */
export function connectionListing(env: CliEnvironment): Listing<ConnectionView> {
  return {
    plural: "connections",
    name: (row) => row.id,
    key: (row) => `${formatServiceRef(row.ref)}/${row.id}`,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "FROM", of: (row) => row.source },
      { title: "TO", of: (row) => row.target },
      { title: "TYPE", of: (row) => shortType(row.type) },
      { title: "PHASE", of: (row) => row.phase },
      { title: "ATTRIBUTES", of: (row) => formatFacts(row.attributes) },
      { title: "FOR", wide: true, of: (row) => ago(row.since, env.nowMs()) },
      { title: "CONNECTION", wide: true, of: (row) => row.id },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  };
}

/** The host table of `host list` and `cluster status`. */
export const hostListing: Listing<HostView> = {
  plural: "hosts",
  name: (row) => row.name,
  comparable: ({ load: _, ...row }) => row,
  columns: [
    { title: "HOST", of: (row) => row.name },
    { title: "ADDRESS", of: (row) => row.address },
    { title: "LIVENESS", of: (row) => livenessText(row.liveness, row.restarting) },
    { title: "WANTED", sparse: true, of: adminState },
    { title: "LABELS", sparse: true, of: (row) => formatFacts(row.labels) },
    { title: "MODE", of: (row) => row.mode },
    { title: "SUPERVISION", of: (row) => row.systemd === "none" ? "agent" : "systemd" },
    { title: "INSTANCES", of: (row) => String(row.instances) },
    {
      title: "CLAIMS",
      of: (row) =>
        row.claims.map((each) => each.claim).filter((each) => !each.startsWith("network-")).join(
          ", ",
        ),
    },
    { title: "CPU", wide: true, of: ({ load }) => percent(load?.cpu) },
    { title: "MEMORY", wide: true, of: ({ load }) => percent(load?.memory) },
    { title: "DISK", wide: true, of: ({ load }) => percent(load?.disk) },
    { title: "VERSION", wide: true, of: (row) => row.version },
    { title: "ID", wide: true, of: (row) => row.id },
    { title: "FACTS", wide: true, of: (row) => formatFacts(row.facts) },
  ],
};

/** Formats a fraction as a percentage, or as an empty string if it is unknown. */
export function percent(part: number | undefined): string {
  return part === undefined ? "" : `${Math.round(part * 100)}%`;
}

/** Returns the state that an administrator set for a host, or an empty string if the host accepts instances. */
function adminState({ cordoned, drained, lost }: HostView): string {
  return lost ? "lost" : drained ? "drained" : cordoned ? "cordoned" : "";
}

const namespaceListing: Listing<NamespaceView> = {
  plural: "namespaces",
  name: (row) => row.name,
  columns: [
    { title: "NAMESPACE", of: (row) => row.name },
    { title: "SERVICES", of: (row) => String(row.services) },
    { title: "TEMPLATES", of: (row) => String(row.templates) },
    { title: "PROFILES", of: (row) => String(row.profiles) },
    { title: "PLUGINS", of: (row) => String(row.plugins) },
  ],
};

/** Formats key-value pairs as `pid=42 host=alpha`. */
export function formatFacts(facts: JsonObject): string {
  return Object.entries(facts).map(([name, value]) =>
    `${name}=${typeof value === "string" ? firstLine(value) : JSON.stringify(value)}`
  ).join(" ");
}

/** Strips the profile prefix from a type name. */
function shortType(type: string): string {
  return type.split("::").at(-1)!;
}

/**
 * Detects `-n 5` meant as a line count, as in `journalctl` or `tail`. Here `-n` means `--namespace`, so this is true if
 * the value is a number and no such namespace exists.
 */
export async function isCountAsNamespace(
  env: CliEnvironment,
  flags: AgentFlags & NamespaceFlags,
): Promise<boolean> {
  if (!/^\d+$/.test(flags.namespace ?? "")) return false;
  const all = await withAgent(env, flags, (client) => client.call("namespaces", {}));
  return !all.some(({ name }) => name === flags.namespace);
}
