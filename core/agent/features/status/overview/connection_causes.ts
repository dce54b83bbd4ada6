/** Reports each service that is degraded because its account or server is gone, as a cause in the cluster overview. */
import { formatServiceRef, type Problem } from "../../../../base/mod.ts";
import type { FailureCause } from "../../../services/overview/failures.ts";
import { causeId } from "../../../services/overview/view_cause.ts";
import type { ServiceSummary } from "../../../services/state/summary_cache.ts";
import { describeProblem } from "../inspect/explain.ts";

/** A result of `withDependencyPhases`. */
export type CheckedSummary = ServiceSummary & { readonly brokenConnection?: Problem };

export function connectionCauses(services: readonly CheckedSummary[]): FailureCause[] {
  return services.flatMap(({ view: { ref }, brokenConnection }): FailureCause[] => {
    if (brokenConnection === undefined) return [];
    const name = formatServiceRef(ref);
    return [{
      namespace: ref.namespace,
      cause: {
        id: causeId("connection", name),
        kind: "connection",
        title: `${name} cannot use another service`,
        reason: String(describeProblem(brokenConnection)),
        fix: brokenConnection.fix,
        ...{ log: [], failed: [], count: 0, waiting: [] },
        command: `khutulun why ${name}`,
      },
    }];
  });
}
