import { compareStrings } from "../../core/base/mod.ts";
import { failureAgain } from "../../scripts/test_run/format_failure.ts";
import { formatTable } from "../../scripts/lib/table.ts";
import { idOf, type Result } from "./scenarios.ts";

/**
 * Returns the final report of a lab run: a result table, the failure details and the totals. Leftover resources count
 * as one failure.
 */
export function formatReport(
  results: readonly Result[],
  left: readonly string[],
): { readonly text: string; readonly isFailed: boolean } {
  const byName = results.toSorted((a, b) => compareStrings(idOf(a.scenario), idOf(b.scenario)));
  const rows = byName.map((
    { scenario: { name, mode, debian, release, transcript }, outcome, seconds },
  ) => [
    release ? `${name} from ${release}` : name,
    mode,
    debian,
    outcome,
    seconds.toFixed(1),
    transcript.title,
  ]);
  const count = (outcome: Result["outcome"]) =>
    results.filter((each) => each.outcome === outcome).length;
  const failed = count("failed") + (left.length > 0 ? 1 : 0);
  const text = [
    "",
    formatTable(["scenario", "mode", "debian", "result", "seconds", "title"], rows),
    ...left.map((line) => `left behind: ${line}`),
    ...byName.flatMap(formatFailure),
    "",
    `${count("passed")} passed, ${failed} failed, 0 skipped`,
  ].join("\n");
  return { text, isFailed: failed > 0 };
}

/** Repeats a scenario's failure for the final report, without the journals of its hosts. */
function formatFailure({ scenario, outcome, detail }: Result): string[] {
  if (outcome !== "failed" || detail === undefined) return [];
  const [typed] = detail.split(/^--- /m);
  return ["", failureAgain(`${idOf(scenario)}\n${typed}`)];
}

/** Prints the outcome of a scenario. For a failure, also prints the transcript and the journals of the hosts. */
export function printResult({ scenario, outcome, seconds, detail }: Result): void {
  console.log(`${idOf(scenario)}: ${outcome} in ${seconds.toFixed(1)} s`);
  if (detail) printIndented(detail);
}

export function printIndented(text: string): void {
  console.log(text.replace(/^/gm, "    "));
}
