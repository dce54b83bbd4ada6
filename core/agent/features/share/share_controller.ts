/** Keeps `StateLocation` current, and reports pending heals of GlusterFS as a cause in the cluster overview. */
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { type Controller, onStart } from "../../runtime/controllers/controller.ts";
import {
  clearMaintenanceFailures,
  recordMaintenanceFailure,
} from "../../services/overview/failures.ts";
import { findPendingHeals, readVolumes, stateVolumeName } from "../../services/state/gluster.ts";

const healthyDelay = { ms: 60_000 };
const healingDelay = { ms: 10_000 };
/** The queries of GlusterFS take seconds of CPU time, so they wait for the failovers after the loss of a server. */
const failoverMs = 30_000;

export function shareController(context: AgentContext): Controller {
  const { clock, host, isolation, membership, stateLocation, store } = context;
  /** A file that is being written can appear as pending once. */
  let wasPending = false;
  let serverLostMs: number | undefined;
  const clear = (): Promise<void> =>
    clearMaintenanceFailures(
      store,
      (_, failure) => failure.kind === "heal" && failure.host === host,
    );
  return {
    name: "share",
    action: "check the state's file system",
    triggers: [
      onStart,
      (enqueue) => isolation.onLifted(() => enqueue()),
      (enqueue) => membership.onChange(() => stateVolumeName(context) && enqueue()),
    ],
    isDetached: true,
    async reconcile() {
      await stateLocation.refresh();
      const name = stateVolumeName(context);
      const isServerLost = name !== undefined && stateLocation.bricks !== undefined &&
        stateLocation.hosts.some((each) => membership.liveness(each) !== "alive");
      serverLostMs = isServerLost ? serverLostMs ?? clock.monotonicMs() : undefined;
      const waitMs = (serverLostMs ?? -Infinity) + failoverMs - clock.monotonicMs();
      if (waitMs > 0) return { ms: waitMs };
      // If glusterd is down, the known bricks stay valid, and the check of the heals reports the error.
      stateLocation.bricks = await readVolumes(context)
        .then((all) => all.find((each) => each.name === name), () => stateLocation.bricks);
      if (name === undefined) return await clear();
      const reporter = stateLocation.hosts.find((each) => membership.liveness(each) === "alive");
      const heals = reporter === host ? await findPendingHeals(context) : undefined;
      if (heals === undefined) await clear();
      else if (wasPending) {
        const behind = heals.machine && stateLocation.hostOf(heals.machine);
        const subjectHost = behind ? (await store.host(behind).read())?.name : undefined;
        await recordMaintenanceFailure(context, "gluster", {
          ...{ kind: "heal", host, subjectHost, why: heals.why },
          title: "GlusterFS is not fully replicated",
          fix:
            "Start the hosts that are down, and stop no other host until the heal has finished. " +
            "Check the bricks with: gluster volume status. If files never heal after a disk was " +
            "full, repair the brick: see operate/three-hosts.md in the manual",
        });
      }
      wasPending = heals !== undefined;
      return wasPending ? healingDelay : healthyDelay;
    },
  };
}
