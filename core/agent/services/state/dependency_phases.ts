/** A service whose instances are ready is degraded if it lacks an account or a server, or if a front cannot serve its sites. */
import { lowerFirst, type Problem } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { findBrokenConnections } from "../items/broken_connections.ts";
import { withSitePhases } from "../sites/site_phases.ts";
import type { ServiceSummary } from "./summary_cache.ts";
import type { ServiceView } from "./views.ts";

type Context = Pick<AgentContext, "membership" | "store">;
type Summary = Pick<ServiceSummary, "view" | "uses">;

/** Returns the summaries in the same order. An unaffected summary keeps its identity. */
export async function withDependencyPhases<T extends Summary>(
  context: Context,
  summaries: readonly T[],
): Promise<(T & { readonly brokenConnection?: Problem })[]> {
  const broken = await findBrokenConnections(
    context.store,
    summaries.map(({ view: { ref, phase }, uses }) => ({
      ref,
      uses: phase === "ready" ? uses : [],
    })),
  );
  const views = await withSitePhases(context, summaries.map(({ view }) => view));
  return summaries.map((each, at) => {
    const [view, brokenConnection] = [views[at], broken[at]];
    if (brokenConnection === undefined) return view === each.view ? each : { ...each, view };
    const why = `${brokenConnection.what}: ${lowerFirst(brokenConnection.why!)}`;
    return { ...each, view: { ...view, phase: "degraded", why }, brokenConnection };
  });
}

/** Like `withDependencyPhases`, but returns only the views. */
export async function viewsWithDependencies(
  context: Context,
  summaries: readonly Summary[],
): Promise<ServiceView[]> {
  return (await withDependencyPhases(context, summaries)).map(({ view }) => view);
}
