/** The end of `cluster restore`: waits for the failovers, and reports the services that cannot run, for example without their images. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { Attempt } from "../../client/reconnect.ts";
import { waitFor } from "../../client/wait.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { WaitFlags } from "../../parser/flags.ts";
import type { ProgressView } from "../../render/terminal/progress.ts";
import { showCluster } from "../status/cluster_status.ts";
import { type CauseView, type ClusterStatus, toProblems } from "../../../api/mod.ts";
import { withScope } from "../../render/suggested_commands.ts";

const pollMs = 1_000;

/** A service that cannot run does not make the restore a failure. */
export async function awaitRecovery(
  env: CliEnvironment,
  flags: AgentFlags & WaitFlags,
): Promise<void> {
  const seen = new Map<string, CauseView>();
  const showStatus = (): Promise<void> =>
    showCluster(env, { root: flags.root, output: "table" }, {
      withAllCauses: true,
      furtherCauses: (status) => retriedFailures(status, [...seen.values()]),
    });
  const follow = `To follow it: ${env.program} ${withScope(env, "cluster status")}`;
  // The restore has not used the agent so far. If the agent is stopped, no recovery is in progress.
  await withAgent(env, flags, (client) => client.call("status", {}));
  let shown = "";
  await waitFor(env, flags, {
    pollMs,
    async step(attempt, view) {
      const services = await restoredServices(attempt);
      attempt.markConnected();
      if (typeof services === "string") {
        if (services !== shown) view.showText(shown = services);
        return;
      }
      for (const ref of services) {
        for (const cause of await awaitService(attempt, view, ref)) seen.set(cause.id, cause);
      }
      return true;
    },
    interrupted: () => `The recovery is not complete, and continues in the agents. ${follow}`,
    unfinished: async (when) => ({
      what: `The recovery is not complete ${when}`,
      fix: `The recovery continues in the agents. ${follow}`,
      cause: await showStatus().then(
        () => undefined,
        (error) => toProblems(error, "show the status")[0],
      ),
    }),
  });
  await showStatus();
}

/** Returns the earlier failures that the status omits, because a host is currently retrying a pull or another long step. */
function retriedFailures(
  { causes = [], services }: ClusterStatus,
  earlier: readonly CauseView[],
): CauseView[] {
  const working = new Set(
    services.filter(({ phase }) => phase === "working").map(({ ref }) => formatServiceRef(ref)),
  );
  return earlier.filter(({ id, kind, failed }) =>
    kind === "instances" && !causes.some((each) => each.id === id) &&
    failed.some(({ ref }) => working.has(formatServiceRef(ref)))
  );
}

/** Returns the services once the hosts have added their changes. Until then, returns the reason for the wait. */
async function restoredServices({ client, signal }: Attempt): Promise<ServiceRef[] | string> {
  try {
    return (await client.call("cluster", {}, signal)).services.map(({ ref }) => ref);
  } catch (error) {
    const [{ code, what, why }] = toProblems(error, "read the restored state");
    if (code !== "AGENT_ISOLATED" && code !== "STATE_UNREACHABLE") throw error;
    return why ? `${what}: ${why}` : what;
  }
}

/** Waits until a service is ready, has failed, or waits for a lost host. Returns the causes in the cluster at that moment. */
async function awaitService(
  { client, signal }: Attempt,
  view: ProgressView,
  ref: ServiceRef,
): Promise<readonly CauseView[]> {
  const name = formatServiceRef(ref);
  const services = await client.call("services", { query: {} }, signal);
  const service = services.find((each) => formatServiceRef(each.ref) === name);
  if (service === undefined || service.phase === "ready") return [];
  if (service.phase === "working" || service.phase === "degraded") {
    view.showText(`Waiting for service "${name}"`);
    const path = { namespace: ref.namespace, name: ref.service };
    const query = { generation: service.generation };
    await Array.fromAsync(client.stream("follow", { path, query }, signal));
  }
  return (await client.call("cluster", {}, signal)).causes ?? [];
}
