import { ProblemError } from "../../../base/mod.ts";
import type { Refusal } from "../../../mesh/mod.ts";

/** A rejected proposal, with the details that the program needs in order to retry. */
export class ProposalRefused extends ProblemError {
  constructor(readonly refusal: Refusal) {
    super(refusal.problem);
  }
}
