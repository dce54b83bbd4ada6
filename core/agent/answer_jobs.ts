import type { Isolation } from "./runtime/fencing/isolation.ts";
import { readNamedServices } from "./features/status/inspect/read_services.ts";
import type { JobDesk } from "./features/tasks/jobs/job_desk.ts";
import type { JobUseCases } from "./features/tasks/jobs/job_use_cases.ts";
import type { MembersContext } from "./runtime/members/members_context.ts";

/** Answers what people ask of jobs. */
export function answerJobs(
  context: MembersContext,
  desk: JobDesk,
  isolation: Isolation,
): JobUseCases {
  return {
    list: (filter) =>
      isolation.guard(async () => desk.list(await readNamedServices(context, filter))),
    history: (ref, job) => isolation.guard(() => desk.history(ref, job)),
    run: (ref, job, by) => isolation.guard(() => desk.run(ref, job, by)),
    cancel: (ref, job, by) => isolation.guard(() => desk.cancel(ref, job, by)),
  };
}
