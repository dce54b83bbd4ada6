import { problem, ProblemError } from "../../../base/mod.ts";
import type { Refusal } from "../../../mesh/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";

/** A rejected proposal, with the details that the program needs in order to retry. */
export class ProposalRefused extends ProblemError {
  constructor(readonly refusal: Refusal) {
    super(refusal.problem);
  }
}

/**
 * Returns the node template of a proposing instance. Rejects an instance that is being stopped, because its replacement
 * may run elsewhere.
 */
export function templateOfProposer(
  { graph, instances }: Pick<ServiceState, "graph" | "instances">,
  instance: string,
  here: string,
): string {
  const found = instances.find(({ id, want, host }) =>
    id === instance && want === "running" && host === here
  );
  if (graph && found) return graph.spec.clout.vertexes.get(found.vertex)!.name;
  throw new ProposalRefused({
    problem: problem("MESH_NOT_ALLOWED", {
      what: `Cannot accept a proposal from ${instance}`,
      why: "The instance is being stopped on this host",
      fix: "Send the proposal from the instance that replaces this instance",
    }),
  });
}
