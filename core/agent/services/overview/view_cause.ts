import { formatServiceRef } from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import { because } from "../../runtime/context/event_text.ts";
import type { Cause, HostFacts, ServiceIssue } from "./cause.ts";
import type { CauseView } from "./views.ts";

/** The maximum number of instances and nodes that a cause lists. */
const listedMax = 24;

/** The maximum number of names in a list; the rest are counted. */
const namedMax = 3;
const idLength = 12;

export function viewCause(cause: Cause, backedUp: ReadonlySet<string> = new Set()): CauseView {
  const { kind, words, failed, waiting, host } = cause;
  const { title, reason, fix, since, log = [] } = describeCause(cause, backedUp);
  const nodes = new Map(waiting.map(({ ref, id }) => {
    const { node } = partsOfInstanceId(id);
    return [`${ref.namespace}/${ref.service}/${node}`, { ref, node }];
  }));
  const command = commandOf(cause);
  return {
    id: `${kind}-${sha256(words).slice(-idLength)}`,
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
  };
}

type CauseText =
  & Pick<CauseView, "title" | "reason" | "fix" | "since">
  & Partial<Pick<CauseView, "log">>;

function describeCause(cause: Cause, backedUp: ReadonlySet<string>): CauseText {
  const { kind, host, told, since } = cause;
  if (host) return { ...describeDownHost(host, cause, backedUp), since };
  const { failed } = cause;
  if (told) {
    const who = failed.some((each) => each.host) ? "No other host" : "No host";
    const title = told.title ?? `${who} can run ${listOf(nodesOf(failed))}`;
    return { title, reason: told.why, fix: told.fix, since };
  }
  const nodes = nodesOf(failed);
  const hosts = [...new Set(failed.map((each) => each.host ?? "no host"))].sort();
  const where = hosts.length > namedMax ? `${hosts.length} hosts` : listOf(hosts);
  const what = kind === "job"
    ? `The last ${nodes.length === 1 ? "run" : "runs"} of ${listOf(nodes)}`
    : listOf(nodes);
  const newest = failed.toSorted((a, b) => (b.since ?? "").localeCompare(a.since ?? ""))[0];
  return {
    title: failed.every((each) => each.how === "held")
      ? `${what} cannot start on ${where}`
      : `${what} ${nodes.length === 1 ? "has" : "have"} failed on ${where}`,
    reason: reasonOf(failed, newest),
    fix: failed.find((each) => each.fix !== undefined)?.fix,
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
  return isSame ? reason.replace(/^It /, "Each ") : reason.replace(/^It /, "The last one ");
}

function commandOf({ kind, host, words, failed: [first] }: Cause): string | undefined {
  if (host) return `khutulun host show ${host.name}`;
  if (first) return `khutulun why ${formatServiceRef(first.ref)}/${first.id}`;
  if (kind === "cluster") return "khutulun doctor";
  const [namespace, service] = words.split("/");
  return `khutulun why ${formatServiceRef({ namespace, service })}`;
}

/** Describes a host that is down, and the instances that depend on the host. */
function describeDownHost(
  { name, liveness, isLost }: HostFacts,
  { failed, moved = 0, refused: [refused] }: Cause,
  backedUp: ReadonlySet<string>,
): { readonly title: string; readonly reason: string; readonly fix: string } {
  const lost = failed.filter((each) => each.isProgram && !each.isOnEach);
  const bound = nodesOf(lost.filter((each) => each.hasData));
  const stranded = nodesOf(lost.filter((each) => each.isStranded && !each.hasData));
  const moving = nodesOf(lost.filter((each) => !each.isStranded && !each.hasData));
  const sentences = [
    bound.length > 0 && `${listOf(bound)} ${agree("wait", bound)} for data on this host`,
    stranded.length > 0 && `No other host can run ${listOf(stranded)}${because(refused)}`,
    moving.length > 0 && `${listOf(moving)} ${agree("move", moving)} to another host`,
  ].filter((each) => each !== false);
  const rest = moved > 0
    ? "Its instances have moved to other hosts"
    : "No instance depends on this host";
  return {
    title: liveness === "left" ? `${name} has left` : `${name} is down`,
    reason: sentences.length > 0 ? sentences.join(". ") : rest,
    fix: bound.length > 0
      ? `Start ${name}. If it will not return, restore its data on another host: ${
        restoreCommands(lost, backedUp)
      }`
      : isLost || liveness === "left"
      ? `Start ${name} again, or restore its data from a backup: khutulun data restore --help`
      : `Start ${name}. If it will not return: khutulun host lost ${name} --confirm`,
  };
}

/** Returns a `data restore` command for each directory of the instances. */
function restoreCommands(lost: Cause["failed"], backedUp: ReadonlySet<string>): string {
  const subjects = new Set(
    lost.flatMap(({ ref, directories = [] }) =>
      directories.map((id) => `${formatServiceRef(ref)} ${id}`)
    ),
  );
  const commands = [...subjects].slice(0, namedMax).map((subject) =>
    `khutulun data restore ${subject} ${
      backedUp.has(subject) ? "--backup latest" : "--from BACKUP"
    } --to HOST --confirm`
  );
  const rest = subjects.size - commands.length;
  return `${commands.join("; ")}${rest > 0 ? `; for ${rest} more, see: khutulun data list` : ""}`;
}

function agree(verb: string, subjects: readonly string[]): string {
  return subjects.length === 1 ? `${verb}s` : verb;
}

function nodesOf(found: readonly Pick<ServiceIssue, "ref" | "id">[]): string[] {
  const names = found.map(({ ref, id }) =>
    `${partsOfInstanceId(id).node} of ${formatServiceRef(ref)}`
  );
  return [...new Set(names)];
}

/** Returns the sorted, distinct nodes of instances, such as `shop/web`. */
function nodePaths(found: readonly Pick<ServiceIssue, "ref" | "id">[]): string[] {
  const paths = found.map(({ ref, id }) =>
    `${formatServiceRef(ref)}/${partsOfInstanceId(id).node}`
  );
  return [...new Set(paths)].sort();
}

function listOf(words: readonly string[]): string {
  if (words.length > namedMax) {
    return `${words.slice(0, namedMax).join(", ")} and ${words.length - namedMax} more`;
  }
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}
