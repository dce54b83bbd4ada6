/**
 * Asks the hosts that gossip does not reach for the serial of their state: at the agent's start, before any fenced instance starts,
 * and then regularly. Gossip is not enough, because `host remove` replaces the gossip key.
 */
import { parseEndpoint, ProblemError, waitAtMost } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { type Controller, onStart } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { stillMsMin } from "../../runtime/members/liveness.ts";
import type { CopyFence } from "./copy_fence.ts";

const hostsMax = 8;
/** In a large cluster, the first round waits this long for gossip to find most of the hosts. */
const joinMs = 1_000;
const timeoutMs = 5_000;
const intervalMsMin = 10_000;
/** Keeps the total rate of requests constant in a large cluster. */
const intervalMsPerHost = 1_000;

export function copyPollController(context: AgentContext, copies: CopyFence): Controller {
  const { clock, fence, membership, store } = context;
  const queue = new WorkQueue(clock);
  let intervalMs = intervalMsMin;
  let askedCount = 0;
  let hasWaitedForGossip = false;
  return {
    name: "state-copy-poll",
    action: "ask the other hosts for their copy of the state",
    queue,
    triggers: [
      onStart,
      () => membership.onChange(() => queue.addAfter(undefined, { ms: intervalMs })),
    ],
    retryDelay: { beats: 1 },
    isDetached: true,
    async reconcile(_, signal) {
      const members = membership.list();
      const settled = new Set(
        members.filter(({ gossip }) => gossip === "alive" || gossip === "left").map(({ id }) => id),
      );
      const all = fence.stateCopy === "unconfirmed"
        ? await store.hosts()
        : members.map(({ id }) => id);
      const unheard = all.filter((id) => !settled.has(id));
      if (unheard.length > hostsMax && !hasWaitedForGossip) {
        hasWaitedForGossip = true;
        return { ms: joinMs };
      }
      const sample = unheard.slice(0, hostsMax).map(() => unheard[askedCount++ % unheard.length]);
      await Promise.all(sample.map((id) => ask(context, copies, id, signal)));
      copies.notePeersAsked();
      intervalMs = Math.max(intervalMsMin, settled.size * intervalMsPerHost);
      return unheard.length > 0 ? { ms: intervalMs } : undefined;
    },
  };
}

async function ask(
  { clock, membership, peers, store }: AgentContext,
  copies: CopyFence,
  id: string,
  signal: AbortSignal,
): Promise<void> {
  const request = async (): Promise<void> => {
    const api = membership.api(id) ?? parseEndpoint((await store.host(id).read())?.api ?? "");
    const answer = api && await peers.of({ id, api }).upkeep({ ask: "state-copy" });
    copies.noteCopy(id, answer?.stateCopy?.serial);
  };
  try {
    await waitAtMost(clock, timeoutMs, request());
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    if (error.problem.code !== "TRUST_CERTIFICATE_REVOKED") return;
    // A removed host gets no answer. But a peer that refuses, and writes no heartbeat here, uses another copy.
    const heartbeat = await store.heartbeat(id) ?? "";
    await clock.sleep(stillMsMin, signal);
    if ((await store.heartbeat(id) ?? "") === heartbeat) {
      copies.noteRemoval({ host: id, heartbeat });
    }
  }
}
