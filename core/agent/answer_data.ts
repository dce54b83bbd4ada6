import { ProblemError } from "../base/mod.ts";
import type { Isolation } from "./runtime/fencing/isolation.ts";
import { readServices } from "./features/status/inspect/read_services.ts";
import type { MembersContext } from "./runtime/members/members_context.ts";
import type { DataDesk } from "./features/data/moves/data_desk.ts";
import type { DataExports } from "./features/data/moves/data_exports.ts";
import type { DataUseCases } from "./features/data/moves/data_use_cases.ts";

/** Answers what people ask of data. */
export function answerData(
  context: MembersContext,
  { desk, exports, isolation }: {
    readonly desk: DataDesk;
    readonly exports: DataExports;
    readonly isolation: Isolation;
  },
): DataUseCases {
  return {
    list: (filter) =>
      isolation.guard(async () => desk.list(await readServices(context, filter), filter)),
    restore: (ref, options) => isolation.guard(() => desk.restore(ref, options)),
    async *export(ref, options, signal) {
      if (isolation.problem) throw new ProblemError(isolation.problem);
      yield* exports.read(ref, options, signal);
    },
    purge: (filter) => isolation.guard(() => desk.purge(filter)),
  };
}
