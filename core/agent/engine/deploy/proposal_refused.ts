import { ProblemError } from "../../../base/mod.ts";
import type { Refusal } from "../../../mesh/mod.ts";

/** Refuses a proposal, with what its program needs to go on. */
export class ProposalRefused extends ProblemError {
  constructor(readonly refusal: Refusal) {
    super(refusal.problem);
  }
}
