import { formatServiceRef, type Problem, type ServiceRef } from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import type { Standing } from "../state/standing.ts";
import { withoutNumbers } from "../state/telling_lines.ts";
import type { Cause, Found, HostFacts } from "./cause.ts";
import { viewCause } from "./view_cause.ts";
import type { CauseView } from "./views.ts";

/** What a machine lacks: programs say it in words of the system, after words of their own. */
const lacks =
  /no space left on device|disk quota exceeded|read-only file system|too many open files|cannot allocate memory|input\/output error/i;

/** What may have any cause, where the program has said nothing: `It ended with exit code 1`. */
const ownCodes: ReadonlySet<string | undefined> = new Set([
  "AGENT_PROCESS_DIED",
  "AGENT_RESTART_LIMIT",
  "AGENT_NOT_READY",
  "AGENT_UNHEALTHY",
  undefined,
]);
/** What is wrong in a cluster, before it is known what of it is the same. */
export interface Symptoms {
  readonly services: readonly ({ readonly ref: ServiceRef } & Standing)[];
  readonly hosts: readonly HostFacts[];
  /** Why instances of some services find no place but the one that they have. */
  readonly refusals?: readonly Refusal[];
  /** The directories on hosts that are down which have a backup, as `SERVICE DIRECTORY`. */
  readonly backedUp?: ReadonlySet<string>;
  /** Why nothing can be changed in the cluster. */
  readonly unwritten?: Problem;
}

export interface Refusal {
  readonly ref: ServiceRef;
  readonly why: string;
  readonly fix?: string;
  readonly instances: readonly string[];
  /** The host that they are to leave; absent where they have none. */
  readonly host?: string;
}

/**
 * Returns what a person has to fix, worst and newest first: all that failed with the same words is one cause, a host that is down is the
 * cause of what is stranded on it, and whoever waits belongs to what it waits for, through other services too.
 */
export function findCauses(symptoms: Symptoms): CauseView[] {
  const causes = new Map<string, Cause>();
  const open = (cause: Omit<Cause, "failed" | "waiting" | "refused">): Cause => {
    const key = `${cause.kind} ${cause.words}`;
    const known = causes.get(key) ?? { ...cause, failed: [], waiting: [], refused: [] };
    causes.set(key, known);
    return known;
  };
  const { services, refusals = [], unwritten } = symptoms;
  if (unwritten) {
    const { what, why = what, fix } = unwritten;
    open({ kind: "cluster", words: "", told: { title: "Nothing can be changed", why, fix } });
  }
  const hosts = hostsWith(symptoms);
  for (const { host, moved } of hosts.values()) {
    if (host.liveness === "dead" && !host.isLost) {
      open({ kind: "host", words: host.id, host, moved, since: host.since });
    }
  }
  const all = services.flatMap(({ ref, troubles }) =>
    troubles.map((each): Found => ({ ...each, ref }))
  );
  const causeOf = new Map<Found, Cause>();
  for (const each of all) {
    if (each.how === "waits") continue;
    const { host, moved } = hosts.get(each.host) ?? {};
    const cause = each.how === "lost"
      ? open({ kind: "host", words: each.host, host: host ?? gone(each.host), moved })
      : open({ kind: each.how === "job" ? "job" : "instances", words: wordsOf(each) });
    cause.failed.push(each);
    causeOf.set(each, cause);
  }
  for (const { ref, why, fix, host, instances } of refusals) {
    const down = causes.get(`host ${host}`);
    if (down) down.refused.push(why);
    else {
      const { failed } = open({ kind: "place", words: withoutNumbers(why), told: { why, fix } });
      failed.push(...instances.map((id) => ({ ref, id, host })));
    }
  }
  for (const { ref, takenBack } of services) {
    if (takenBack === undefined) continue;
    const { what: title, why = title, fix, at: since } = takenBack;
    const words = `${ref.namespace}/${ref.service}`;
    open({ kind: "change", words, told: { title, why, fix }, since });
  }
  lead(all, causeOf);
  return [...causes.values()].map((each) => viewCause(each, symptoms.backedUp)).sort(byUrgency);
}

/** Leads whoever waits to what has failed. */
function lead(all: readonly Found[], causeOf: ReadonlyMap<Found, Cause>): void {
  const named = byName(all);
  for (const first of all) {
    if (first.how !== "waits" || !first.isProgram) continue;
    const behind = new Set([first]);
    for (const { ref: { namespace, service }, needs = [] } of behind) {
      for (const need of needs) {
        const name = need.includes("/") ? need : `${service}/${need}`;
        for (const found of named.get(`${namespace}/${name}`) ?? []) behind.add(found);
      }
    }
    const causes = new Set([...behind].flatMap((each) => causeOf.get(each) ?? []));
    for (const { waiting } of causes) waiting.push(first);
  }
}

/** Returns troubles by the names that others have for them: that of the instance, and of its node. */
function byName(all: readonly Found[]): ReadonlyMap<string, readonly Found[]> {
  const found = new Map<string, Found[]>();
  for (const each of all) {
    const { namespace, service } = each.ref;
    for (const name of [each.id, partsOfInstanceId(each.id).node]) {
      const key = `${namespace}/${service}/${name}`;
      const known = found.get(key);
      if (known) known.push(each);
      else found.set(key, [each]);
    }
  }
  return found;
}

/** Returns each host with how many programs have moved away from it. */
function hostsWith({ hosts, services }: Symptoms) {
  const found = new Map(hosts.map((host) => [host.id, { host, moved: 0 }]));
  for (const { copies: { moved = {} } } of services) {
    for (const id of Object.values(moved).flat()) {
      const from = found.get(id);
      if (from) from.moved++;
    }
  }
  return found;
}

/** A host that was removed while something was on it. */
function gone(id: string): HostFacts {
  return { id, name: id, liveness: "left" };
}

const urgency: readonly CauseView["kind"][] = [
  ...["cluster", "instances", "host", "place", "change", "job"] as const,
];

/** A host that took instances down with it ranks above failed instances, because it is the likely cause of their failures. */
function rankOf({ kind, count }: CauseView): number {
  return kind === "host" && count > 0 ? urgency.indexOf("instances") - 0.5 : urgency.indexOf(kind);
}

function byUrgency(a: CauseView, b: CauseView): number {
  return rankOf(a) - rankOf(b) ||
    (b.since ?? "").localeCompare(a.since ?? "") || a.id.localeCompare(b.id);
}

/**
 * Returns the words by which failures are told apart: those with the same words have the same cause. Numbers do not count, nor do the
 * names of what has failed. Of what has said nothing itself, only copies of one node are alike.
 */
function wordsOf(found: Found): string {
  const { ref, id, log, reason = "", code } = found;
  const said = log?.at(-1);
  const lacking = lacks.exec(said ?? reason);
  if (lacking) return lacking[0].toLowerCase();
  if (said !== undefined) return withoutNames(said, found);
  const words = withoutNames(reason, found);
  const { node } = partsOfInstanceId(id);
  return ownCodes.has(code) ? `${formatServiceRef(ref)}/${node}: ${words}` : words;
}

function withoutNames(text: string, { ref, id, host }: Found): string {
  const names = [id, partsOfInstanceId(id).node, ref.service, host].map((each) =>
    RegExp.escape(each)
  );
  return withoutNumbers(text.replaceAll(new RegExp(`\\b(${names.join("|")})\\b`, "g"), "…"));
}
