/** The content of a claim's file. */

/** The holder of a claim, as stored in the claim's file. */
export interface ClaimHolder {
  readonly namespace: string;
  readonly service: string;
  readonly instance: string;
  readonly epoch: number;
  readonly at: string;
  /**
   * The unique id of the deploy attempt that last took the claim. An aborted attempt releases only the claims that
   * still have its id.
   */
  readonly attempt: string;
}

/** The instance and epoch that a claim belongs to. */
export type ClaimOwner = Pick<ClaimHolder, "namespace" | "service" | "instance" | "epoch">;
