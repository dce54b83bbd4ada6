import { assert, problem, ProblemError } from "../../../../base/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import type { Files, Processes } from "../../../../ports/mod.ts";
import { runStep } from "../../../engine/execute/effects.ts";

/** What carrying out needs of the host. */
export interface InstallPorts {
  readonly files: Files;
  readonly processes: Processes;
  /** The host's name, for problems. */
  readonly host: string;
}

/**
 * Carries out the steps of an installation in their order; `say` is told each, and what it does, before it is done.
 *
 * It stops at the first that fails, with a `ProblemError`. Doing it all again is harmless, and goes on from there.
 */
export async function executeInstall(
  steps: readonly Step[],
  ports: InstallPorts,
  say: (why: string, step: Step) => void,
): Promise<void> {
  const effectPorts = {
    ...ports,
    artifacts: {
      readPart: (): Promise<Uint8Array> => {
        assert(false, "an installation copies no artifact");
      },
    },
  };
  for (const step of steps) {
    say(step.why, step);
    await runStep(step, effectPorts).catch((error) => {
      throw withFix(error, step);
    });
  }
}

/** Nobody tries an installation again by itself, as the agent does with the steps of services. */
function withFix(error: unknown, step: Step): unknown {
  if (!(error instanceof ProblemError)) return error;
  const argv = "exec" in step.do ? step.do.exec.argv : [];
  const fix = argv[0] === "loginctl"
    ? `Run, as root: ${argv.join(" ")}; then run this again`
    : "Fix that, then run this again: it continues from there";
  return new ProblemError(problem(error.problem.code, { ...error.problem, fix }));
}
