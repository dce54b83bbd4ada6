/** The documents with which hosts repair a state that was restored from a backup. See `docs/design/state.md`. */
import type { ServiceRef } from "../../base/mod.ts";
import type { PackageRef } from "./packages.ts";

/** One generation of a document, exactly as stored in the state. */
export interface GenerationCopy {
  /** Relative to the state directory, without the generation. */
  readonly path: string;
  readonly generation: number;
  readonly text: string;
}

/** The documents that a host needs to keep a service running. */
export interface ServiceCopy {
  readonly graph: GenerationCopy;
  readonly request: GenerationCopy;
  /** The sealed secrets and certificate authorities of the service, and the confinement of its namespace. */
  readonly sealed: readonly GenerationCopy[];
  /** The texts of the status files that this host has written, by relative path. */
  readonly status: Readonly<Record<string, string>>;
}

/** A service in a host's local mirror. */
export interface MirrorEntry extends ServiceCopy {
  /** The mirror's sequence number when the entry was saved. */
  readonly sequence: number;
  /** Short digests of the graphs that the entry has held, newest last. */
  readonly lineage: readonly string[];
}

/** The template of a mirrored service. */
export interface TemplateCopy {
  readonly ref: PackageRef & { readonly entry: string };
  /** Absent if the template is too large to mirror. */
  readonly files?: Readonly<
    Record<string, { readonly base64: string; readonly executable: boolean }>
  >;
}

/** The index of a host's local mirror. */
export interface MirrorIndex {
  readonly cluster: string;
  /** Increases with each save, after the same number was written to the state. A lower number in the state proves a restore. */
  readonly sequence: number;
  /** The ids of the restores that this host has completed. */
  readonly restores: readonly string[];
  /** Recently deleted services, oldest first. */
  readonly deleted: readonly (Pick<MirrorEntry, "sequence" | "lineage"> & {
    readonly ref: ServiceRef;
  })[];
}

/** The latest restore of the state. */
export interface RestoreSpec {
  readonly id: string;
  /** Each service's graph when the restore completed. Absent until then. */
  readonly graphs?: Readonly<Record<string, GraphOutline>>;
}

export interface GraphOutline {
  readonly generation: number;
  /** A digest of the request's generation and of the instances' hosts. */
  readonly placement: string;
}

/** Identifies a copy of the state. The copy with the highest serial is the current one. A state that was never restored has serial 0. */
export interface StateCopySpec {
  readonly serial: number;
}
