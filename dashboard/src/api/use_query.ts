import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { AppContext } from "../app_context.ts";
import { ApiError, request } from "./request.ts";
import type { ClusterEvent } from "./cluster_events.ts";
import { Refetcher } from "./refetcher.ts";
import { whileVisible } from "./while_visible.ts";

/** Polling interval for statuses. Host load and the faults of sites and of the packet path change without an event. */
export const statusPollMs = 30_000;

export interface Query<T> {
  /** The last successful response. It is kept if a later request fails. */
  readonly value?: T;
  /** The error of the last request, if that request failed. */
  readonly error?: ApiError;
  /** Refetches immediately. */
  refetch(): void;
}

export interface QueryOptions {
  /** Whether an event should trigger a refetch. By default, every event does. */
  refetchOn?(event: ClusterEvent): boolean;
  /** The polling interval while the tab is visible, for data that changes without an event. */
  readonly pollMs?: number;
}

/**
 * Fetches `address` from the agent, and refetches after relevant cluster events. Sends no request if `address` is
 * `undefined`.
 */
export function useQuery<T>(address: string | undefined, options: QueryOptions = {}): Query<T> {
  const { events } = useContext(AppContext);
  const [state, setState] = useState<{ address?: string; value?: T; error?: ApiError }>({});
  const refetcher = useRef<Refetcher>(undefined);
  const latest = useRef(options);
  latest.current = options;
  useEffect(() => {
    if (address === undefined) return;
    const unmounted = new AbortController();
    const current = refetcher.current = new Refetcher(async () => {
      try {
        const value = await request<T>(address, { signal: unmounted.signal });
        if (!unmounted.signal.aborted) setState({ address, value });
      } catch (error) {
        if (unmounted.signal.aborted) return;
        if (!(error instanceof ApiError)) throw error;
        setState((previous) => ({ ...previous.address === address && previous, address, error }));
      }
    });
    current.run();
    const unsubscribe = events.listen((message) => {
      if (message === "lost") return;
      if (message === "live" || (latest.current.refetchOn?.(message) ?? true)) current.schedule();
    });
    const stopPolling = whileVisible(() => {
      current.setVisible(true);
      const { pollMs } = latest.current;
      const timer = pollMs === undefined
        ? undefined
        : setInterval(() => current.schedule(), pollMs);
      return () => {
        current.setVisible(false);
        clearInterval(timer);
      };
    });
    return () => {
      unmounted.abort();
      unsubscribe();
      stopPolling();
    };
  }, [address, events]);
  const current = state.address === address ? state : {};
  return {
    ...(current.value !== undefined && { value: current.value }),
    ...(current.error && { error: current.error }),
    refetch: () => refetcher.current?.run(),
  };
}
