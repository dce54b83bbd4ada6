/** Explains a failed reload with the program's own messages, which `systemctl reload` does not print. */
import { ProblemError } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { rereadsFiles } from "../../services/items/replica_clients.ts";
import type { PassState } from "./pass_state.ts";

export function isReload(step: Step): boolean {
  return step.gate === undefined && rereadsFiles(step);
}

/** Returns `error` if the program has logged nothing, or if its log cannot be read. */
export async function explainFailedReload(
  pass: PassState,
  step: Step,
  error: unknown,
): Promise<unknown> {
  const built = pass.item(step.item);
  if (built === undefined || !(error instanceof ProblemError)) return error;
  const lines = await pass.memory.logs.lastOutput(built, pass.subject.snapshot.resolver)
    .catch(() => []);
  if (lines.length === 0) return error;
  return new ProblemError({
    ...error.problem,
    why: ["The reload has failed. The end of its log:", ...lines.map(({ told }) => told)]
      .join("\n    "),
    fix: "Fix the error in its log; the agent tries again automatically",
  });
}
