import { fail } from "../base/mod.ts";
import { bounds, labelBytes } from "./codec/mod.ts";

/**
 * Protocol settings. All members of a cluster should use the same values, but each member applies only its own. The
 * defaults are memberlist's LAN defaults. Settings marked "Extension" do not exist in memberlist.
 */
export interface GossipSettings {
  /**
   * The time between two probes. A shorter interval detects failures sooner, and costs two packets per member and
   * interval. Reasonable values are 200 to 10,000.
   */
  readonly probeIntervalMs: number;
  /**
   * The timeout for a direct ack, after which indirect pings start. Should exceed the slowest normal round trip, and
   * must be less than `probeIntervalMs`.
   */
  readonly probeTimeoutMs: number;
  /**
   * The number of members that are asked for an indirect ping. A higher number tolerates more packet loss, but sends
   * more packets.
   */
  readonly indirectChecks: number;
  /**
   * Whether to fall back to a TCP ping. This keeps members alive if UDP is blocked or lossy. The UDP problem is then
   * reported as a warning instead of a failure.
   */
  readonly streamPing: boolean;
  /**
   * Scales the minimum suspicion timeout. A higher value gives slow members more time to refute, but detects real
   * failures later. Reasonable values are 2 to 8.
   */
  readonly suspicionMultiplier: number;
  /**
   * The maximum suspicion timeout, as a multiple of the minimum. Confirmations from other members shorten the timeout.
   */
  readonly suspicionMaxMultiplier: number;
  /**
   * Sets the retransmit limit: without packet loss, only one broadcast in this many misses any member. The next
   * push/pull repairs the miss. Multiplying the value by ten adds 2.3 transmissions per message.
   */
  readonly missedOnceIn: number;
  /**
   * The time between gossip rounds while broadcasts are queued. A shorter interval spreads updates faster, but sends
   * more packets.
   */
  readonly gossipIntervalMs: number;
  /** The number of random members that receive each gossip round (the fanout). */
  readonly gossipMembers: number;
  /** How long a dead member still receives gossip, so that it can refute. Its entry is removed afterwards. */
  readonly gossipToTheDeadMs: number;
  /**
   * The time between push/pulls with a random member, which repair updates that gossip missed. Scaled logarithmically
   * above 32 members. Each push/pull uses bandwidth in proportion to the cluster's size.
   */
  readonly pushPullIntervalMs: number;
  /** The timeout for one TCP exchange. */
  readonly streamTimeoutMs: number;
  /** The maximum factor by which an unhealthy member slows its probes. The health score stays below this value. */
  readonly awarenessMax: number;
  /** The maximum packet size. Packets larger than the network's MTU are fragmented and lost more often. */
  readonly packetBytes: number;
  /** Whether to compress messages. Short messages, and messages that would not shrink, are never compressed. */
  readonly compress: boolean;
  /** The cluster's label. Packets and streams with a different label are rejected. */
  readonly label: string;
  /** Set if a proxy strips the label from incoming traffic. */
  readonly skipLabelCheck: boolean;
  /** Accept unencrypted messages even if keys are set. Used to enable encryption on a running cluster. */
  readonly acceptPlain: boolean;
  /** Send unencrypted messages even if keys are set, until every member can decrypt. */
  readonly sendPlain: boolean;
  /**
   * How long a member must be dead before its name can be reclaimed from another address; 0 means never. The name of a
   * member that left can be reclaimed immediately.
   */
  readonly reclaimMs: number;
  /**
   * The application's minimum, maximum and current version. Each member's current version must be in every member's
   * range.
   */
  readonly applicationVersions: readonly [min: number, max: number, current: number];
  /** Extension: the maximum size of the member table. Further members are reported and ignored. */
  readonly membersMax: number;
  /**
   * Extension: the delay before the extra push/pull that follows a mass join, plus up to 50% jitter. This shortens the
   * slowest joins. 0 disables it.
   */
  readonly echoMs: number;
  /** Extension: the base interval for retrying seeds and lost members. 0 disables partition healing. */
  readonly rejoinIntervalMs: number;
  /** Extension: the maximum backoff for retrying one address, in a small cluster. */
  readonly rejoinIntervalMaxMs: number;
  /** Extension: how long a lost member is retried. */
  readonly rejoinForMs: number;
  /** Extension: the fraction of each packet, in [0, 1), that is reserved for queued application broadcasts. */
  readonly broadcastShare: number;
  /**
   * Extension: the maximum number of queued application broadcasts. The broadcast with the most transmissions is
   * evicted first.
   */
  readonly broadcastsMax: number;
}

const common = {
  indirectChecks: 3,
  streamPing: true,
  suspicionMaxMultiplier: 6,
  missedOnceIn: 500,
  awarenessMax: 8,
  packetBytes: 1_400,
  compress: true,
  label: "",
  skipLabelCheck: false,
  acceptPlain: false,
  sendPlain: false,
  reclaimMs: 0,
  applicationVersions: [0, 0, 0] as const,
  membersMax: 65_536,
  echoMs: 1_200,
  rejoinIntervalMs: 5_000,
  rejoinIntervalMaxMs: 40_000,
  rejoinForMs: 24 * 3_600_000,
  broadcastShare: 0.25,
  broadcastsMax: 1_024,
};

/** Presets for a local network, a wide-area network, and members on one machine. */
export const gossipProfiles: Readonly<Record<"lan" | "wan" | "local", GossipSettings>> = {
  lan: {
    ...common,
    probeIntervalMs: 1_000,
    probeTimeoutMs: 500,
    suspicionMultiplier: 4,
    gossipIntervalMs: 200,
    gossipMembers: 3,
    gossipToTheDeadMs: 30_000,
    pushPullIntervalMs: 30_000,
    streamTimeoutMs: 10_000,
  },
  wan: {
    ...common,
    probeIntervalMs: 5_000,
    probeTimeoutMs: 3_000,
    suspicionMultiplier: 6,
    gossipIntervalMs: 500,
    gossipMembers: 4,
    gossipToTheDeadMs: 60_000,
    pushPullIntervalMs: 60_000,
    streamTimeoutMs: 30_000,
  },
  local: {
    ...common,
    indirectChecks: 1,
    probeIntervalMs: 1_000,
    probeTimeoutMs: 200,
    suspicionMultiplier: 3,
    gossipIntervalMs: 100,
    gossipMembers: 3,
    gossipToTheDeadMs: 15_000,
    pushPullIntervalMs: 15_000,
    streamTimeoutMs: 1_000,
  },
};

/** Throws a problem for the first setting that is out of its range. */
export function checkSettings(settings: GossipSettings): void {
  const positive = [
    "probeIntervalMs",
    "probeTimeoutMs",
    "suspicionMultiplier",
    "suspicionMaxMultiplier",
    "missedOnceIn",
    "gossipIntervalMs",
    "gossipMembers",
    "pushPullIntervalMs",
    "streamTimeoutMs",
    "awarenessMax",
    "membersMax",
    "rejoinIntervalMaxMs",
    "broadcastsMax",
  ] as const;
  for (const name of positive) {
    if (!(settings[name] > 0)) invalid(name, settings[name], "it must be above 0");
  }
  if (settings.probeTimeoutMs >= settings.probeIntervalMs) {
    invalid("probeTimeoutMs", settings.probeTimeoutMs, "it must be below probeIntervalMs");
  }
  if (settings.packetBytes < 512 || settings.packetBytes > bounds.packetBytesMax - 64) {
    invalid("packetBytes", settings.packetBytes, "it must be from 512 to 65472");
  }
  if (!(settings.broadcastShare >= 0 && settings.broadcastShare < 1)) {
    invalid("broadcastShare", settings.broadcastShare, "it must be from 0 to below 1");
  }
  labelBytes(settings.label);
}

function invalid(name: string, value: unknown, why: string): never {
  fail("GOSSIP_SETTING_INVALID", {
    what: `Cannot use ${value} as gossip setting "${name}"`,
    why,
    fix: "Leave it out to use the default",
  });
}
