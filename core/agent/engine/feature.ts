import type { Message } from "../../base/mod.ts";
import type { MetricFamily } from "../runtime/context/metric_family.ts";
import type { AnyController } from "../runtime/controllers/controller.ts";
import type { PeerHandlers } from "../runtime/members/peers.ts";
import type { UpkeepAnswer, UpkeepRequest } from "../runtime/members/maintenance_requests.ts";
import type { DoctorFinding } from "../services/overview/views.ts";
import type { ServiceState } from "../services/state/service_state.ts";
import type { ReconcileHooks } from "./hooks.ts";
import type { DeployHooks } from "./deploy_hooks.ts";
import type { SnapshotExtension } from "../services/items/snapshots.ts";

/** A part of the agent that plugs into the kernel. Each `features/X/mod.ts` exports one factory that returns a `Feature`. */
export interface Feature {
  /** The controllers that run the feature's background work. */
  readonly controllers?: readonly AnyController[];
  readonly hooks?: ReconcileHooks;
  readonly deployHooks?: DeployHooks;
  readonly extendSnapshot?: SnapshotExtension;
  /** The handlers of the feature's API operations. */
  readonly handlers?: object;
  /** The feature's part of `PeerHandlers`. */
  readonly peerHandlers?: Partial<PeerHandlers>;
  /** Handlers for the `upkeep` peer operation, by request kind. Several features may handle `look`. */
  readonly peerRequests?: PeerRequestHandlers;
  readonly status?: StatusSource;
  /** Subscribes to events when the agent starts. Returns the functions that unsubscribe. */
  subscribe?(): readonly (() => void)[];
}

export type PeerRequestHandlers = {
  readonly [Kind in UpkeepRequest["ask"]]?: (
    request: Extract<UpkeepRequest, { ask: Kind }>,
  ) => Promise<UpkeepAnswer | void> | UpkeepAnswer | void;
};

/** Lines that a feature adds to `why` for a service. */
export interface StatusNotes {
  readonly lines: readonly Message[];
  /** A fix that is shown only if the service's status suggests no other fix. */
  readonly fix?: Message;
  /** A fix that is shown instead of any other fix. */
  readonly preferredFix?: Message;
}

/** A feature's contributions to `why`, `doctor` and the metrics. They may read shared storage. */
export interface StatusSource {
  why?(state: ServiceState): Promise<StatusNotes>;
  doctor?(): Promise<readonly DoctorFinding[]>;
  /** Findings that need no access to shared storage. They replace `doctor` while shared storage is unreachable. */
  isolatedDoctor?(): Promise<readonly DoctorFinding[]>;
  metrics?(perService: boolean): Promise<readonly MetricFamily[]>;
}
