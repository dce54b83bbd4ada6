import { gossipProfiles, suspicionMinMs } from "../../../gossip/mod.ts";
import { stillMsMin } from "./liveness.ts";

/**
 * Returns after how long other hosts know, as a rule, that one has lost its power, and act on it: two probes until it is suspected; then
 * gossip waits for its word, and its heartbeat has to stand still meanwhile.
 */
export function lossKnownMs(members: number): number {
  const settings = gossipProfiles.lan;
  const silentMs = Math.max(suspicionMinMs(settings, members), stillMsMin);
  return 2 * settings.probeIntervalMs + silentMs + settings.probeIntervalMs;
}
