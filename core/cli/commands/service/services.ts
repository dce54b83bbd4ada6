import { fail, formatServiceRef, type Json, message, suggest } from "../../../base/mod.ts";
import type { ServiceDetail, ServiceView } from "../../../api/mod.ts";
import { connectionListing, instanceListing } from "../status/inventory.ts";
import type { NamespaceFlags, OutputFlags } from "../../parser/flags.ts";
import { painter, styleOf, tableColumnsMax } from "../../render/terminal/style.ts";
import { formatValue, type Listing, printData, printRows } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { table } from "../../render/table/table.ts";
import { ago } from "../../render/times.ts";
import { parseRef } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

type Flags = AgentFlags & NamespaceFlags & OutputFlags;

export async function listServices(env: CliEnvironment, flags: Flags): Promise<void> {
  const query = { namespace: flags.namespace };
  await showRows(env, flags, (client) => client.call("services", { query }), serviceListing(env));
}

export async function showService(env: CliEnvironment, flags: Flags, name: string): Promise<void> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const detail = await withAgent(env, flags, (client) => client.call("service", { path }));
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, detail);
  }
  if (flags.output === "name") return env.stdout.write(`${formatServiceRef(ref)}\n`);
  env.stdout.write(formatDetail(env, detail, flags.output === "wide"));
  await printProblems(env, detail.problems);
}

export async function showOutputs(
  env: CliEnvironment,
  flags: Flags,
  name: string,
  output?: string,
): Promise<void> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { outputs, waitsFor } = await withAgent(env, flags, async (client) => {
    const outputs = await client.call("outputs", { path });
    if (output === undefined || Object.hasOwn(outputs, output)) return { outputs };
    const { waitingOutputs = {} } = await client.call("service", { path });
    const isWaiting = Object.hasOwn(waitingOutputs, output);
    return { outputs, waitsFor: isWaiting ? waitingOutputs[output] : undefined };
  });
  if (output === undefined) return await printOutputs(env, flags, outputs);
  if (waitsFor !== undefined) {
    fail("CLI_NOT_READY", {
      what: `Output "${output}" of service "${formatServiceRef(ref)}" has no value yet`,
      why: `It waits for ${waitsFor}`,
      fix: message("See its progress: ", suggest(`service show ${formatServiceRef(ref)}`)),
    });
  }
  if (!Object.hasOwn(outputs, output)) {
    fail("AGENT_SERVICE_UNKNOWN", {
      what: `Service "${formatServiceRef(ref)}" has no output "${output}"`,
      fix: `It has: ${Object.keys(outputs).join(", ") || "none"}`,
    });
  }
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, outputs[output]);
  }
  env.stdout.write(`${formatValue(outputs[output])}\n`);
}

async function printOutputs(
  env: CliEnvironment,
  flags: Flags,
  outputs: Readonly<Record<string, Json>>,
): Promise<void> {
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, outputs);
  }
  await printRows(env, flags.output, Object.entries(outputs), {
    plural: "outputs",
    name: ([name]) => name,
    columns: [
      { title: "OUTPUT", of: ([name]) => name },
      { title: "VALUE", of: ([, value]) => formatValue(value) },
    ],
  });
}

/** The service table of `service list` and `cluster status`. */
export function serviceListing(env: CliEnvironment): Listing<ServiceView> {
  return {
    plural: "services",
    emptyHint: `To deploy one: ${env.program} ${withScope(env, "service deploy NAME TEMPLATE")}`,
    name: (row) => formatServiceRef(row.ref),
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "PHASE", of: (row) => row.phase },
      { title: "READY", of: (row) => `${row.ready}/${row.wanted}` },
      { title: "GENERATION", of: (row) => String(row.generation) },
      { title: "CHANGED", of: (row) => ago(row.changed, env.nowMs()) },
      { title: "TEMPLATE", of: (row) => row.template },
      { title: "PARENT", sparse: true, of: (row) => row.parent?.service ?? "" },
      { title: "STOPPED", sparse: true, of: formatStopped },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  };
}

/** Lists the manually stopped instances, grouped by the user who stopped them. */
function formatStopped({ stopped = [] }: ServiceView): string {
  return [...Map.groupBy(stopped, ({ by }) => by)].map(([by, all]) =>
    `${all.map(({ instance }) => instance).join(", ")} by ${by}`
  ).join("; ");
}

function formatDetail(env: CliEnvironment, detail: ServiceDetail, isWide: boolean): string {
  const paint = painter(env, env.stdout);
  const style = styleOf(detail.phase);
  const shown = <Row>(title: string, rows: readonly Row[], listing: Listing<Row>) => {
    const columns = listing.columns.filter((each) =>
      (isWide || !each.wide) && each.title !== "SERVICE"
    );
    return rows.length === 0
      ? ""
      : `\n${paint("bold", title)}\n${table(rows, columns, paint, tableColumnsMax(env))}`;
  };
  const pairs = (title: string, values: Readonly<Record<string, Json>>) => {
    const width = Math.max(0, ...Object.keys(values).map((name) => name.length));
    const lines = Object.entries(values).map(([name, value]) =>
      `  ${name.padEnd(width)}  ${formatValue(value)}\n`
    );
    return lines.length === 0 ? "" : `\n${paint("bold", title)}\n${lines.join("")}`;
  };
  const siteLine = (url: string): string => {
    const settings = detail.restricted?.find((each) => each.url === url)?.by;
    return `  ${url}${settings ? `  (restricted: ${settings.join(", ")})` : ""}\n`;
  };
  return [
    `${paint("bold", formatServiceRef(detail.ref))} is `,
    `${style ? paint(style, detail.phase) : detail.phase}, `,
    `${detail.ready} of ${detail.wanted} instances ready, generation ${detail.generation}\n`,
    `from template ${detail.template}\n`,
    ...(detail.causes ?? []).map(({ title, why }) => `${title}${why ? `. ${why}` : ""}\n`),
    ...(detail.parent
      ? [`child service of ${detail.parent.service}, deployed by ${detail.parent.by}\n`]
      : []),
    ...(detail.eachHost ?? []).map(({ node, ready, wanted }) =>
      `${node}, one on each host: ${ready} of ${wanted} ready\n`
    ),
    ...(detail.urls ? [`\n${paint("bold", "Sites")}\n`, ...detail.urls.map(siteLine)] : []),
    pairs("Outputs", detail.outputs),
    pairs("Inputs", detail.inputs),
    shown("Instances", detail.instances, instanceListing(env)),
    shown("Connections", detail.connections, connectionListing(env)),
    shown("History", detail.history, {
      plural: "requests",
      name: (row) => String(row.generation),
      columns: [
        { title: "REQUEST", of: (row) => String(row.generation) },
        { title: "AT", of: (row) => row.at },
        { title: "BY", of: (row) => row.by },
      ],
    }),
  ].join("");
}
