import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import {
  type Controller,
  type ControllerTrigger,
  onStart,
} from "../../../runtime/controllers/controller.ts";

const intervalMs = 60_000;
/** A host that has just joined or returned needs secrets and keys soon, so maintenance runs more often after a membership change. */
const fastIntervalMs = 2_000;
const fastPeriodMs = 30_000;

/**
 * A key sync opens TLS connections, and every host sees every membership change. Without a backoff, a series of joins or
 * suspicions would load the whole cluster, and cause more suspicions.
 */
const syncBackoff = new Backoff(fastIntervalMs, intervalMs);

/** The minimum time between a host's syncs grows with the cluster, so that a membership change causes no burst of handshakes. */
const syncGapPerHostMs = 600;

export interface TrustTasks {
  readonly syncsKeys: boolean;
}

/** Renews the host's certificate, learns new gossip keys, and seals secrets and keys for new hosts. */
export function trustController(
  { clock, logger, membership }: Pick<AgentContext, "clock" | "logger" | "membership">,
  maintain: (tasks: TrustTasks) => Promise<void>,
): Controller {
  let fastUntilMs = -Infinity;
  let sync = { count: 0, dueMs: -Infinity };
  let away = "";
  let syncedMs = -Infinity;
  const onChange: ControllerTrigger = (enqueue) =>
    membership.onChange(() => {
      const [wasCalm, awayBefore] = [clock.monotonicMs() >= fastUntilMs, away];
      away = membership.away().join();
      fastUntilMs = clock.monotonicMs() + fastPeriodMs;
      // A change of the key ring skips dead hosts, so either side of a partition may have missed one.
      if (wasCalm || away !== awayBefore) {
        sync = { count: 0, dueMs: -Infinity };
      }
      if (wasCalm) {
        enqueue();
      }
    });
  return {
    name: "trust",
    action: "maintain certificates, keys and secrets",
    triggers: [onStart, onChange],
    async reconcile() {
      const nowMs = clock.monotonicMs();
      const gapMs = Math.min(membership.list().length * syncGapPerHostMs, intervalMs);
      const syncsKeys = nowMs >= Math.max(syncedMs + gapMs, Math.min(sync.dueMs, fastUntilMs));
      if (syncsKeys) [syncedMs, sync.dueMs] = [nowMs, nowMs + syncBackoff.delayMs(++sync.count)];
      await maintain({ syncsKeys }).catch((error) => {
        logger.log("warning", "The maintenance of certificates, keys and secrets failed", {
          error: String(error),
        });
      });
      if (clock.monotonicMs() < fastUntilMs) return { ms: fastIntervalMs };
      // The fast period ends on all hosts at once, so the next run is timed from this host's own last sync.
      return { ms: intervalMs - (nowMs - syncedMs) };
    },
  };
}
