import { type Client, ProblemsError, toProblems } from "../../../api/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { printRows } from "../../render/output.ts";

/** If `error` shows that the agent has no usable state, prints the hosts that gossip knows, and throws the agent's explanation. */
export async function showIsolatedCluster(
  env: CliEnvironment,
  client: Client,
  error: unknown,
): Promise<void> {
  const [{ code }] = toProblems(error, "read the cluster's status");
  if (code !== "AGENT_ISOLATED" && code !== "STATE_UNREACHABLE") return;
  const status = await client.call("status", {}).catch(() => undefined);
  if (!status?.members || !status.isolated) return;
  const { cluster, host, isolated, members } = status;
  const alive = members.filter(({ gossip }) => gossip === "alive").length;
  env.stdout.write(
    `Cluster ${cluster.name} has no usable state on ${host}: ${alive} of ${members.length} hosts answer\n\n`,
  );
  await printRows(env, "table", members, {
    plural: "hosts",
    name: ({ name }) => name,
    columns: [
      { title: "NAME", of: ({ name }) => name },
      { title: "GOSSIP", of: ({ gossip = "unknown" }) => gossip === "dead" ? "down" : gossip },
      {
        title: "NOTE",
        sparse: true,
        of: ({ storesState }) => storesState ? "stores the state" : "",
      },
    ],
  });
  env.stdout.write("\n");
  throw new ProblemsError([isolated]);
}
