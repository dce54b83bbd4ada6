import {
  fail,
  hasCapability,
  parseEndpoint,
  problem,
  ProblemError,
  refuseOlderAgent,
} from "../../../base/mod.ts";
import type { HostPlan } from "../../../plan/mod.ts";
import type { MembersContext } from "./members_context.ts";
import type { HostPlanRequest } from "./peers.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./maintenance_requests.ts";
import { isAway } from "./liveness.ts";

/**
 * Requests another host's plan. An unreachable host yields only a warning. Dead hosts are skipped, so that failover is
 * not delayed.
 */
export async function requestHostPlan(
  { membership, store, peers }: MembersContext,
  host: string,
  request: HostPlanRequest,
): Promise<HostPlan> {
  const spec = await store.host(host).read();
  const api = parseEndpoint(spec?.api ?? "");
  const unknown = (why: string): HostPlan => {
    const what = `The steps on host "${spec?.name ?? host}" are unknown`;
    const warning = problem("AGENT_HOST_UNKNOWN", {
      severity: "warning",
      what,
      where: { host },
      why,
    });
    return { host, ref: request.ref, steps: [], waits: [], later: [], problems: [warning] };
  };
  if (api === undefined) {
    return unknown(
      spec ? "Its agent has not published its address" : "It is not a member of the cluster",
    );
  }
  const liveness = membership.liveness(host);
  if (isAway(liveness)) return unknown(liveness === "dead" ? "It is down" : "It has left");
  // Older agents reject unknown fields.
  const instances = hasCapability(spec!, "pinned-images")
    ? request.instances
    : request.instances.map(({ imageRevision: _, ...each }) => each);
  try {
    return await peers.of({ id: host, api }).hostPlan({ ...request, instances });
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    const { what, why } = error.problem;
    return unknown(why ? `${what}: ${why}` : what);
  }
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
