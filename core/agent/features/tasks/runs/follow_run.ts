import { sameJson, type ServiceRef } from "../../../../base/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { timeText } from "../../../runtime/context/agent_context.ts";
import { endText } from "../../../runtime/context/event_text.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import type { RunTaskView, RunView } from "./requests.ts";

/** The poll interval for a run's progress, because the gossip notification can be lost. */
const readEveryMs = 2_000;

/** Streams each change of a run's tasks, and then the run's result. */
export async function* followRun(
  { bus, clock }: Pick<EngineContext, "bus" | "clock">,
  ref: ServiceRef,
  read: () => Promise<RunView>,
  signal: AbortSignal,
): AsyncIterable<Progress> {
  const seen = new Map<string, string>();
  while (!signal.aborted) {
    const news = Promise.withResolvers<void>();
    const stop = bus.listen((each) => {
      if ((each.kind === "run" || each.kind === "observed") && sameJson(each.ref, ref)) {
        news.resolve();
      }
    });
    const waiting = new AbortController();
    try {
      const run = await read();
      const total = run.tasks.length;
      const done = run.tasks.filter(({ state }) =>
        state !== "running" && state !== "waiting"
      ).length;
      const at = timeText(clock.nowMs());
      for (const task of run.tasks) {
        const text = textOf(task);
        if (text === undefined || seen.get(task.id) === text) continue;
        seen.set(task.id, text);
        yield { at, kind: "step", item: task.instance, message: text, done, total };
      }
      if (run.state !== "running") {
        const isDone = run.state === "done";
        const { problem } = run;
        const message = `"${run.name}" ${endText(run.state)}`;
        const kind = isDone ? "settled" : "failed";
        return yield { at, kind, message, done, total, ...(problem && { problem }) };
      }
      const both = AbortSignal.any([signal, waiting.signal]);
      await Promise.race([news.promise, clock.sleep(readEveryMs, both).catch(() => {})]);
    } finally {
      waiting.abort();
      stop();
    }
  }
}

/** Returns a task's progress line, or `undefined` if the task has not started. */
function textOf({ instance, host, what, state, why }: RunTaskView): string | undefined {
  if (state === "waiting" && why === undefined) return undefined;
  const reason = why === undefined ? "" : `: ${why.split("\n")[0]}`;
  return `${instance} on host "${host}": ${what} ${
    state === "running" ? "runs" : endText(state)
  }${reason}`;
}
