import {
  formatServiceRef,
  message,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { StatusNotes } from "../../../engine/feature.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { because, endText } from "../../../runtime/context/event_text.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import type { RunTaskView, RunView } from "./requests.ts";
import type { RunState } from "./run_state.ts";

/** The maximum number of unfinished runs that `why` lists, oldest first. */
const openMax = 20;

/** Describes the unfinished runs for `why`, and the newest run of each name if that run has failed. */
export function runNotes(
  runs: readonly RunState[],
  { nameOf, isAway }: {
    readonly nameOf: (host: string) => string;
    readonly isAway: (host: string) => boolean;
  },
): StatusNotes {
  const byAge = [...runs].sort((a, b) => a.spec.asked.at < b.spec.asked.at ? -1 : 1);
  const newest = new Map(byAge.map((run) => [run.spec.name, run]));
  const open = byAge.filter((run) => !run.hasEnded);
  const ended = [...newest.values()].filter((run) => run.hasEnded);
  const notes = [...ended, ...open.slice(0, openMax)].flatMap((run): StatusNotes[] => {
    const { id, name, by, state, problem, tasks } = run.view(nameOf);
    const subject = `"${name}", which ${by} asked for (run ${id}),`;
    if (state === "failed") {
      const why = because(problem?.why ?? problem?.what);
      return [{ lines: [`${subject} failed${why}`], fix: problem?.fix }];
    }
    if (state !== "running") return [];
    const lost = run.progress.due.map((task) => run.hostOf(task)).find(isAway);
    if (lost !== undefined) {
      const command = `service runs ${formatServiceRef(run.ref)} ${id}`;
      return [{
        lines: [`${subject} waits for host "${nameOf(lost)}", which is down`],
        fix: message(
          "Start the host, or skip its tasks: ",
          suggest(`${command} --forget ${nameOf(lost)}`),
        ),
      }];
    }
    const waiting = tasks.find((each) => each.state === "waiting" && each.why !== undefined);
    return [{ lines: [`${subject} is running${because(waiting?.why)}`] }];
  });
  if (open.length > openMax) {
    const command = suggest(`service runs ${formatServiceRef(open[0].ref)}`);
    notes.push({ lines: [message(`… and ${open.length - openMax} more runs: `, command)] });
  }
  const fix = notes.find((each) => each.fix !== undefined)?.fix;
  return { lines: notes.flatMap(({ lines }) => lines), ...(fix !== undefined && { fix }) };
}

/** The poll interval for a run's progress, because the gossip notification can be lost. */
const pollIntervalMs = 2_000;

/** Streams each change of a run's tasks, and then the run's result. */
export async function* followRun(
  { bus, clock }: Pick<EngineContext, "bus" | "clock">,
  ref: ServiceRef,
  read: () => Promise<RunView>,
  signal: AbortSignal,
): AsyncIterable<Progress> {
  const seen = new Map<string, string>();
  while (!signal.aborted) {
    const changed = Promise.withResolvers<void>();
    const stop = bus.listen((each) => {
      if ((each.kind === "run" || each.kind === "observed") && sameJson(each.ref, ref)) {
        changed.resolve();
      }
    });
    const waiting = new AbortController();
    try {
      const run = await read();
      const total = run.tasks.length;
      const done = run.tasks.filter(({ state }) =>
        state !== "running" && state !== "waiting"
      ).length;
      const at = formatRfc3339(clock.nowMs());
      for (const task of run.tasks) {
        const text = formatTask(task);
        if (text === undefined || seen.get(task.id) === text) continue;
        seen.set(task.id, text);
        yield { at, kind: "step", item: task.instance, message: text, done, total };
      }
      if (run.state !== "running") {
        const isDone = run.state === "done";
        const { problem } = run;
        const message = `"${run.name}" ${endText(isDone && problem ? "incomplete" : run.state)}`;
        const kind = isDone ? "settled" : "failed";
        return yield { at, kind, message, done, total, ...(problem && { problem }) };
      }
      const sleepSignal = AbortSignal.any([signal, waiting.signal]);
      await Promise.race([
        changed.promise,
        clock.sleep(pollIntervalMs, sleepSignal).catch(() => {}),
      ]);
    } finally {
      waiting.abort();
      stop();
    }
  }
}

/** Returns a task's progress line, or `undefined` if the task has not started. */
function formatTask({ instance, host, what, state, why }: RunTaskView): string | undefined {
  if (state === "waiting" && why === undefined) return undefined;
  const reason = why === undefined ? "" : `: ${why.split("\n")[0]}`;
  return `${instance} on host "${host}": ${what} ${
    state === "running" ? "runs" : endText(state)
  }${reason}`;
}
