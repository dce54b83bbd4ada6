/** The last wait of a change: a command prints a site's URL only after the fronts serve the site. */
import { sitesIn } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import { checkSites } from "../../sites/check_sites.ts";
import {
  instancesOf,
  readServiceState,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { frontWarnings } from "../../sites/front_warnings.ts";
import { reloadAllowanceMs } from "../../sites/fronts.ts";
import { readSiteHolders } from "../../sites/site_claims.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import type { SitesContext } from "../../sites/sites_context.ts";

/** The same time that a health check allows for a start by default. */
const waitMsMax = 60_000;
/** If other fronts serve the sites, a front that does not answer causes only a warning after this time. */
const unknownWaitMs = 10_000;
const reportAfterMs = 3_000;
const pollMsMin = 100;
const pollMsMax = 2_000;

/** Yields the causes of the wait. Returns `settled`, or a failure. */
export async function* awaitSites(
  context: SitesContext,
  state: ServiceState,
  settled: Progress,
  signal: AbortSignal,
): AsyncGenerator<Progress, Progress> {
  const { clock, membership, store } = context;
  for (const problem of await frontWarnings(context, state)) {
    yield { ...settled, kind: "phase", message: problem.what, problem };
  }
  if (sitesIn(state.graph?.spec.clout).length === 0 || await isStop(context, state)) return settled;
  const startMs = clock.monotonicMs();
  const limitMs = waitMsMax + reloadAllowanceMs(await readSiteHolders(store).catch(skipDamaged));
  const confirmed = new Set<string>();
  for (let shown: string | undefined;;) {
    const { failure, unknown } = await checkSites(context, state, confirmed);
    const cause = failure ?? unknown.at(0);
    const waitedMs = clock.monotonicMs() - startMs;
    if (!cause || !failure && confirmed.size > 0 && waitedMs >= unknownWaitMs) {
      for (const problem of unknown) {
        yield { ...settled, kind: "phase", message: problem.what, problem };
      }
      return settled;
    }
    if (waitedMs >= limitMs || signal.aborted) {
      return {
        ...settled,
        kind: "failed",
        message: cause.what,
        problem: { ...cause, severity: "error" },
      };
    }
    const message = failure?.why ?? cause.what;
    if (waitedMs >= reportAfterMs && message !== shown) {
      yield { ...settled, kind: "phase", message: shown = message };
    }
    await clock.sleep(Math.min(pollMsMin + waitedMs / 8, pollMsMax), signal).catch(() => {});
    state = await readServiceState(store, state.ref, membership);
  }
}

/** Whether the newest generation stops instances. Such a change promises no working site. */
async function isStop(
  { store }: EngineContext,
  { graph, instances, ref }: ServiceState,
): Promise<boolean> {
  const count = (all: typeof instances): number =>
    all.filter(({ want }) => want === "stopped").length;
  return count(instances) > 0 &&
    count(instances) > count(instancesOf(await store.graph(ref).at(graph!.generation - 1)));
}
