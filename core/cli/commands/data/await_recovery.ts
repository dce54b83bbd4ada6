/** The end of `cluster restore`: waits for the failovers, and reports the services that cannot run, for example without their images. */
import { formatDurationMs, formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import { showProgress } from "../../client/follow_change.ts";
import { type Attempt, pause } from "../../client/reconnect.ts";
import type { AgentFlags } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { WaitFlags } from "../../parser/flags.ts";
import type { ProgressView } from "../../render/terminal/progress.ts";
import { showCluster } from "../status/cluster_status.ts";
import { type CauseView, type ClusterStatus, toProblems } from "../../../api/mod.ts";

const pollMs = 1_000;

/** Returns the exit code. A service that cannot run does not make the restore a failure. */
export async function awaitRecovery(
  env: CliEnvironment,
  flags: AgentFlags & WaitFlags,
): Promise<number> {
  const seen = new Map<string, CauseView>();
  const end = await showProgress(env, flags, async (attempt, view) => {
    for (const ref of await awaitState(attempt, view)) {
      for (const cause of await awaitService(attempt, view, ref)) seen.set(cause.id, cause);
    }
  });
  if (end !== "done") {
    const after = end === "timeout" ? ` after ${formatDurationMs(flags.timeout)}` : "";
    env.stderr.write(
      `The recovery is not complete${after}, and continues in the agents. To follow it: ${env.program} cluster status\n`,
    );
  }
  if (end === "interrupted") return exitCodes.interrupted;
  await showCluster(env, { root: flags.root, output: "table" }, {
    withAllCauses: true,
    furtherCauses: (status) => retriedFailures(status, [...seen.values()]),
  });
  return exitCodes.ok;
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

/** Waits until the hosts have added their changes, and returns the services. */
async function awaitState(
  { client, markConnected, signal }: Attempt,
  view: ProgressView,
): Promise<ServiceRef[]> {
  for (let shown = ""; !signal.aborted; await pause(pollMs, signal)) {
    try {
      const { services } = await client.call("cluster", {}, signal);
      markConnected();
      return services.map(({ ref }) => ref);
    } catch (error) {
      const [{ code, what, why }] = toProblems(error, "read the restored state");
      if (code !== "AGENT_ISOLATED" && code !== "STATE_UNREACHABLE") throw error;
      markConnected();
      const text = why ? `${what}: ${why}` : what;
      if (text !== shown) view.showText(shown = text);
    }
  }
  return [];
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
