import type { Problem } from "../../base/mod.ts";
import { operations } from "../operations.ts";
import type { AnswerOf } from "../operation_types.ts";
import { statusOf } from "../problem_kind.ts";

/** Returns the API of an agent that must not run: `doctor` lists the problem as a failed check, and other requests fail. */
export function refuseRequests(
  check: string,
  problem: Problem,
): (request: Request) => Promise<Response> {
  const { what, why, fix } = problem;
  const findings: AnswerOf<"doctor"> = [
    { check, status: "failed", message: `${what}: ${why}`, fix },
  ];
  return (request) =>
    Promise.resolve(
      new URL(request.url).pathname === operations.doctor.path
        ? Response.json(findings)
        : Response.json({ problems: [problem] }, { status: statusOf([problem]) }),
    );
}
