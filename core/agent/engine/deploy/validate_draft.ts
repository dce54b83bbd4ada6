import type { Problem } from "../../../base/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { EngineContext } from "../engine_context.ts";
import { networkChangeProblems } from "./network_changes.ts";
import { networkMoveWarnings } from "./network_move_warnings.ts";
import { selfConnectionProblems } from "./self_connections.ts";
import type { PlacementRequest } from "./placement.ts";
import type { PlannedSecrets } from "./request_secrets.ts";

interface UnvalidatedDraft {
  readonly graph: PlacementRequest;
  readonly secrets?: PlannedSecrets;
  readonly isRequested?: boolean;
}

/** Returns the problems of a graph before its placement or, with `instances`, after it. */
export async function validateDraft(
  context: EngineContext,
  { graph, secrets: planned, isRequested = false }: UnvalidatedDraft,
  instances?: readonly Instance[],
): Promise<Problem[]> {
  const { isAsBefore = false } = graph.change;
  const secrets = planned?.changes ?? [];
  const draft = { ...graph, instances, secrets, isAsBefore, isRequested };
  const found = (await context.deployHooks.run("validate", draft)).flat();
  if (instances === undefined) {
    return [
      ...found,
      ...isRequested && !isAsBefore ? selfConnectionProblems(graph.state.ref, graph.clout) : [],
    ];
  }
  if (isAsBefore) return found;
  return [
    ...found,
    ...networkChangeProblems(graph.state, graph.clout, instances),
    ...networkMoveWarnings(graph.state, graph.clout),
  ];
}
