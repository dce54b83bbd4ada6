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
import { toProblems } from "../../../api/mod.ts";

const pollMs = 1_000;

/** Returns the exit code. A service that cannot run does not make the restore a failure. */
export async function awaitRecovery(
  env: CliEnvironment,
  flags: AgentFlags & WaitFlags,
): Promise<number> {
  const end = await showProgress(env, flags, async (attempt, view) => {
    for (const ref of await awaitState(attempt, view)) await awaitService(attempt, view, ref);
  });
  if (end !== "done") {
    const after = end === "timeout" ? ` after ${formatDurationMs(flags.timeout)}` : "";
    env.stderr.write(
      `The recovery is not complete${after}, and continues in the agents. To follow it: ${env.program} cluster status\n`,
    );
  }
  if (end === "interrupted") return exitCodes.interrupted;
  await showCluster(env, { root: flags.root, output: "table" }, { withAllCauses: true });
  return exitCodes.ok;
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

/** Waits until a service is ready, has failed, or waits for a lost host. */
async function awaitService(
  { client, signal }: Attempt,
  view: ProgressView,
  ref: ServiceRef,
): Promise<void> {
  const name = formatServiceRef(ref);
  const services = await client.call("services", { query: {} }, signal);
  const service = services.find((each) => formatServiceRef(each.ref) === name);
  if (service?.phase !== "working" && service?.phase !== "degraded") return;
  view.showText(`Waiting for service "${name}"`);
  const path = { namespace: ref.namespace, name: ref.service };
  const query = { generation: service.generation };
  await Array.fromAsync(client.stream("follow", { path, query }, signal));
}
