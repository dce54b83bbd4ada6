import {
  formatServiceRef,
  listOf,
  lowerFirst,
  type Message,
  messageOf,
  suggest,
  withParts,
} from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { causeId } from "../status/service_cause.ts";
import type { Cause } from "./cause.ts";
import { describeDownHost, nodePaths, nodesOf } from "./cause_text.ts";
import type { CauseView } from "./views.ts";

/** The maximum number of instances and nodes that a cause lists. */
const listedMax = 24;

/** A title with more hosts than this shows only their number. */
const hostsNamedMax = 3;

export function viewCause(cause: Cause, backedUp: ReadonlySet<string> = new Set()): CauseView {
  const { kind, key, failed, waiting, host } = cause;
  const { title, reason, fix, since, log = [] } = describeCause(cause, backedUp);
  const nodes = new Map(waiting.map(({ ref, id }) => {
    const { node } = partsOfInstanceId(id);
    return [`${ref.namespace}/${ref.service}/${node}`, { ref, node }];
  }));
  const command = commandOf(cause);
  return withParts({
    id: causeId(kind, key),
    kind,
    title,
    ...(since !== undefined && { since }),
    reason,
    ...(fix !== undefined && { fix }),
    log,
    failed: failed.slice(0, listedMax).map(({ ref, id, host }) => ({ ref, id, host })),
    count: failed.length,
    ...(failed.length > listedMax && { nodes: nodePaths(failed) }),
    waiting: [...nodes.values()].slice(0, listedMax),
    ...(host && { host: host.name }),
    ...(command !== undefined && { command }),
    ...((kind === "change" || kind === "place") && { isWarning: true }),
  });
}

type CauseText =
  & Pick<CauseView, "title" | "reason" | "since">
  & Partial<Pick<CauseView, "log">>
  & { readonly fix?: Message };

function describeCause(cause: Cause, backedUp: ReadonlySet<string>): CauseText {
  const { kind, host, message, since } = cause;
  if (host) return { ...describeDownHost(host, cause, backedUp), since };
  const { failed } = cause;
  if (message) {
    const who = failed.some((each) => each.host) ? "No other host" : "No host";
    const title = message.title ?? `${who} can run ${listOf(nodesOf(failed))}`;
    return { title, reason: message.why, fix: message.fix, since };
  }
  const nodes = nodesOf(failed);
  const hosts = [...new Set(failed.map((each) => each.host ?? "no host"))].sort();
  const where = hosts.length > hostsNamedMax ? `${hosts.length} hosts` : listOf(hosts);
  const what = kind === "job"
    ? `The last ${nodes.length === 1 ? "run" : "runs"} of ${listOf(nodes)}`
    : listOf(nodes);
  const newest = failed.toSorted((a, b) => (b.since ?? "").localeCompare(a.since ?? ""))[0];
  return {
    title: failed.every((each) => each.how === "held")
      ? `${what} cannot start on ${where}`
      : `${what} ${nodes.length === 1 ? "has" : "have"} failed on ${where}`,
    reason: reasonOf(failed, newest),
    fix: failed.map((each) => messageOf(each, "fix")).find((fix) => fix !== undefined),
    since: newest.since,
    log: newest.log,
  };
}

function reasonOf(
  failed: Cause["failed"],
  { reason = "", restarts = 0 }: Cause["failed"][number],
): string {
  if (failed.length === 1) {
    const isGivenUp = failed[0].code === "AGENT_RESTART_LIMIT";
    if (restarts === 0 || isGivenUp) return reason;
    return `${reason}. It was restarted ${restarts === 1 ? "once" : `${restarts} times`}`;
  }
  const isSame = failed.every((each) => each.reason === reason);
  return reason && `${isSame ? "Each instance" : "The last instance"}: ${lowerFirst(reason)}`;
}

function commandOf({ kind, host, key, failed: [first] }: Cause): Message | undefined {
  if (host) return suggest(`host show ${host.name}`);
  if (first) return suggest(`why ${formatServiceRef(first.ref)}/${first.id}`);
  if (kind === "cluster") return suggest("doctor");
  const [namespace, service] = key.split("/");
  return suggest(`why ${formatServiceRef({ namespace, service })}`);
}
