/** The envelope of all documents on disk. Released versions read these files, so the field names in this folder must not change. */

/** The format version that this release writes. */
export const stateFormat = 1;

/** The envelope of every document. `Spec` is plain data. */
export interface StateDocument<Spec> {
  readonly format: number;
  readonly kind: string;
  /** Starts at 1 and increases by one with each write. */
  readonly generation: number;
  /** A fencing token: a takeover raises the epoch, and writers with a lower epoch are rejected. */
  readonly epoch: number;
  readonly writer: { readonly host: string; readonly boot: string };
  readonly spec: Spec;
}
