import type { AnyType } from "../resolve/model.ts";
import type { ProfileSource } from "../resolve/source_files.ts";
import type { ToscaFileCache } from "../resolve/tosca_file_cache.ts";
import type { TypeKind } from "./views.ts";

/** The profiles whose types are listed or described. */
export interface TypeSources {
  readonly profiles: readonly ProfileSource[];
  /** A cache of parsed and checked files, shared between compilations. */
  readonly cache?: ToscaFileCache;
}

/** A type with its kind and the profile that provides it. */
export interface CatalogedType {
  readonly kind: TypeKind;
  readonly profile: string;
  readonly type: AnyType;
}
