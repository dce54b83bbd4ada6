/** Checks that an edit restarts no program before its new dependencies, direct or indirect, are ready. */
import { stableJson } from "../../../core/base/mod.ts";
import type { Nodes } from "../cases/model.ts";
import { dependenciesOf, enclosingOf, isJob, isProgram } from "../cases/queries.ts";
import type { BuildEvent } from "../world.ts";
import { Violation } from "./session.ts";

/** A slow witness listens after 1.5 seconds. */
const slowStartMsMin = 1_000;

export function checkStartOrder(
  earlier: readonly BuildEvent[],
  all: readonly BuildEvent[],
  before: Nodes,
  after: Nodes,
): void {
  const known = new Set(earlier.map((each) => stableJson({ ...each })));
  const starts = all.filter((each) => each.kind === "start" && !known.has(stableJson({ ...each })));
  const startMsOf = (id: string): number =>
    Math.min(...starts.filter(({ role }) => role === id).map(({ atMs }) => atMs));
  // The members of a pod start in the pod's order.
  const servers = Object.keys(after).filter((id) =>
    isProgram(after[id]) && !isJob(after[id]) && enclosingOf(after, id) === undefined
  );
  const added = servers.filter((id) => !(id in before) || before[id].renames !== after[id].renames);
  for (const client of servers.filter((id) => before[id]?.version !== after[id].version)) {
    for (const id of dependenciesOf(after, client).filter((each) => added.includes(each))) {
      const { isSlow, policies: { HealthCheck: check } } = after[id];
      const isAwaited = isSlow && check !== undefined && !("command" in check.properties);
      const earlyMs = startMsOf(id) + (isAwaited ? slowStartMsMin : 0) - startMsOf(client);
      if (!(earlyMs > 0)) continue;
      const detail = `${client} has started ${earlyMs} ms before its dependency ${id} was ready`;
      throw new Violation("makeBeforeBreak", "start order", detail);
    }
  }
}
