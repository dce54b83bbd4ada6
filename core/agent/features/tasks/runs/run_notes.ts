import { formatServiceRef } from "../../../../base/mod.ts";
import { because } from "../../../runtime/context/event_text.ts";
import type { RunState } from "./run_state.ts";

/** What is to be said of runs for whoever asks how a service is. */
export interface RunNotes {
  readonly lines: readonly string[];
  readonly fix?: string;
}

/** Of how many runs that are under way it is told; the oldest have waited longest. */
const openMax = 20;

/** Tells of the runs that are under way, and of the newest of each name if that has failed: who asked for it, and what it waits for. */
export function runNotes(
  runs: readonly RunState[],
  { nameOf, isAway }: {
    readonly nameOf: (host: string) => string;
    readonly isAway: (host: string) => boolean;
  },
): RunNotes {
  const byAge = [...runs].sort((a, b) => a.spec.asked.at < b.spec.asked.at ? -1 : 1);
  const newest = new Map(byAge.map((run) => [run.spec.name, run]));
  const open = byAge.filter((run) => !run.isOver);
  const over = [...newest.values()].filter((run) => run.isOver);
  const notes = [...over, ...open.slice(0, openMax)].flatMap((run): RunNotes[] => {
    const { id, name, by, state, problem, tasks } = run.view(nameOf);
    const subject = `"${name}", which ${by} asked for (run ${id}),`;
    if (state === "failed") {
      const why = because(problem?.why ?? problem?.what);
      return [{ lines: [`${subject} failed${why}`], fix: problem?.fix }];
    }
    if (state !== "running") return [];
    const lost = run.progress.due.map((task) => run.hostOf(task)).find(isAway);
    if (lost !== undefined) {
      const command = `khutulun service runs ${formatServiceRef(run.ref)} ${id}`;
      return [{
        lines: [`${subject} waits for host "${nameOf(lost)}", which is down`],
        fix: `Start the host, or skip what it was to do: ${command} --forget ${nameOf(lost)}`,
      }];
    }
    const waiting = tasks.find((each) => each.state === "waiting" && each.why !== undefined);
    return [{ lines: [`${subject} is running${because(waiting?.why)}`] }];
  });
  if (open.length > openMax) {
    const command = `khutulun service runs ${formatServiceRef(open[0].ref)}`;
    notes.push({ lines: [`… and ${open.length - openMax} more runs: ${command}`] });
  }
  const fix = notes.find((each) => each.fix !== undefined)?.fix;
  return { lines: notes.flatMap(({ lines }) => lines), ...(fix !== undefined && { fix }) };
}
