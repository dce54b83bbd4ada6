/** The causes for relationship scripts that have failed. No instance has such a failure, because the script may run on another host. */
import { formatServiceRef, messageOf } from "../../../base/mod.ts";
import { failedScripts, type ServiceState } from "../state/service_state.ts";
import { causeOf, type ServiceCause } from "./service_cause.ts";

/** Returns at most one cause for each host. `source` selects the relationships of one instance. */
export function scriptCauses(state: ServiceState, source?: string): ServiceCause[] {
  const failed = failedScripts(state).filter(({ id }) => !source || id.startsWith(`${source}.`));
  return [...Map.groupBy(failed, ({ host }) => host)].map(([host, [first]]) => ({
    ...causeOf("script", `${formatServiceRef(state.ref)} ${host}`, {
      what: `A relationship script has failed on host "${host}"`,
      why: messageOf(first, "why"),
      fix: messageOf(first, "fix"),
    }),
    host,
    since: first.failedSince ?? first.since,
  }));
}
