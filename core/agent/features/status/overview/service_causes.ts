/** Formats the causes of services for the overview. `findCauses` covers the traced causes. */
import { formatServiceRef, listOf, suggest, withParts } from "../../../../base/mod.ts";
import type { ServiceWithStatus } from "../../../engine/status/service_status.ts";
import type { CauseView, OverviewHost } from "../../../services/overview/views.ts";
import { isTraced } from "../../../services/status/service_cause.ts";

/** Returns a cause that several services share only once. It names only the given services. */
export function viewServiceCauses(
  services: readonly ServiceWithStatus[],
  hosts: readonly OverviewHost[],
): CauseView[] {
  const all = services.flatMap(({ status, view }) =>
    status.causes.filter((each) => !isTraced(each))
      .map((cause) => ({ cause, name: formatServiceRef(view.ref) }))
  );
  return [...Map.groupBy(all, ({ cause }) => cause.id).values()].map((group) => {
    const { why, host: hostId, ...cause } = group[0].cause;
    const names = [...new Set(group.map(({ name }) => name))];
    const host = hosts.find(({ name, id = name }) => id === hostId)?.name;
    return withParts({
      ...cause,
      reason: [...why ? [why] : [], `This affects ${listOf(names)}`].join(". "),
      ...{ log: [], failed: [], count: 0, waiting: [] },
      ...(host && { host }),
      command: suggest(`why ${names[0]}`),
    });
  });
}
