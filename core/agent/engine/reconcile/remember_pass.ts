import { servingPhase } from "../../services/state/service_state.ts";
import { type Findings, isServing } from "./observations.ts";
import type { PassState } from "./pass_state.ts";
import type { PassMemory, PassSubject } from "./pass_types.ts";
import { surgeHosts } from "../../services/state/local_state.ts";

/** Stores the units and hosts to watch, and the health checks to run, until the next pass. */
export function rememberPass(pass: PassState, findings: Findings): void {
  const { context, memory, subject } = pass;
  forgetOthers(pass);
  const nowMs = context.clock.monotonicMs();
  for (const [id, { phase }] of findings) if (phase === "ready") memory.backoff.ready(id, nowMs);
  memory.unitNames = pass.names();
  memory.neighbours = neighboursOf(subject, context.host);
  memory.hasOverlay = pass.items.some(({ item }) => item.properties.overlay !== undefined);
  memory.checks = checksOf(pass, findings);
}

/** Drops the in-memory state of removed items and of earlier generations. */
function forgetOthers({ generation, items, memory }: PassState): void {
  pruneItemMemory(memory, new Set(items.map(({ item }) => item.id)));
  for (const since of [memory.doneSince, memory.unreadySince]) {
    for (const key of since.keys()) if (!key.startsWith(`${generation} `)) since.delete(key);
  }
}

/** Drops the in-memory state of the items that are not in `ids`. */
export function pruneItemMemory(memory: PassMemory, ids: ReadonlySet<string>): void {
  const { backoff, checkHistory, crashLoops, logs, pendingReload, provenChecks, uptimeChecks } =
    memory;
  for (const id of pendingReload) if (!ids.has(id)) pendingReload.delete(id);
  for (const id of memory.unknownSince.keys()) if (!ids.has(id)) memory.unknownSince.delete(id);
  for (const tracker of [backoff, checkHistory, crashLoops, logs, provenChecks, uptimeChecks]) {
    tracker.keepOnly(ids);
  }
}

function checksOf(
  { generation, items, watch }: PassState,
  findings: Findings,
): PassMemory["checks"] {
  return items.flatMap(({ item }) => {
    const check = watch.health.checkOf(item.id);
    const run = watch.health.checkRunner(item.id);
    const phase = servingPhase(findings.get(item.id));
    const crashLoops = isServing(phase) || phase === "starting";
    return check && run && crashLoops
      ? [{
        item: item.id,
        generation,
        wasOk: phase === "ready",
        lastDetail: watch.health.detailOf(item.id),
        check,
        run,
      }]
      : [];
  });
}

/** Returns the other hosts whose status can affect the service on this host. */
function neighboursOf({ state, snapshot }: PassSubject, host: string): Set<string> {
  const { instances, graph, asked } = state;
  const hosts = new Set(
    state.onlyHost ? surgeHosts(instances) : instances.map((each) => each.host),
  );
  hosts.delete(host);
  if (graph === undefined || asked?.spec.deleting) return hosts;
  if (instances.every((each) => each.host !== host)) return new Set();
  for (const { all } of snapshot.elsewhere?.values() ?? []) {
    for (const replica of all) hosts.add(replica.host);
  }
  return hosts;
}
