/** The reference by which documents name a stored package. */

/** A content-addressed package of files. */
export interface PackageRef {
  readonly namespace: string;
  readonly kind: "profile" | "template" | "plugin";
  readonly name: string;
  /** `sha256:…` over the sorted paths, modes and contents. */
  readonly digest: string;
}
