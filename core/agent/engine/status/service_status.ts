/**
 * The status of services: a phase and its causes. Every view formats the result of `readServiceStatuses`. The result is never stored,
 * so it causes no restart, rollback or failover.
 */
import { formatServiceRef } from "../../../base/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { summaryOf } from "../../services/state/summaries.ts";
import type { ServiceSummary } from "../../services/state/summary_cache.ts";
import type { ServiceView } from "../../services/state/views.ts";
import {
  describeCause,
  mainCause,
  type ServiceCause,
  type ServiceStatus,
} from "../../services/status/service_cause.ts";
import type { InventoryContext } from "../deploy/inventory.ts";
import type { EngineContext } from "../engine_context.ts";
import { connectionCauses } from "./connection_causes.ts";
import { recordedCauses } from "./path_causes.ts";
import { spreadingCauses } from "./spreading_causes.ts";

export type StatusContext = InventoryContext & Pick<EngineContext, "hooks">;

export interface ServiceWithStatus extends ServiceSummary {
  readonly status: ServiceStatus;
}

/**
 * Returns the services in the same order, each with its status.
 *
 * @param checkedSites The result of a current check of the sites, which replaces their recorded failures.
 */
export async function readServiceStatuses(
  context: StatusContext,
  services: readonly ServiceSummary[],
  checkedSites?: readonly ServiceCause[],
): Promise<ServiceWithStatus[]> {
  const active = services.filter(({ own }) => own.phase !== "stopped" && own.phase !== "deleting");
  const found = await Promise.all([
    recordedCauses(context, active, checkedSites),
    context.hooks.run("serviceCauses", active).then((causes) => causes.flat()),
    connectionCauses(context, active),
    spreadingCauses(context, active),
  ]);
  const byService = Map.groupBy(found.flat(), ({ ref }) => formatServiceRef(ref));
  return services.map((service) => {
    const { own, view } = service;
    const others = byService.get(formatServiceRef(view.ref))?.map(({ cause }) => cause) ?? [];
    const causes = [...own.causes, ...others];
    const isDegraded = (own.phase === "ready" || own.phase === "held") && mainCause({ causes });
    return { ...service, status: { phase: isDegraded ? "degraded" : own.phase, causes } };
  });
}

/** Like `readServiceStatuses`, for a service whose state the caller has read. */
export async function readServiceStatus(
  context: StatusContext,
  state: ServiceState,
  checkedSites?: readonly ServiceCause[],
): Promise<ServiceWithStatus> {
  return (await readServiceStatuses(context, [summaryOf(state)], checkedSites))[0];
}

export function viewService({ status, view }: ServiceWithStatus): ServiceView {
  const { phase, causes } = status;
  const cause = mainCause(status);
  const { ref, template, generation, ...rest } = view;
  return {
    ...{ ref, template, generation, phase, ...rest },
    ...(cause && { why: String(describeCause(cause)) }),
    ...(causes.length > 0 && { causes }),
  };
}

export async function viewServices(
  context: StatusContext,
  services: readonly ServiceSummary[],
): Promise<ServiceView[]> {
  return (await readServiceStatuses(context, services)).map(viewService);
}
