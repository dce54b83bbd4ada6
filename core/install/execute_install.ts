import { problem, ProblemError } from "../base/mod.ts";
import type { Step } from "../plan/mod.ts";

/** Runs installation steps in order, and reports each step first. Throws at the first failure; a rerun is safe. */
export async function executeInstall(
  steps: readonly Step[],
  runStep: (step: Step) => Promise<void>,
  onProgress: (why: string, step: Step) => void,
): Promise<void> {
  for (const step of steps) {
    onProgress(step.why, step);
    await runStep(step).catch((error) => {
      throw withFix(error, step);
    });
  }
}

/** Replaces the default fix, which promises an automatic retry. Nothing retries an installation. */
function withFix(error: unknown, step: Step): unknown {
  if (!(error instanceof ProblemError)) return error;
  const argv = "exec" in step.do ? step.do.exec.argv : [];
  const fix = argv[0] === "loginctl"
    ? `Run, as root: ${argv.join(" ")}; then run this again`
    : "Fix that, then run this again: it continues from there";
  return new ProblemError(problem(error.problem.code, { ...error.problem, fix }));
}
