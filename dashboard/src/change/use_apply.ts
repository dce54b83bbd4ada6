import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError, type ProblemText } from "../api/request.ts";
import type { PlanView } from "../api/types.ts";
import { displayIdentically } from "./plan_summary.ts";
import type { Operation } from "./operations.ts";
import { followRollouts, initialProgress, type RolloutProgress } from "./progress.ts";

export interface ApplyState {
  /** Absent until the agent has accepted the operation. */
  readonly progress?: RolloutProgress;
  readonly isSending: boolean;
  /** The reasons why the agent rejected the operation. */
  readonly problems?: readonly ProblemText[];
  /** Whether the agent rejected the plan because the service changed after planning. */
  readonly isStale: boolean;
  apply(operation: Operation, plans: readonly PlanView[]): void;
}

/** Applies an operation and tracks the progress of its rollout. */
export function useApply(): ApplyState {
  const [state, setState] = useState<Omit<ApplyState, "apply">>({
    isSending: false,
    isStale: false,
  });
  const close = useRef(() => {});
  useEffect(() => () => close.current(), []);
  const apply = async (operation: Operation, shown: readonly PlanView[]) => {
    setState({ isSending: true, isStale: false });
    try {
      const { plans, rollouts } = await applyAsShown(operation, shown);
      const report = (progress: RolloutProgress) =>
        setState({ progress, isSending: false, isStale: false });
      report(initialProgress);
      close.current = followRollouts(plans, rollouts, report);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const isStale = isStalePlanError(error);
      setState({ isSending: false, isStale, ...!isStale && { problems: error.problems } });
    }
  };
  return { ...state, apply };
}

/**
 * Retry limit for stale plans. A crash-looping process makes a plan stale every few seconds, usually without changing
 * its steps.
 */
const attemptsMax = 4;

/**
 * Applies the displayed plan. If the plan is stale, replans and retries as long as the new plan displays identically.
 */
async function applyAsShown(operation: Operation, shown: readonly PlanView[]) {
  let plans = shown;
  for (let attempt = 1;; attempt++) {
    try {
      return { plans, rollouts: await operation.apply(plans) };
    } catch (error) {
      if (!(error instanceof ApiError) || !isStalePlanError(error) || attempt === attemptsMax) {
        throw error;
      }
      plans = await operation.plan(new AbortController().signal);
      if (!displayIdentically(shown, plans)) throw error;
    }
  }
}

function isStalePlanError({ problems }: ApiError): boolean {
  return problems.some((each) => "code" in each && each.code === "AGENT_STALE_PLAN");
}
