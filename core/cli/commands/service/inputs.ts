import type { ServiceOptions } from "../../../api/mod.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { formatValue, type Listing, printData, printRows } from "../../render/output.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { explainOldAgent, withAgent } from "../../client/with_agent.ts";
import { joinLines } from "../../render/table/one_line.ts";

/** Shows the settings that can change without a new template: the service's inputs and instance counts. */
export async function showInputs(
  env: CliEnvironment,
  flags: ServiceFlags & OutputFlags,
  name: string,
): Promise<void> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const options = await withAgent(env, flags, (client) => client.call("options", { path }))
    .catch(explainOldAgent("list inputs with their types"));
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, options);
  }
  await printRows(env, flags.output, options.inputs, inputListing);
  if (flags.output === "name" || options.scalable.length === 0) return;
  env.stdout.write("\n");
  await printRows(env, flags.output, options.scalable, nodeListing);
}

const inputListing: Listing<ServiceOptions["inputs"][number]> = {
  plural: "inputs",
  name: (row) => row.name,
  columns: [
    { title: "INPUT", of: (row) => row.name },
    { title: "VALUE", of: ({ value }) => value === undefined ? "" : formatValue(value) },
    { title: "TYPE", of: ({ type, constraints }) => [type, ...constraints].join(", ") },
    {
      title: "DEFAULT",
      of: ({ default: standard, required }) =>
        standard !== undefined ? formatValue(standard) : required ? "(required)" : "",
    },
    { title: "DESCRIPTION", sparse: true, of: ({ description = "" }) => joinLines(description) },
  ],
};

const nodeListing: Listing<ServiceOptions["scalable"][number]> = {
  plural: "nodes",
  name: (row) => row.node,
  columns: [
    { title: "NODE", of: (row) => row.node },
    { title: "INSTANCES", of: (row) => String(row.count) },
    {
      title: "CAN BE SCALED",
      of: ({ min, why }) =>
        why !== undefined ? `no: ${why}` : min === undefined ? "yes" : `yes, to ${min} or more`,
    },
  ],
};
