import { gossipProfiles, suspicionMinMs } from "../../../gossip/mod.ts";
import { stillMsMin } from "./liveness.ts";

/**
 * Estimates the time to detect a host's power loss: probes, then the longer of the suspicion timeout and the heartbeat
 * threshold.
 */
export function failureDetectionMs(members: number): number {
  const settings = gossipProfiles.lan;
  const silentMs = Math.max(suspicionMinMs(settings, members), stillMsMin);
  return 2 * settings.probeIntervalMs + silentMs + settings.probeIntervalMs;
}
