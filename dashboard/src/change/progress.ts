import type { ProblemText } from "../api/request.ts";
import { subscribe } from "../api/event_stream.ts";
import type { PlanView, Progress } from "../api/types.ts";
import { type Rollout, serviceApiUrl } from "./operations.ts";

/** The progress of an operation across all hosts. */
export interface RolloutProgress {
  /** The completed steps, identified by `stepId()`. */
  readonly done: ReadonlySet<string>;
  /** The latest progress message. */
  readonly message?: string;
  readonly problems: readonly ProblemText[];
  readonly isFinished: boolean;
}

export type Step = PlanView["hosts"][number]["steps"][number];

/** Returns a unique id for a step. A step's key alone can repeat across services and hosts. */
export function stepId(host: PlanView["hosts"][number], step: Step): string {
  return JSON.stringify([host.ref.namespace, host.ref.service, host.host, step.key]);
}

export const initialProgress: RolloutProgress = {
  done: new Set(),
  problems: [],
  isFinished: false,
};

/** Returns the progress after applying one progress event of the service `ref`. */
export function advance(
  progress: RolloutProgress,
  plans: readonly PlanView[],
  ref: Rollout["ref"],
  event: Progress,
) {
  const { kind, item, message, problem, phase } = event;
  const hosts = plans.flatMap((plan) => plan.hosts).filter((each) =>
    each.ref.namespace === ref.namespace && each.ref.service === ref.service
  );
  // Only the connected agent reports individual steps. Steps on other hosts count as done when their instance is ready.
  const isDone = (step: Step) =>
    kind === "settled" || step.item === item && !problem &&
      (kind === "step" ? step.key === event.step : phase === "ready");
  const done = hosts.flatMap((host) => host.steps.filter(isDone).map((step) => stepId(host, step)));
  return {
    done: new Set([...progress.done, ...done]),
    message,
    problems: problem && kind !== "step" ? [...progress.problems, problem] : progress.problems,
    isFinished: false,
  };
}

/**
 * Follows the rollouts one service at a time, because a browser has few connections. A rollout that has already
 * finished reports so immediately. Returns a function that stops following.
 */
export function followRollouts(
  plans: readonly PlanView[],
  rollouts: readonly Rollout[],
  onProgress: (progress: RolloutProgress) => void,
): () => void {
  let progress = initialProgress;
  let close = () => {};
  const next = ([first, ...rest]: readonly Rollout[]) => {
    if (!first) return onProgress(progress = { ...progress, isFinished: true });
    const end = () => {
      close();
      next(rest);
    };
    close = subscribe<Progress>(
      () => `${serviceApiUrl(first.ref, "/progress")}?generation=${first.generation}`,
      {
        onMessage(event) {
          onProgress(progress = advance(progress, plans, first.ref, event));
          if (event.kind === "settled" || event.kind === "failed") end();
        },
        onEnd(problems) {
          progress = { ...progress, problems: [...progress.problems, ...problems] };
          end();
        },
      },
    );
  };
  next(rollouts);
  return () => close();
}
