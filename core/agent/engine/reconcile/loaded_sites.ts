/** Records the sites that a pass gives to the local fronts, for the checks of those sites. */
import { offeredSites, type ServedSite } from "../../../mesh/mod.ts";
import { type Instance, servesSites, type Step } from "../../../plan/mod.ts";
import { awaitedSite } from "../host_plan/rendered_files.ts";
import type { PassState } from "./pass_state.ts";

/** No notification reports that a new front has waited long enough for a firewall. */
const closedSitePollMs = 5_000;

/** Called at the start of a pass. */
export function recordLoadingSites(pass: PassState): void {
  pass.context.siteWatcher.recordLoading(pass.subject.state.ref, localFronts(pass)?.sites);
}

/** Called at the end of a pass. `pending` are the steps that the pass has not completed. */
export function recordLoadedSites(pass: PassState, pending: readonly Step[]): void {
  const { context: { siteWatcher }, subject: { snapshot } } = pass;
  const { front, ref } = snapshot;
  siteWatcher.recordLoading(ref, undefined);
  if (front?.found && awaitedSite(snapshot)) pass.requeueAfter(closedSitePollMs);
  const local = localFronts(pass);
  if (local === undefined) return;
  const { fronts, sites } = local;
  const running = fronts.filter(({ id }) => !pass.isDown(id));
  const isStale = running.some(({ id }) => !pass.hasLoadedConfiguration(id, pending));
  siteWatcher.recordPending(ref, isStale ? sites : []);
  if (running.length === fronts.length && !isStale) siteWatcher.recordLoaded(ref, sites);
}

function localFronts(
  { context: { host }, subject: { snapshot: { clout, front, instances } } }: PassState,
): { readonly fronts: readonly Instance[]; readonly sites: readonly ServedSite[] } | undefined {
  if (front?.found === undefined) return undefined;
  const fronts = instances.filter((each) =>
    each.host === host && each.want === "running" && servesSites(clout.vertexes.get(each.vertex))
  );
  if (fronts.length === 0) return undefined;
  return { fronts, sites: offeredSites(front.found.sites, clout.vertexes.get(fronts[0].vertex)) };
}
