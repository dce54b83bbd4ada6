import { ProblemsError } from "../api/mod.ts";
import { fail } from "../base/mod.ts";

/**
 * Returns an error handler that turns an older agent's rejection of an unknown operation or field into advice to
 * upgrade. Other errors are rethrown.
 */
export function explainOldAgent(action: string): (error: unknown) => never {
  return (error) => {
    const [problem] = error instanceof ProblemsError ? error.problems : [];
    // A validation error on the whole body or query means that the request has a field that the agent does not know.
    const isWhole = problem?.where?.path === "body" || problem?.where?.path === "query";
    const isUnknown = problem?.code === "API_BAD_REQUEST" && isWhole;
    if (!isUnknown && problem?.code !== "API_NOT_FOUND") throw error;
    fail("API_NOT_FOUND", {
      what: `The agent cannot ${action}`,
      why: "It has an older version",
      fix: "Upgrade it: khutulun install",
    });
  };
}
