/** The phases that a host reports for its instances. */
export const observedPhases = [
  "pending",
  "starting",
  "ready",
  "degraded",
  "failed",
  "stopped",
  "absent",
] as const;
export type ObservedPhase = typeof observedPhases[number];

/** An instance is `lost` while its host is down. */
export const instancePhases = [...observedPhases, "lost"] as const;
export type InstancePhase = typeof instancePhases[number];

export const servicePhases = [
  "ready",
  "working",
  "held",
  "degraded",
  "failed",
  "stopped",
  "deleting",
] as const;
export type ServicePhase = typeof servicePhases[number];
