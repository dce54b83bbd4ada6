import * as z from "zod";
import { problem, ProblemError } from "../../../base/mod.ts";
import type { CopyRequest } from "../../../copy/mod.ts";
import type { HostPlan, UnmetRequirement } from "../../../plan/mod.ts";
import type { HostRequirement } from "../../../plugin/mod.ts";
import type { AttachedProcess, TerminalOptions } from "../../../ports/mod.ts";
import {
  type Infer,
  instanceSchema,
  json,
  packageRef,
  type ServiceFilter,
  serviceRef,
  texts,
} from "../api/schemas.ts";
import type { RemoteAttachRequest } from "./attach.ts";
import type { PeerAddress } from "./membership.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./maintenance_requests.ts";
import type { InstanceUsage } from "./usage.ts";

/** Clients for the agents of other hosts. */
export interface Peers {
  of(host: PeerAddress): PeerHandlers;
}

/** Requests between agents. Connection failures, timeouts and rejections throw a `ProblemError`. */
export interface PeerHandlers {
  /** Plans the host's steps for the requested state, without changing anything. */
  hostPlan(request: HostPlanRequest): Promise<HostPlan>;
  /** Returns the requirements that the host does not meet. */
  unmetRequirements(requirements: readonly HostRequirement[]): Promise<readonly UnmetRequirement[]>;
  /** Runs a command on the instance's host and forwards its streams. If the command cannot start, `exit` rejects. */
  attach?(request: RemoteAttachRequest, terminal?: TerminalOptions): AttachedProcess;
  /** Deletes set-aside data by its `copy` name. Returns the names that existed. */
  purgeData(copies: readonly string[]): Promise<readonly string[]>;
  /** Streams the requested parts of a directory (see `CopySource`). Cancelling the stream stops the remote read. */
  copyData(id: string, request: CopyRequest): Promise<ReadableStream<Uint8Array>>;
  /** Extracts a backup on the host, next to the target directory. */
  takeBackup(request: BackupRequest): Promise<BackupAnswer>;
  /** Runs one step of a move on the source host (see `MoveStep`). */
  moveStep(request: MoveStep): Promise<MoveAnswer>;
  /** Returns the peak memory use of the host's instances. */
  memoryUsed(): Promise<readonly UsedMemory[]>;
  localUsage(wanted: OwnedWanted): Promise<readonly InstanceUsage[]>;
  /** Returns the resources that instances own on the host, such as units and files. */
  owned(wanted: OwnedWanted): Promise<readonly OwnedThere[]>;
  upkeep(request: UpkeepRequest): Promise<UpkeepAnswer>;
  /** Returns the host's gossip keys as text (see `KeyRing`). */
  ring(): Promise<string>;
  /** Offers gossip keys, which the host adopts if they are newer. Returns the host's resulting keys. */
  offerRing(ring: string): Promise<string>;
}

/** A `Peers` implementation that rejects every request. */
export const unreachablePeers: Peers = {
  of({ id }) {
    const refuse = () =>
      Promise.reject(
        new ProblemError(problem("AGENT_PEER_UNREACHABLE", {
          what: `Cannot reach the agent of host "${id}"`,
          where: { host: id },
        })),
      );
    return {
      hostPlan: refuse,
      unmetRequirements: refuse,
      purgeData: refuse,
      copyData: refuse,
      takeBackup: refuse,
      moveStep: refuse,
      memoryUsed: refuse,
      localUsage: refuse,
      owned: refuse,
      upkeep: refuse,
      ring: refuse,
      offerRing: refuse,
    };
  },
};

export const hostPlanRequest = z.strictObject({
  ref: serviceRef,
  clout: json,
  instances: z.array(instanceSchema),
  /** Plugin digests by name. */
  plugins: z.record(z.string(), z.string()),
  template: packageRef,
  /** Digests of the package's files by path. */
  artifacts: z.record(z.string(), z.string()),
  /** Texts of rendered files and module files by path, if the package is not stored yet. */
  jinja: z.record(z.string(), z.string()).optional(),
  /** Plans as if the host had no part of the service. */
  isFresh: z.boolean().optional(),
});
export type HostPlanRequest = Infer<typeof hostPlanRequest>;

export const requirementsRequest = z.strictObject({
  requirements: z.array(z.strictObject({
    id: z.string(),
    feature: z.string(),
    isOptional: z.boolean(),
    programs: texts,
    version: z.string().optional(),
    apt: z.string().optional(),
    dnf: z.string().optional(),
    kernelModule: z.string().optional(),
  })),
});

export const unmetRequirements = z.array(
  z.strictObject({ id: z.string(), why: z.string(), fix: z.string(), path: z.string().optional() }),
);

export const copyName = z.string().min(1).max(255);

/** A request to extract a backup. The sender repeats the request with the same `id` until the response has a `copy`. */
export const backupRequest = z.strictObject({
  id: z.string().min(1).max(255),
  ref: serviceRef,
  directory: z.string().min(1),
  /** The absolute path of a folder or tar file. */
  from: z.string().startsWith("/"),
}).meta({ id: "BackupRequest" });
export type BackupRequest = Infer<typeof backupRequest>;

export const backupAnswer = z.strictObject({
  copy: copyName.optional(),
  at: z.string().optional(),
}).meta({ id: "BackupAnswer" });
export type BackupAnswer = Infer<typeof backupAnswer>;

/** A request from the target host of a move to the source host. */
export const moveStep = z.strictObject({
  ref: serviceRef,
  instance: z.string().min(1),
  move: z.string().min(1),
  /** `stop`: stop the instance for the final sync; it restarts unless the request is repeated. `finish`: commit the copy. `release`: let the instance start. */
  step: z.enum(["stop", "finish", "release"]),
  /** For `finish`: the `hold` that `stop` returned before the final sync. */
  hold: z.string().min(1).optional(),
}).meta({ id: "MoveStep" });
export type MoveStep = Infer<typeof moveStep>;

export const ownedThere = z.array(
  z.strictObject({ ref: serviceRef, instance: z.string(), owned: texts }),
);

/** Peak memory per instance, or current memory if systemd has no peak. */
export const usedMemory = z.array(
  z.strictObject({ ref: serviceRef, instance: z.string(), bytes: z.number() }),
);

export const moveAnswer = z.strictObject({
  /** No process writes to the data. */
  isStopped: z.boolean(),
  /** Identifies the current uninterrupted stop. */
  hold: z.string().optional(),
  /** The generation that places the instance on its new host. */
  generation: z.number().optional(),
});

export type OwnedWanted = ServiceFilter;
export type OwnedThere = Infer<typeof ownedThere>[number];
export type UsedMemory = Infer<typeof usedMemory>[number];
export type MoveAnswer = Infer<typeof moveAnswer>;
