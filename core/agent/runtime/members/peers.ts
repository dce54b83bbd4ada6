import { z } from "zod";
import { problem, ProblemError } from "../../../base/mod.ts";
import type { CopyRequest } from "../../../copy/mod.ts";
import type { HostPlan } from "../../../plan/mod.ts";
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
import type { AttachElsewhere } from "./attach.ts";
import type { PeerAddress } from "./membership.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./upkeep_requests.ts";

/** The agents of other hosts, as this one asks them. */
export interface Peers {
  of(host: PeerAddress): PeerUseCases;
}

/** Requests between agents. Connection failures, timeouts and rejections throw a `ProblemError`. */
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

export const copyName = z.string().min(1).max(255);

/** Repeated with the same `id` until the response names a copy. */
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
