import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { drainOwn } from "./drain.ts";
import { OwnCopies } from "./own_copies.ts";

const interval = { beats: 5 };

/** Applies this host's desired state: drains the host, and adds or removes its replicas of the nodes that run on each host. */
export function desiredStateController(
  context: EngineContext,
  deployer: Pick<Deployer, "replan" | "isUnderway">,
): Controller {
  const copies = new OwnCopies(context, deployer);
  const reported = new Map<string, string>();
  return {
    name: "host-desired-state",
    action: "see to what is wanted of this host",
    initialDelay: interval,
    interval,
    async reconcile() {
      const desired = (await context.store.wanted(context.host).listed())?.spec;
      if (desired?.drained) await drainOwn(context, deployer, reported);
      else reported.clear();
      await copies.look(desired ?? { labels: {}, cordoned: false, drained: false });
    },
  };
}
