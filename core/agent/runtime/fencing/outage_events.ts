import type { Clock } from "../../../ports/mod.ts";
import type { Recorder } from "../context/recorder.ts";
import type { Fence } from "./fence.ts";
import type { Isolation } from "./isolation.ts";

/** Records an event after each outage of shared storage, because no event can be written during the outage. */
export function recordOutages(
  { clock, fence, options, recorder }: {
    readonly clock: Pick<Clock, "monotonicMs">;
    readonly fence: Pick<Fence, "stoppedSince">;
    readonly options: { readonly hostName: string };
    readonly recorder: Pick<Recorder, "record">;
  },
  isolation: Pick<Isolation, "onLifted">,
): void {
  isolation.onLifted((sinceMs) => {
    if (sinceMs === undefined) return;
    const durationMs = Math.round(clock.monotonicMs() - sinceMs);
    const data = { host: options.hostName, durationMs, stopped: fence.stoppedSince(sinceMs) };
    void recorder.record({ type: "state-outage", data });
  });
}
