/** A service is degraded if a front cannot serve one of its sites, although all of its instances are ready. */
import { formatServiceRef } from "../../../base/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import type { ServiceView } from "../state/views.ts";

/** Returns the views in the same order. An unaffected view keeps its identity. */
export async function withSitePhases(
  { membership, store }: Pick<AgentContext, "membership" | "store">,
  views: readonly ServiceView[],
): Promise<ServiceView[]> {
  const recorded = await store.maintenance.failures().listed().catch(skipDamaged);
  const failing = new Set(
    Object.values(recorded?.spec.failures ?? {}).flatMap(({ host, kind, of }) =>
      kind === "site" && of && host && !isAway(membership.liveness(host))
        ? [formatServiceRef(of.ref)]
        : []
    ),
  );
  return views.map((view) =>
    view.phase === "ready" && failing.has(formatServiceRef(view.ref))
      ? { ...view, phase: "degraded" }
      : view
  );
}
