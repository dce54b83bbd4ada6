import { formatServiceRef, type Message, sameJson, suggest, withParts } from "../../../base/mod.ts";
import { changeDocument, type FailureSpec, type Store } from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { withoutExplained } from "../path/path_faults.ts";
import { instancesOf } from "../state/service_state.ts";
import { causeId } from "../status/service_cause.ts";
import type { CauseView } from "./views.ts";

interface FailureReport extends Omit<FailureSpec, "since" | "why" | "fix"> {
  readonly why: Message;
  readonly fix?: Message;
}

/** Records or clears a maintenance failure. The cluster overview shows recorded failures as causes. */
export async function recordMaintenanceFailure(
  { store, clock }: Pick<AgentContext, "store" | "clock">,
  key: string,
  failure: FailureReport | undefined,
): Promise<void> {
  await changeDocument(store.maintenance.failures(), async (before) => {
    const { [key]: known, ...others } = before?.failures ?? {};
    const since = known?.since ?? formatRfc3339(clock.nowMs());
    const entry = failure && JSON.parse(JSON.stringify(withParts({ ...failure, since })));
    if (sameJson(entry, known)) return undefined;
    return {
      failures: { ...Object.fromEntries(await relevantFailures(store, others)), [key]: entry },
    };
  });
}

/** Clears the recorded failures whose keys match. */
export async function clearMaintenanceFailures(
  store: Store,
  matches: (key: string, failure: FailureSpec) => boolean,
): Promise<void> {
  await changeDocument(store.maintenance.failures(), (before) => {
    const all = Object.entries(before?.failures ?? {});
    const kept = all.filter(([key, failure]) => !matches(key, failure));
    return kept.length < all.length ? { failures: Object.fromEntries(kept) } : undefined;
  });
}

/** Replaces the recorded failures whose keys match. A failure that continues keeps its start time. */
export async function replaceMaintenanceFailures(
  { store, clock }: Pick<AgentContext, "store" | "clock">,
  matches: (key: string, failure: FailureSpec) => boolean,
  found: Readonly<Record<string, Omit<FailureSpec, "since">>>,
): Promise<void> {
  await changeDocument(store.maintenance.failures(), (before) => {
    const known = before?.failures ?? {};
    const failures = Object.fromEntries(
      Object.entries(known).filter(([key, failure]) => key in found || !matches(key, failure)),
    );
    for (const [key, each] of Object.entries(found)) {
      const since = known[key]?.since ?? formatRfc3339(clock.nowMs());
      failures[key] = JSON.parse(JSON.stringify({ ...each, since }));
    }
    return sameJson(failures, known) ? undefined : { failures };
  });
}

/** Whether a failure of each kind leaves the cluster ready. */
const isWarningKind: Readonly<Record<FailureSpec["kind"], boolean>> = {
  ...{ backup: true, certificate: true, reboot: true, memory: true, tasks: true },
  ...{ data: false, disk: false, heal: false, site: false, path: false },
};

/** A maintenance failure, with the namespace of its service, if it has one. */
export interface FailureCause {
  readonly namespace?: string;
  readonly cause: CauseView;
  /** For a failure of a whole host: the cause as every namespace may see it. */
  readonly forAll?: CauseView;
}

/**
 * Returns the recorded maintenance failures as causes. `liveHosts` has the names of the hosts that are up, by id. `unrecorded` are
 * failures of this host that may be missing from the state, because its disk is full.
 */
export async function failuresAsCauses(
  store: Store,
  liveHosts: ReadonlyMap<string, string> = new Map(),
  unrecorded: Readonly<Record<string, FailureSpec>> = {},
): Promise<FailureCause[]> {
  const { failures = {} } = (await store.maintenance.failures().listed())?.spec ?? {};
  const all = await relevantFailures(store, { ...unrecorded, ...failures });
  const current = all.filter(([, { host }]) => host === undefined || liveHosts.has(host));
  return withoutExplained(current).map(
    ([key, { kind, of, host, subjectHost, title, why, details, fix, parts, since }]) => {
      const reporter = of ? undefined : liveHosts.get(host ?? "");
      const name = kind === "heal" ? subjectHost : reporter;
      const cause: CauseView = withParts({
        ...{ id: causeId(kind, key), kind, title, since, reason: why },
        ...(fix !== undefined && { fix, parts }),
        ...{ log: [], failed: [], count: 0, waiting: [] },
        ...(isWarningKind[kind] && { isWarning: true }),
        ...(of && { command: suggest(`why ${formatServiceRef(of.ref)}`) }),
        ...(name && { host: name, command: suggest(`host show ${name}`) }),
      });
      return {
        namespace: of?.ref.namespace,
        cause: details ? { ...cause, reason: `${why}. ${details}` } : cause,
        ...(reporter && { forAll: cause }),
      };
    },
  );
}

/** Omits failures whose policy, node or instance no longer exists. */
async function relevantFailures(
  store: Store,
  failures: Readonly<Record<string, FailureSpec>>,
): Promise<[string, FailureSpec][]> {
  const found: [string, FailureSpec][] = [];
  // Many failures can have the same subject, such as the Certificate node of a front.
  const existing = new Map<string, boolean>();
  for (const [key, failure] of Object.entries(failures)) {
    const subject = JSON.stringify(failure.of ?? null);
    if (!existing.has(subject)) {
      existing.set(subject, failure.of === undefined || await subjectExists(store, failure.of));
    }
    if (existing.get(subject)) found.push([key, failure]);
  }
  return found;
}

async function subjectExists(
  store: Store,
  { ref, name, instance }: NonNullable<FailureSpec["of"]>,
): Promise<boolean> {
  const graph = await store.graph(ref).listed();
  if (graph === undefined) return false;
  const { service, vertexes } = graph.spec.clout;
  const wanted = instancesOf(graph).filter(({ want }) => want !== "absent");
  return [...service.policies, ...vertexes.values()].some((each) => each.name === name) &&
    wanted.some(({ id }) => instance === undefined || id === instance);
}
