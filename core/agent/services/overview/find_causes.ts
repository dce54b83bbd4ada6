import {
  formatServiceRef,
  type Message,
  messageOf,
  type Problem,
  type ServiceRef,
} from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import type { ServiceHealth } from "../state/service_health.ts";
import { withoutNumbers } from "../state/log_excerpt.ts";
import type { ServiceCause } from "../status/service_cause.ts";
import type { Cause, HostFacts, ServiceIssue } from "./cause.ts";
import { viewCause } from "./view_cause.ts";
import type { CauseView } from "./views.ts";

/** System errors for exhausted resources. Programs usually print them after a prefix of their own. */
const resourceErrors =
  /no space left on device|disk quota exceeded|read-only file system|too many open files|cannot allocate memory|input\/output error/i;

/** Generic codes, which do not identify a cause if the program has logged nothing. */
const genericCodes: ReadonlySet<string | undefined> = new Set([
  "AGENT_PROCESS_DIED",
  "AGENT_RESTART_LIMIT",
  "AGENT_NOT_READY",
  "AGENT_UNHEALTHY",
  undefined,
]);
/** The problems in a cluster, before they are grouped by cause. */
export interface Symptoms {
  readonly services: readonly (
    & { readonly ref: ServiceRef; readonly causes?: readonly ServiceCause[] }
    & ServiceHealth
  )[];
  readonly hosts: readonly HostFacts[];
  /** Instances that cannot be placed, or cannot leave their current host. */
  readonly refusals?: readonly PlacementFailure[];
  /** The directories on down hosts that have a backup, as `SERVICE DIRECTORY`. */
  readonly backedUp?: ReadonlySet<string>;
  /** The reason why the host with this name cannot write to shared storage. */
  readonly unwritten?: { readonly host: string; readonly problem: Problem };
}

export interface PlacementFailure {
  readonly ref: ServiceRef;
  readonly why: string;
  readonly fix?: Message;
  readonly instances: readonly string[];
  /** The host that the instances must leave; absent if they are not placed. */
  readonly host?: string;
}

/**
 * Root cause analysis for the cluster overview. Returns the causes, the most severe and newest first.
 *
 * Failures with the same message share a cause. A down host is the cause for the instances on it. A waiting instance
 * belongs to the cause of its dependencies, including dependencies in other services.
 */
export function findCauses(symptoms: Symptoms): CauseView[] {
  const causes = new Map<string, Cause>();
  const open = (cause: Omit<Cause, "failed" | "waiting" | "placementFailures">): Cause => {
    const key = `${cause.kind} ${cause.key}`;
    const known = causes.get(key) ?? { ...cause, failed: [], waiting: [], placementFailures: [] };
    causes.set(key, known);
    return known;
  };
  const { services, refusals = [], unwritten } = symptoms;
  if (unwritten) {
    const { what, why = what } = unwritten.problem;
    const fix = messageOf(unwritten.problem, "fix");
    open({
      kind: "cluster",
      key: "",
      message: { title: `${unwritten.host} cannot write to shared storage`, why, fix },
    });
  }
  const hosts = hostsWith(symptoms);
  for (const { host, moved } of hosts.values()) {
    if (host.liveness === "dead" && !host.isLost) {
      open({ kind: "host", key: host.id, host, moved, since: host.since });
    }
  }
  const all = services.flatMap(({ ref, troubles }) =>
    troubles.map((each): ServiceIssue => ({ ...each, ref }))
  );
  const causeOf = new Map<ServiceIssue, Cause>();
  for (const each of all) {
    if (each.how === "waits") continue;
    // The host may have been removed while it still had instances.
    const removed: HostFacts = { id: each.host, name: each.host, liveness: "left" };
    const { host = removed, moved } = hosts.get(each.host) ?? {};
    const cause = each.how === "lost"
      ? open({ kind: "host", key: each.host, host, moved })
      : open({ kind: each.how === "job" ? "job" : "instances", key: groupingKey(each) });
    cause.failed.push(each);
    causeOf.set(each, cause);
  }
  for (const { ref, why, fix, host, instances } of refusals) {
    const down = causes.get(`host ${host}`);
    if (down) down.placementFailures.push(why);
    else {
      const { failed } = open({ kind: "place", key: withoutNumbers(why), message: { why, fix } });
      failed.push(...instances.map((id) => ({ ref, id, host })));
    }
  }
  for (const { ref, causes } of services) {
    const rollback = causes?.find(({ kind }) => kind === "change");
    if (rollback === undefined) continue;
    const { title, why = title, fix, since } = rollback;
    const words = `${ref.namespace}/${ref.service}`;
    open({ kind: "change", key: words, message: { title, why, fix }, since });
  }
  attachWaiting(all, causeOf);
  return [...causes.values()].map((each) => viewCause(each, symptoms.backedUp)).sort(byUrgency);
}

/** Adds each waiting program to the causes of its transitive dependencies. */
function attachWaiting(
  all: readonly ServiceIssue[],
  causeOf: ReadonlyMap<ServiceIssue, Cause>,
): void {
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

/** Indexes issues by both instance id and node name. */
function byName(all: readonly ServiceIssue[]): ReadonlyMap<string, readonly ServiceIssue[]> {
  const found = new Map<string, ServiceIssue[]>();
  for (const each of all) {
    const { namespace, service } = each.ref;
    for (const name of [each.id, partsOfInstanceId(each.id).node]) {
      const key = `${namespace}/${service}/${name}`;
      if (!found.has(key)) found.set(key, []);
      found.get(key)!.push(each);
    }
  }
  return found;
}

/** Returns each host with the number of programs that have moved away from it. */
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

const urgency = ["cluster", "instances", "host", "place", "change", "job"];

/** A down host with instances ranks above failed instances, because it is the likely cause of their failures. */
function rankOf({ kind, count }: CauseView): number {
  return kind === "host" && count > 0 ? urgency.indexOf("instances") - 0.5 : urgency.indexOf(kind);
}

function byUrgency(a: CauseView, b: CauseView): number {
  return rankOf(a) - rankOf(b) ||
    (b.since ?? "").localeCompare(a.since ?? "") || a.id.localeCompare(b.id);
}

/** Groups failures by message, ignoring numbers and names. Generic failures are grouped only within one node. */
function groupingKey(found: ServiceIssue): string {
  const { ref, id, log, reason = "", code } = found;
  const lastLine = log?.at(-1);
  const resourceError = resourceErrors.exec(lastLine ?? reason);
  if (resourceError) return resourceError[0].toLowerCase();
  if (lastLine !== undefined) return withoutNames(lastLine, found);
  const words = withoutNames(reason, found);
  const { node } = partsOfInstanceId(id);
  return genericCodes.has(code) ? `${formatServiceRef(ref)}/${node}: ${words}` : words;
}

function withoutNames(text: string, { ref, id, host }: ServiceIssue): string {
  const names = [id, partsOfInstanceId(id).node, ref.service, host].map((each) =>
    RegExp.escape(each)
  );
  return withoutNumbers(text.replaceAll(new RegExp(`\\b(${names.join("|")})\\b`, "g"), "…"));
}
