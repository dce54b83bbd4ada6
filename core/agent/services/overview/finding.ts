/** Constructors for the results of `doctor` checks. */

import { type Message, type Problem, ProblemError, withParts } from "../../../base/mod.ts";
import type { DoctorFinding } from "./views.ts";

export function ok(check: string, message: Message): DoctorFinding {
  return withParts({ check, status: "ok", message });
}

export function warning(check: string, message: string, fix?: Message): DoctorFinding {
  return withParts({ check, status: "warning", message, ...(fix && { fix }) });
}

export function failed(check: string, message: string, fix?: Message): DoctorFinding {
  return { ...warning(check, message, fix), status: "failed" };
}

export function problemMessage({ what, why }: Problem): string {
  return why ? `${what}: ${why}` : what;
}

/** Reports a check that cannot run as a warning, so that it neither counts as passed nor hides the other checks. */
export async function orUnknown(
  check: string,
  findings: Promise<DoctorFinding[]>,
): Promise<DoctorFinding[]> {
  return await findings.catch((error) => {
    const why = error instanceof ProblemError
      ? problemMessage(error.problem)
      : String(error.message);
    return [
      warning(
        check,
        `The check could not run: ${why}`,
        "Correct the error, and run the command again",
      ),
    ];
  });
}
