import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { Heartbeat } from "./heartbeat.ts";

/** The same interval as the agent's heartbeat. */
const beatEveryMs = 2_000;

/**
 * Writes a host's heartbeat during an agent upgrade, until the signal is aborted.
 *
 * Older agents neither announce a restart nor wait for one, but they never fail over a host whose heartbeat changes.
 */
export async function heartbeatDuringUpgrade(
  { clock, store }: { readonly clock: Clock; readonly store: Pick<Store, "beat" | "heartbeat"> },
  host: string,
  signal: AbortSignal,
  onFailure: (error: unknown) => void,
): Promise<void> {
  const fence = { acknowledged: () => Promise.resolve() };
  const heartbeat = new Heartbeat({ clock, store }, fence, host);
  while (!signal.aborted) {
    try {
      // Do not recreate the heartbeat of a removed host.
      if (await store.heartbeat(host) === undefined) return;
      if (!signal.aborted) await heartbeat.beatBeforeRestart();
    } catch (error) {
      if (!signal.aborted) onFailure(error);
    }
    await clock.sleep(beatEveryMs, signal).catch(() => {});
  }
}
