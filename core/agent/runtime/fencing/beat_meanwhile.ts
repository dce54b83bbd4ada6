import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { Heartbeat } from "./heartbeat.ts";

/** As often as an agent does. */
const beatEveryMs = 2_000;

/**
 * Writes the heartbeat of a host while its agent is upgraded, until the signal is given.
 *
 * Agents of earlier versions do not say that they restart, and do not wait for one that does. They do not give up a host whose
 * heartbeat changes.
 */
export async function beatMeanwhile(
  { clock, store }: {
    readonly clock: Clock;
    readonly store: Pick<Store, "beat" | "heartbeat">;
  },
  host: string,
  signal: AbortSignal,
): Promise<void> {
  const fence = { acknowledged: () => Promise.resolve() };
  const heartbeat = new Heartbeat({ clock, store }, fence, host);
  while (!signal.aborted) {
    try {
      // A host that was removed from its cluster has none, and gets none.
      if (await store.heartbeat(host) === undefined) return;
      if (!signal.aborted) await heartbeat.beatBeforeRestart();
    } catch {
      // Where the state does not answer for longer, the agent says so.
    }
    await clock.sleep(beatEveryMs, signal).catch(() => {});
  }
}
