import { message, suggest } from "../../../base/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import type { ServicesContext } from "../../services/services_context.ts";
import type { ServiceSummary } from "../../services/state/summary_cache.ts";
import { causeOf, type FoundCause } from "../../services/status/service_cause.ts";
import { noFrontProblem } from "./fronts.ts";
import { readFrontServices } from "./site_claims.ts";

/** Reports the services with sites if no front is ready. A damaged document may hide a front, so it causes no report. */
export async function frontCauses(
  { store, summaries }: Pick<ServicesContext, "store" | "summaries">,
  services: readonly ServiceSummary[],
): Promise<FoundCause[]> {
  const clients = services.filter(({ front, needsFront }) => needsFront && front !== "ready");
  if (clients.length === 0) return [];
  const fronts = await readFrontServices(store).then((refs) => summaries.of(refs)).catch(
    skipDamaged,
  );
  if (fronts === undefined || fronts.some(({ front }) => front === "ready")) return [];
  const isUnready = fronts.some(({ front }) => front === "unready");
  const stopped = fronts.filter(({ front }) => front === "stopped").map(({ view }) => view.ref);
  return clients.map(({ view: { ref } }) => {
    const reason = isUnready ? unreadyFront : noFrontProblem(ref, stopped);
    const cause = causeOf("front", String(reason.fix), { ...reason, what: "Sites are not served" });
    return { ref, cause };
  });
}

const unreadyFront = {
  why: "No instance of the front is ready",
  fix: message("Repair the front. For the cause: ", suggest("cluster status")),
};
