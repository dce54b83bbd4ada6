import { toProblem } from "../../../base/mod.ts";
import { type ClaimReview, reviewClaims } from "../../services/claims/forgotten_claims.ts";
import type { Nudge } from "../../runtime/context/nudge.ts";
import type { Deployer } from "../deploy/deployer.ts";
import type { Isolation } from "../../runtime/fencing/isolation.ts";
import { tellLostTables } from "./lost_tables.ts";
import type { ReconcileContext } from "./reconcile_context.ts";

/** Claims and listeners are checked at every third tick, and firewall rules at every tick. */
const ticksPerReview = 3;

/**
 * Periodic maintenance: publishes the sockets that listen on this host, frees the claims of interrupted deploys, and detects firewall
 * rules that another program has removed.
 */
export async function keepHouse(
  context: ReconcileContext,
  deployer: Deployer,
  isolation: Isolation,
  ticks: Pick<Nudge, "only">,
  signal: AbortSignal,
): Promise<void> {
  const { bus, logger } = context;
  const review: ClaimReview = { forgotten: new Map(), looks: 0 };
  const stop = bus.listen(({ kind }) => {
    if (kind === "graph" || kind === "observed") review.placed = undefined;
  });
  signal.addEventListener("abort", stop, { once: true });
  for (let tick = 0; !signal.aborted; tick++) {
    if (!isolation.problem) {
      try {
        if (tick % ticksPerReview === 0) await publishListeners(context);
        if (tick > 0 && tick % ticksPerReview === 0) {
          await reviewClaims(context, deployer, review);
          await context.staleFolders.cleanUp();
        }
        if (tick > 0) await tellLostTables(context);
      } catch (error) {
        const { what, why } = toProblem(
          error,
          "look at what is claimed, who listens and whom ports let in",
        );
        logger.log("warning", what, { why });
      }
    }
    await ticks.only(signal);
  }
}

async function publishListeners(
  { store, host, listeners: sockets }: ReconcileContext,
): Promise<void> {
  const claimed = new Set(
    (await store.claims(host).list()).map(({ kind, key }) => `${kind}/${key}`),
  );
  const listeners = await sockets.find(claimed);
  const before = (await store.listeners(host).read())?.listeners ?? [];
  const keys = (all: readonly { readonly key: string }[]) => all.map(({ key }) => key).join();
  if (keys(before) !== keys(listeners)) await store.listeners(host).write({ listeners });
}
