import { fail, hasCapability, ProblemError, refuseOlderAgent } from "../../../base/mod.ts";
import type { HostPlan } from "../../../plan/mod.ts";
import { askHost, unknownHostWarning } from "./ask_hosts.ts";
import type { MembersContext } from "./members_context.ts";
import type { HostPlanRequest } from "./peers.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./maintenance_requests.ts";
import { isAway } from "./liveness.ts";

/**
 * Requests another host's plan. An unreachable host yields only a warning. Dead hosts are skipped, so that failover is
 * not delayed.
 */
export async function requestHostPlan(
  context: MembersContext,
  host: string,
  request: HostPlanRequest,
): Promise<HostPlan> {
  const spec = await context.store.host(host).read();
  // Older agents reject unknown fields.
  const instances = spec && hasCapability(spec, "pinned-images")
    ? request.instances
    : request.instances.map(({ imageRevision: _, ...each }) => each);
  const answer = spec &&
    await askHost(context, host, (peer) => peer.hostPlan({ ...request, instances }));
  if (answer?.value) return answer.value;
  const what = `The steps on host "${spec?.name ?? host}" are unknown`;
  const cause = answer?.unknown ?? { what: "It is not a member of the cluster" };
  const problems = [unknownHostWarning(what, host, cause)];
  return { host, ref: request.ref, steps: [], waits: [], later: [], problems };
}

/** Sends a maintenance request without reading shared storage. `action` completes "Cannot …" in errors. */
export async function requestMaintenance(
  { membership, peers }: Pick<MembersContext, "membership" | "peers">,
  host: string,
  request: UpkeepRequest,
  action: string,
): Promise<UpkeepAnswer> {
  const api = membership.api(host);
  const what = `Cannot ${action} on host "${host}"`;
  if (api === undefined || isAway(membership.liveness(host))) {
    fail("AGENT_PEER_UNREACHABLE", {
      what,
      where: { host },
      why: "The host is down",
      fix: `Start host "${host}", then try again`,
    });
  }
  try {
    return await peers.of({ id: host, api }).upkeep(request);
  } catch (error) {
    const code = error instanceof ProblemError && error.problem.code;
    if (code !== "API_NOT_FOUND" && !(code === "API_BAD_REQUEST" && "withData" in request)) {
      throw error;
    }
    refuseOlderAgent({ name: host }, "maintenance", { what });
  }
}

/** Asks other hosts to reread the maintenance documents. An unreachable host does so at its next poll. */
export function notifyMaintenanceChange(
  context: Pick<MembersContext, "host" | "membership" | "peers">,
  hosts: readonly string[],
): void {
  for (const host of new Set(hosts)) {
    if (host === context.host) continue;
    requestMaintenance(context, host, { ask: "look" }, "look").catch(() => {});
  }
}
