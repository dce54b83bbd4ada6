/** The facts about sites and fronts that follow from the state of one service. */
import { formatSite } from "../../../base/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import type { Front } from "../items/draining_fronts.ts";
import {
  observedHere,
  phaseOf,
  type ServiceState,
  servingPhaseOf,
} from "../state/service_state.ts";

/** Returns the sites that have a ready replica. The status of the replicas explains the other sites. */
export function runningSites(state: ServiceState): string[] {
  const clout = state.graph?.spec.clout;
  const sites = sitesIn(clout);
  if (sites.length === 0) return [];
  const used = new Set(
    state.instances.filter((each) =>
      each.want === "running" && servingPhaseOf(state, each) === "ready"
    )
      .flatMap(({ vertex }) =>
        clout!.vertexes.get(vertex)?.edges.map(({ target }) => target) ?? []
      ),
  );
  return sites.filter(({ ports }) => ports.some((each) => used.has(each))).map(formatSite);
}

/** Returns why a front still runs with its previous configuration, as after a rejected file or a failed reload. */
export function updateFailureOf({ instance, service }: Front): string | undefined {
  const status = observedHere(service, instance);
  const isStale = phaseOf(service, instance) === "failed" && status?.code === "AGENT_STEP_FAILED" &&
    status.attributes.pid !== undefined;
  return isStale ? status.why : undefined;
}
