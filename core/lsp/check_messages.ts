import type { Problem } from "../base/mod.ts";
import type { ProfileFiles } from "./environment.ts";

/** A message from the language server to the validation worker. */
export type CheckCommand =
  | { readonly kind: "profiles"; readonly profiles: ProfileFiles }
  | { readonly kind: "check"; readonly id: number; readonly path: string }
  /** The reply to the worker's `read` request. */
  | {
    readonly kind: "file";
    readonly read: number;
    /** The file content. Empty for an artifact that exists, because only its existence is checked. */
    readonly bytes: Uint8Array | undefined;
    readonly failure: string | undefined;
  };

/** A message from the validation worker to the language server. */
export type CheckResponse =
  | {
    readonly kind: "read";
    readonly read: number;
    readonly path: string;
    /** If true, the worker only needs to know whether the file exists, because artifacts can be very large. */
    readonly isArtifact: boolean;
  }
  | {
    readonly kind: "checked";
    readonly id: number;
    readonly problems: readonly Problem[];
    /** The paths of all files that the validation read. */
    readonly files: readonly string[];
  };
