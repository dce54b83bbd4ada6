/**
 * Persistence as plain files that `ls`, `cat` and `diff` can read. `Store` is the cluster's shared storage, and
 * `LocalStore` is on the host's own disk.
 *
 * Consistency relies on link(2), which creates each `<document>.<generation>` only once. Locks only avoid wasted work,
 * and reads need no lock (see `docs/design/state.md`).
 *
 * - `schemas/`: the types of all documents on disk.
 * - `files/`: paths, durable writes, locks and file errors.
 * - `documents/`: versioned and single-writer documents.
 * - `move/`: the move of the state to another directory.
 * - `mount/`: NFS workarounds and checks of the mount.
 * - `shared/`, `logs/`, `packages/`: the implementation of `Store`.
 * - `local/`: the implementation of `LocalStore`.
 */
export type { StoreOptions } from "./files/context.ts";
export { createCluster } from "./shared/create_cluster.ts";
export type { ClaimHolder } from "./schemas/claims.ts";
export type {
  AsideSpec,
  DataDirectorySpec,
  DiskSpec,
  HeldDirectorySpec,
  HostDataSpec,
  KeptDataSpec,
  KeptDirectorySpec,
  RemovedDataSpec,
  StaleFolderSpec,
} from "./schemas/data.ts";
export { type StateDocument, stateFormat } from "./schemas/documents.ts";
export type { AbsenceSpec, ClusterSpec, HostSpec, HostWantedSpec } from "./schemas/hosts.ts";
export type {
  DuplicateMarkerSpec,
  DuplicateSpec,
  MachineClaimSpec,
  MachineRecordSpec,
} from "./schemas/identity.ts";
export type {
  BeginningRun,
  JobRequestSpec,
  JobRequestsSpec,
  JobRunSpec,
  JobSpec,
  JobsSpec,
} from "./schemas/jobs.ts";
export type { AuditEntry, StateEvent } from "./schemas/logs.ts";
export type { EndSpec, ObservedItem, ObservedSpec, ReportedSpec } from "./schemas/observed.ts";
export type { PackageRef } from "./schemas/packages.ts";
export {
  type AskedSpec,
  type ChildRequestSpec,
  type GraphSpec,
  type InputChange,
  isUserRequest,
  type PackagePins,
  type ParentSpec,
  type RelocationSpec,
  type ServiceSpec,
  type UpdateSpec,
} from "./schemas/services.ts";
export type {
  IssuedSpec,
  SealSpec,
  SecretRef,
  SecretSpec,
  TokenSpec,
  TrustedNodeSpec,
  TrustedSpec,
} from "./schemas/trust.ts";
export { nextCursor } from "./logs/events.ts";
export type { HandEdit } from "./documents/hand_edits.ts";
export { decodeName, encodeName, Layout } from "./files/layout.ts";
export { shortDigest } from "./shared/mirror_files.ts";
export {
  isInMemory,
  isReadOnly,
  isShared,
  type Mount,
  mountAt,
  mountOf,
  parseMounts,
} from "./mount/mount_table.ts";
export { type MountFinding, probeMount, type ProbeOptions } from "./mount/probe_mount.ts";
export { openHostRecords, openStore, restrictRoot } from "./shared/open_store.ts";
export { type LocalStoreOptions, openLocalStore } from "./local/local_store.ts";
export { fileClock } from "./files/file_time.ts";
export { FileDigests, partBytes, readPieces } from "./files/file_digests.ts";
export { sha256 } from "./files/sha256.ts";
export {
  checkPackageFiles,
  digestOfFile,
  largeBytesMin,
  packageDigest,
  type PackageFile,
  packageLimits,
  sizeOfFile,
} from "./packages/package_digest.ts";
export type {
  InstanceRunStateSpec,
  PersistedRunStateSpec,
  ResultsSpec,
  RunSpec,
  TaskResult,
} from "./schemas/runs.ts";
export type { FilePart } from "./packages/uploaded_files.ts";
export { isDamaged, skipDamaged } from "./documents/serialization.ts";
export { changeDocument, isConflict } from "./documents/change_document.ts";
export type {
  AgentSpec,
  AuditFilter,
  AuditLog,
  Claims,
  CurrentPackage,
  EventLog,
  EventTail,
  Ledger,
  LocalStore,
  Owned,
  Packages,
  PlacementsSpec,
  RunStore,
  SetAside,
  Store,
} from "./store.ts";
export type { Generations, SingleWriterDocument } from "./documents/types.ts";
export { isSettled, staleMsMax } from "./files/change_stamps.ts";
export type * from "./schemas/confinement.ts";
export type * from "./schemas/images.ts";
export type * from "./schemas/mirror.ts";
export type * from "./schemas/maintenance.ts";
export type { ContextsSpec, IssuedContextSpec } from "./schemas/contexts.ts";
export type * from "./schemas/service_users.ts";
export { removeTree } from "./files/directories.ts";
export type * from "./schemas/sites.ts";
export { type MoveRecord, type MoveSpec, openCurrentStore, StateMove } from "./move/state_move.ts";
export { WriteGate } from "./move/write_gate.ts";
export { fileProblem, isFileError } from "./files/file_problems.ts";
