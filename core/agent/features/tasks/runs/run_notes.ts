import { formatServiceRef } from "../../../../base/mod.ts";
import { because } from "../../../runtime/context/event_text.ts";
import type { RunState } from "./run_state.ts";

export interface RunNotes {
  readonly lines: readonly string[];
  readonly fix?: string;
}

/** The maximum number of unfinished runs that `why` lists, oldest first. */
const openMax = 20;

/** Describes the unfinished runs for `why`, and the newest run of each name if that run has failed. */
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
