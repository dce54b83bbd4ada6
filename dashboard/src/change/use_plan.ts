import { useEffect, useState } from "preact/hooks";
import { ApiError } from "../api/request.ts";
import type { PlanView } from "../api/types.ts";
import type { Operation } from "./operations.ts";

/** Debounce delay, so that a plan is not requested for every keystroke. */
const debounceMs = 300;

export interface PlanState {
  /** The key of the operation that was planned. If it differs from the current key, the displayed plan is outdated. */
  readonly key?: string;
  readonly plans?: readonly PlanView[];
  readonly error?: ApiError;
}

/** Fetches the plan of an operation, and refetches when the operation changes or `refetch` is called. */
export function usePlan(
  operation: Operation | undefined,
): { readonly state: PlanState; refetch(): void } {
  const [state, setState] = useState<PlanState>({});
  const [round, setRound] = useState(0);
  useEffect(() => {
    if (!operation) return setState({});
    const superseded = new AbortController();
    const timer = setTimeout(async () => {
      try {
        const plans = await operation.plan(superseded.signal);
        if (!superseded.signal.aborted) setState({ key: operation.key, plans });
      } catch (error) {
        if (superseded.signal.aborted) return;
        if (!(error instanceof ApiError)) throw error;
        setState({ key: operation.key, error });
      }
    }, state.plans || state.error ? debounceMs : 0);
    return () => {
      clearTimeout(timer);
      superseded.abort();
    };
  }, [operation?.key, round]);
  const refetch = () => {
    setState(({ plans }) => plans ? { plans } : {});
    setRound((before) => before + 1);
  };
  return { state, refetch };
}
