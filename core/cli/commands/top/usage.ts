/** The usage table of a service, for `top NAME` and for the detail view of `top`. */
import { type Client, toProblems, type UsageView } from "../../../api/mod.ts";
import type { ServiceRef } from "../../../base/mod.ts";
import { type AgentFlags, explainOldAgent, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import { table } from "../../render/table/table.ts";
import { painter, tableColumnsMax } from "../../render/terminal/style.ts";
import { usageColumns } from "../../render/usage.ts";
import { printProblems } from "../../render/problems.ts";

function fetchUsage(client: Client, { namespace, service }: ServiceRef): Promise<UsageView> {
  return client.call("usage", { path: { namespace }, query: { service } });
}

export async function printUsage(
  env: CliEnvironment,
  flags: AgentFlags,
  ref: ServiceRef,
): Promise<void> {
  const { instances, problems } = await withAgent(env, flags, (client) => fetchUsage(client, ref))
    .catch(explainOldAgent("measure instances"));
  env.stdout.write(
    table(instances, usageColumns.slice(1), painter(env, env.stdout), tableColumnsMax(env)),
  );
  await printProblems(env, problems);
}

/** A failure only replaces the table, so that the rest of the view stays. */
export async function usageLines(
  client: Client,
  ref: ServiceRef,
  columns: number,
): Promise<string[]> {
  try {
    const { instances, problems } = await fetchUsage(client, ref);
    const text = instances.length === 0
      ? ""
      : table(instances, usageColumns.slice(1), (_style, each) => each, columns);
    return [...problems.map(({ what }) => what), ...text === "" ? [] : text.split("\n")];
  } catch (error) {
    return [`The usage is unknown: ${toProblems(error, "measure the instances")[0].what}`];
  }
}
