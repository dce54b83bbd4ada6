import type { ComponentChildren } from "preact";
import { useContext, useEffect, useRef } from "preact/hooks";
import { hasErrors } from "../../../core/base/mod.ts";
import type { PlanView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { CloseIcon } from "../components/icons.tsx";
import { Problems } from "../components/problems.tsx";
import { ApplyButtons, RolloutStatus } from "./panel_footer.tsx";
import { PlanSummaryText } from "./plan_text.tsx";
import { Steps } from "./steps.tsx";
import { usePlan } from "./use_plan.ts";
import { useApply } from "./use_apply.ts";
import type { Operation } from "./operations.ts";

interface PanelProps {
  readonly title: string;
  /** The operation to plan, or `undefined` while the form is incomplete. */
  readonly operation: Operation | undefined;
  /** The button's label while there is no operation. */
  readonly idleLabel?: string;
  /** The name that the user must type to confirm an irreversible operation. */
  readonly confirmName?: string;
  /** The form fields. */
  readonly children?: ComponentChildren;
  /** Called with each new plan, so that the page can highlight the affected instances. */
  onPlans?(plans: readonly PlanView[]): void;
}

/** The panel that every change uses: shows the form and the plan, applies the plan, and then shows progress. */
export function Panel(
  { title, operation: requested, idleLabel = "No changes", confirmName, children, onPlans }:
    PanelProps,
) {
  const { canAct, setParams } = useContext(AppContext);
  const { progress, isSending, problems, isStale, apply } = useApply();
  // Freeze the operation once it is submitted, because applying the operation changes the page data that it was built
  // from.
  const latest = useRef(requested);
  if (!progress && !isSending) latest.current = requested;
  const operation = latest.current;
  const { state, refetch } = usePlan(operation);
  const heading = useRef<HTMLHeadingElement>(null);
  const plans = state.plans;
  useEffect(() => heading.current?.focus(), []);
  const isDone = progress?.isFinished ?? false;
  useEffect(() => onPlans?.(isDone ? [] : plans ?? []), [plans, isDone]);
  useEffect(() => isStale ? refetch() : undefined, [isStale]);
  const close = () => setParams({ do: undefined, cause: undefined, one: undefined });
  const isOutdated = operation !== undefined && state.key !== operation.key;
  const isReady = canAct && !isOutdated && !isSending && plans !== undefined &&
    !plans.some(isRefused);
  return (
    <aside class="panel" aria-label={title} aria-busy={isOutdated}>
      <h2 ref={heading} tabIndex={-1}>
        {title}
        <button type="button" class="close" aria-label="Close" data-hotkey="Escape" onClick={close}>
          <CloseIcon />
        </button>
      </h2>
      {!progress && children}
      {isStale && !isOutdated && (
        <p class="replanned" role="status">
          The cluster changed after planning. Review the updated plan.
        </p>
      )}
      {operation && state.error && !isOutdated && <Problems problems={state.error.problems} />}
      {operation && plans && !state.error && !operation.isUnplanned && (
        <div class={isOutdated ? "old" : ""}>
          {!progress && <PlanSummaryText plans={plans} />}
          <Steps plans={plans} done={progress?.done ?? new Set()} />
        </div>
      )}
      <footer>
        {progress ? <RolloutStatus progress={progress} close={close} /> : (
          <ApplyButtons
            {...{ operation, plans, problems, idleLabel, confirmName, isSending, close }}
            isReady={isReady}
            apply={apply}
          />
        )}
      </footer>
    </aside>
  );
}

/** The dashboard confirms no harm, so the agent would refuse a plan that has one. */
function isRefused({ problems, impact = [] }: PlanView): boolean {
  return hasErrors(problems) || impact.some(({ level }) => level === "harm");
}
