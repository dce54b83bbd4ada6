import { toProblem } from "../../../../base/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { Isolation } from "../../../runtime/fencing/isolation.ts";
import { drainOwn } from "./drain.ts";
import type { HostsContext } from "./hosts_context.ts";
import { OwnCopies } from "./own_copies.ts";

/** After so many heartbeats, 10 s, this host looks again at what is wanted of it. */
const beatsPerLook = 5;

/** Sees to what is wanted of this agent's own host: that it becomes free, or has its copies of what is on each host. */
export async function keepOwnWish(
  context: HostsContext,
  deployer: Pick<Deployer, "replan" | "isUnderway">,
  isolation: Pick<Isolation, "problem">,
  signal: AbortSignal,
): Promise<void> {
  const { heartbeat, host, logger, store } = context;
  const copies = new OwnCopies(context, deployer);
  const said = new Map<string, string>();
  while (!signal.aborted) {
    await heartbeat.after(beatsPerLook, signal);
    if (signal.aborted || isolation.problem) continue;
    try {
      const wish = (await store.wanted(host).listed())?.spec;
      if (wish?.drained) await drainOwn(context, deployer, said);
      else said.clear();
      await copies.look(wish ?? { labels: {}, cordoned: false, drained: false });
    } catch (error) {
      logger.log("warning", toProblem(error, "see to what is wanted of this host").what);
    }
  }
}
