import type { JsonObject, Problem } from "../../../base/mod.ts";
import type { PackageRef } from "../../../store/mod.ts";
import type { TypeKind } from "../../../tosca/mod.ts";

/** The TOSCA files of a registered profile: path inside the package → base64 of the bytes. */
export interface RegisteredProfile {
  readonly name: string;
  readonly files: Readonly<Record<string, string>>;
}

/** Files of a template, profile or plugin, as the CLI read them: an agent cannot read a person's folders. */
export interface Upload {
  /** Path inside the package → base64 of the bytes, or the digest of a file that was sent ahead (`sendFile`). */
  readonly files: Readonly<
    Record<
      string,
      & { readonly executable: boolean }
      & ({ readonly base64: string } | { readonly digest: string })
    >
  >;
  /** The template file to start from; may be absent if there is only one. */
  readonly entry?: string;
}

export interface RegisterOptions {
  readonly namespace: string;
  readonly name?: string;
}

export interface RegisterAnswer {
  readonly package: PackageRef;
  readonly changed: boolean;
  readonly problems: readonly Problem[];
  /** What a plugin may do beyond what it might before: commands, paths, plugins, hosts. */
  readonly reach?: readonly string[];
}

export interface PackageView extends PackageRef {
  readonly registered: string;
  readonly description?: string;
  readonly usedBy: readonly string[];
}

export interface PackageDetail extends PackageView {
  readonly files: readonly { readonly path: string; readonly sizeBytes: number }[];
  readonly facts: JsonObject;
}

export interface TypeFilter {
  readonly namespace?: string;
  readonly kind?: TypeKind;
}
