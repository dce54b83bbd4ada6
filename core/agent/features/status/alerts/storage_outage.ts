import { listOf, type Problem } from "../../../../base/mod.ts";
import { leaderOrder } from "../../../runtime/controllers/leader_order.ts";
import { requestMaintenance } from "../../../runtime/members/peer_requests.ts";
import type { MembersContext } from "../../../runtime/members/members_context.ts";
import type { AlertCause } from "./diff_causes.ts";

/** Peers are queried in batches of this size, because the first batch usually decides who sends the alert. */
const batchSize = 3;

/**
 * Returns the alert for a storage outage on this host, or `undefined` if a host earlier in the leader order has the
 * same outage and can send the alert. Hosts query each other directly, because they cannot coordinate through storage.
 */
export async function storageOutageAlert(
  context: MembersContext,
  { what, why = what, fix }: Problem,
): Promise<AlertCause | undefined> {
  const { host, membership } = context;
  const others = membership.list().filter(({ id, gossip }) => id !== host && gossip !== "left");
  const alive = others.filter(({ gossip }) => gossip === "alive").map(({ id }) => id);
  const order = leaderOrder("alerts", [host, ...alive]);
  const affected = [host];
  let responseCount = 0;
  for (let at = 0; at < order.length; at += batchSize) {
    const batch = order.slice(at, at + batchSize).filter((id) => id !== host);
    const found = await Promise.all(batch.map(async (id) => ({
      id,
      ...await requestMaintenance(context, id, { ask: "state" }, "ask").catch(() => undefined),
    })));
    for (const { id, hasLostState, cannotSend } of found) {
      if (hasLostState !== undefined) responseCount++;
      if (!hasLostState) continue;
      if (!cannotSend && order.indexOf(id) < order.indexOf(host)) return undefined;
      affected.push(id);
    }
  }
  const title = others.length > 0 && responseCount === 0
    ? `${host} cannot reach shared storage or any other host`
    : affected.length > responseCount
    ? "The cluster cannot reach shared storage"
    : `${listOf(affected.sort())} cannot write to shared storage`;
  return { id: "state", title, lines: [why, ...fix ? [`Fix: ${fix}`] : []] };
}
