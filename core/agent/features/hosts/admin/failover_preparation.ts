import { ProblemError } from "../../../../base/mod.ts";
import { isImmovable } from "../../../../plan/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { afterMs, type Controller, onMembership } from "../../../runtime/controllers/controller.ts";
import { leaderOrder, liveHosts } from "../../../runtime/controllers/leader_order.ts";
import { instancesOf } from "../../../services/state/service_state.ts";

/** A host stays suspect when gossip declares it dead, so no membership change reports that moment. */
const pollMs = 1_000;

/** Plugins stay loaded for this long. */
const preparedMs = 30_000;

/**
 * Plans one failover while only the heartbeat's timeout is outstanding. That loads the plugins and fills the caches, here and on the
 * receiving hosts, which would otherwise happen during the failover.
 */
export function failoverPreparation(
  context: EngineContext,
  deployer: Pick<Deployer, "prepareFailover">,
): Controller {
  const { clock, membership } = context;
  let known = new Set<string>();
  let lastMs = -Infinity;
  return {
    name: "failover-preparation",
    action: "prepare a failover",
    triggers: [onMembership(membership)],
    isDetached: true,
    async reconcile() {
      const suspects = membership.list().filter(({ id, liveness }) =>
        liveness === "suspect" && !membership.isRestarting(id)
      );
      const silent = new Set(
        suspects.filter(({ gossip }) => gossip === "dead").map(({ id }) => id),
      );
      const isDue = !silent.isSubsetOf(known) && clock.monotonicMs() - lastMs >= preparedMs;
      known = silent;
      if (isDue) {
        lastMs = clock.monotonicMs();
        // The failover itself reports any problem.
        await prepareFirst(context, deployer, silent).catch((error) => {
          if (!(error instanceof ProblemError)) throw error;
        });
      }
      return afterMs(suspects.some(({ gossip }) => gossip === "suspect") ? pollMs : undefined);
    },
  };
}

async function prepareFirst(
  { host, membership, store, summaries }: EngineContext,
  deployer: Pick<Deployer, "prepareFailover">,
  silent: ReadonlySet<string>,
): Promise<void> {
  const alive = liveHosts(membership);
  for (const { hosts, view: { ref } } of await summaries.all()) {
    if (!hosts.some((each) => silent.has(each.host)) || leaderOrder(ref, alive)[0] !== host) {
      continue;
    }
    const graph = await store.graph(ref).listed();
    if (graph && !isImmovable(graph.spec.clout, instancesOf(graph), silent)) {
      return await deployer.prepareFailover(ref, silent);
    }
  }
}
