import { type Json, problem, ProblemError, type ServiceRef } from "../../../base/mod.ts";
import type { CopyRequest } from "../../../copy/mod.ts";
import type { HostPlan, Instance } from "../../../plan/mod.ts";
import type { AttachedProcess, TerminalOptions } from "../../../ports/mod.ts";
import type { PackageRef } from "../../../store/mod.ts";
import type { AttachElsewhere } from "./attach.ts";
import type { PeerAddress } from "./membership.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./upkeep_requests.ts";

/** The agents of other hosts, as this one asks them. */
export interface Peers {
  of(host: PeerAddress): PeerUseCases;
}

/**
 * What agents ask of each other. Whatever keeps the answer away (nobody listens, no answer in time, a refusal) is a thrown
 * `ProblemError`.
 */
export interface PeerUseCases {
  /** Returns the steps that would make this host as the request wants it; nothing is changed. */
  hostPlan(request: HostPlanRequest): Promise<HostPlan>;
  /** Runs a command where the instance is, with its streams here. That it cannot be is said by `exit`, which fails then. */
  attach?(request: AttachElsewhere, terminal?: TerminalOptions): AttachedProcess;
  /** Deletes data that the host has set aside, by its `copy`; returns what there was of it. */
  purgeData(copies: readonly string[]): Promise<readonly string[]>;
  /**
   * Returns what is asked for of a directory that the host has, by its id; see `CopySource`. It comes as it is read, and ends
   * there when it is cancelled here.
   */
  copyData(id: string, request: CopyRequest): Promise<ReadableStream<Uint8Array>>;
  /** Makes a directory out of a backup that the host has, beside its place; see `Backups`. */
  takeBackup(request: BackupRequest): Promise<BackupAnswer>;
  /** Does what the host with the data has to do in a move; see `MoveStep`. */
  moveStep(request: MoveStep): Promise<MoveAnswer>;
  /** Returns how much memory programs on the host have used at most. */
  memoryUsed(): Promise<readonly UsedMemory[]>;
  /** Returns what instances have made on the host, such as units and files. */
  owned(wanted: OwnedWanted): Promise<readonly OwnedThere[]>;
  upkeep(request: UpkeepRequest): Promise<UpkeepAnswer>;
  /** Returns the keys of the gossip that the host has, as text (see `KeyRing`). */
  ring(): Promise<string>;
  /** Offers keys; the host takes them where they are newer, and returns what it has then. */
  offerRing(ring: string): Promise<string>;
}

/** Of which services; of all where both are absent. */
export interface OwnedWanted {
  readonly namespace?: string;
  readonly service?: string;
}

/** What an instance has on a host: `unit:khutulun.shop.web-0.service`. */
export interface OwnedThere {
  readonly ref: ServiceRef;
  readonly instance: string;
  readonly owned: readonly string[];
}

/** How much memory an instance has used at most, or uses now where systemd does not know more. */
export interface UsedMemory {
  readonly ref: ServiceRef;
  readonly instance: string;
  readonly bytes: number;
}

/** Asked again and again until the answer names a copy. */
export interface BackupRequest {
  /** The same each time. */
  readonly id: string;
  readonly ref: ServiceRef;
  /** The instance that it is for: `data-0`. */
  readonly directory: string;
  /** A folder or a tar file: its whole path. */
  readonly from: string;
}

/** The copy that was made, which is set aside on that host; nothing while it is being made. */
export interface BackupAnswer {
  readonly copy?: string;
  readonly at?: string;
}

/** What a host that copies data asks of the one that has it. */
export interface MoveStep {
  readonly ref: ServiceRef;
  readonly instance: string;
  /** The move's id. */
  readonly move: string;
  /**
   * `stop`: the instance is to be stopped for the last difference. It is asked again and again, as an instance starts anew that
   * nobody asks for. `finish`: the copy is complete, and counts from now on. `release`: it may start again.
   */
  readonly step: "stop" | "finish" | "release";
  /** For `finish`: what `stop` answered before the last difference was copied. */
  readonly hold?: string;
}

export interface MoveAnswer {
  /** Whether nothing writes to the data any more. */
  readonly isStopped: boolean;
  /** Names the time since when it is stopped without a pause. */
  readonly hold?: string;
  /** In which the instance is on its new host. */
  readonly generation?: number;
}

/** A service as it would be, all of it plain data. */
export interface HostPlanRequest {
  readonly ref: ServiceRef;
  /** The graph, as `cloutToJson` gives it. */
  readonly clout: Json;
  readonly instances: readonly Instance[];
  /** Digest of each plugin that the service is or would be pinned to, by name. */
  readonly plugins: Readonly<Record<string, string>>;
  /** The service's package; it need not be stored yet. */
  readonly template: PackageRef;
  /** Digests of the package's files, by path in it. */
  readonly artifacts: Readonly<Record<string, string>>;
  /**
   * Texts of those that are rendered and of the files of modules, by path, where the package is not stored yet. Hosts of older
   * versions know the field by this name.
   */
  readonly jinja?: Readonly<Record<string, string>>;
  /** Plans as if nothing of the service were on the host yet. */
  readonly isFresh?: boolean;
}

/** The peers of an agent that has no way to ask them. */
export const unreachablePeers: Peers = {
  of({ id }) {
    const refuse = () =>
      Promise.reject(
        new ProblemError(problem("AGENT_PEER_UNREACHABLE", {
          what: `Cannot ask the agent of host "${id}"`,
          where: { host: id },
        })),
      );
    return {
      hostPlan: refuse,
      purgeData: refuse,
      copyData: refuse,
      takeBackup: refuse,
      moveStep: refuse,
      memoryUsed: refuse,
      owned: refuse,
      upkeep: refuse,
      ring: refuse,
      offerRing: refuse,
    };
  },
};
