import { formatServiceRef } from "../../../core/base/mod.ts";
import type { PlanView, ServiceRef } from "../api/types.ts";
import { capitalize } from "../format/text.ts";
import { ChangePanel } from "./change_panel.tsx";
import { Panel } from "./panel.tsx";
import { RollbackPanel } from "./rollback_panel.tsx";
import { deleteOperation, lifecycleOperation } from "./operations.ts";

const verbs = ["restart", "stop", "start"] as const;

/** The values of the `do` query parameter that open a panel on the service page. */
export const serviceActions: readonly string[] = ["change", "back", "delete", ...verbs];

export function ServicePanel({ action, serviceRef, one, onPlans }: {
  action: string;
  serviceRef: ServiceRef;
  /** Restricts the action to this instance. */
  one: string | undefined;
  onPlans(plans: readonly PlanView[]): void;
}) {
  const name = formatServiceRef(serviceRef);
  if (action === "back") return <RollbackPanel serviceRef={serviceRef} onPlans={onPlans} />;
  if (action === "delete") {
    return (
      <Panel
        title={`Delete ${name}`}
        operation={deleteOperation(serviceRef)}
        confirmName={name}
        onPlans={onPlans}
      />
    );
  }
  const verb = verbs.find((each) => each === action);
  if (verb === undefined) return <ChangePanel serviceRef={serviceRef} onPlans={onPlans} />;
  const operation = lifecycleOperation(verb, serviceRef, one === undefined ? undefined : [one]);
  return (
    <Panel title={capitalize(`${verb} ${one ?? name}`)} operation={operation} onPlans={onPlans} />
  );
}
