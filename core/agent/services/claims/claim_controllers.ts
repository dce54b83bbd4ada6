import {
  type Controller,
  type ControllerTrigger,
  onHeartbeat,
  onStart,
} from "../../runtime/controllers/controller.ts";
import type { ServicesContext } from "../services_context.ts";
import { type ClaimReview, reviewClaims } from "./forgotten_claims.ts";

/** One minute. */
const beatsPerReview = 30;

/** Frees the claims of interrupted deploys. */
export function claimReviewController(
  context: ServicesContext,
  deployer: Parameters<typeof reviewClaims>[1],
): Controller {
  const review: ClaimReview = { forgotten: new Map(), looks: 0 };
  const invalidatePlacements: ControllerTrigger = () =>
    context.bus.listen(({ kind }) => {
      if (kind === "graph" || kind === "observed") review.placed = undefined;
    });
  return {
    name: "claims",
    action: "review the claims",
    triggers: [onHeartbeat(context.heartbeat, beatsPerReview), invalidatePlacements],
    retryDelay: { beats: beatsPerReview },
    reconcile: () => reviewClaims(context, deployer, review),
  };
}

/** Publishes the sockets that other programs listen on, so that placement avoids their ports. */
export function listenersController(
  { heartbeat, host, listeners: sockets, store }: ServicesContext,
): Controller {
  const keys = (all: readonly { readonly key: string }[]) => all.map(({ key }) => key).join();
  return {
    name: "listeners",
    action: "publish the listening sockets",
    triggers: [onStart, onHeartbeat(heartbeat, beatsPerReview)],
    retryDelay: { beats: beatsPerReview },
    async reconcile() {
      const claims = await store.claims(host).list();
      const listeners = await sockets.find(
        new Set(claims.map(({ kind, key }) => `${kind}/${key}`)),
      );
      const before = (await store.listeners(host).read())?.listeners ?? [];
      if (keys(before) !== keys(listeners)) await store.listeners(host).write({ listeners });
    },
  };
}
