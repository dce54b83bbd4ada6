/** Records failed backups and repository warnings, both in the series' record and as causes of alerts. */
import { withoutLogin } from "../../../../backup/mod.ts";
import {
  formatServiceRef,
  message,
  messageOf,
  type ProblemParts,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { recordMaintenanceFailure } from "../../../services/overview/failures.ts";
import { changeSeries, clusterKeyOf, readRecord, type Series } from "./series.ts";

type Fault = Pick<ProblemParts, "what" | "why" | "fix" | "parts">;

export async function recordFailure(
  context: AgentContext,
  group: readonly Series[],
  error: unknown,
): Promise<void> {
  const { host, recorder } = context;
  const fault = toProblem(error, "make a backup");
  const why = reasonOf(fault);
  await changeSeries(context, group, (before) => ({ ...before, why }));
  for (const series of group) {
    const { ref, rule: { policy }, directory: { id } } = series;
    await recorder.record({ ref, item: id, type: "backup-failed", data: { policy, why } });
    const title = `The backup of ${id} of ${formatServiceRef(ref)} has failed on ${host}`;
    await recordMaintenanceFailure(context, clusterKeyOf(series), causeOf(series, title, fault));
  }
}

/**
 * Records the warning of a successful backup, or clears the previous warning. Returns the warning's text. Damage raises
 * an alert at once. Another warning raises an alert only if it repeats, because the next backup retries it.
 * A directory without files raises no alert, because a program may not have written any yet.
 */
export async function recordWarning(
  context: AgentContext,
  group: readonly Series[],
  { damage, unmoved, failedDeletion, missedPause, noFiles }: Partial<
    Record<"damage" | "unmoved" | "failedDeletion" | "missedPause" | "noFiles", Fault>
  >,
): Promise<string | undefined> {
  const [first] = group;
  const fault = damage ?? unmoved ?? failedDeletion ?? missedPause;
  const isRepeated = (await readRecord(context.store, first))?.warning !== undefined;
  const warning = [fault, noFiles].flatMap((each) => each ? [reasonOf(each), each.fix ?? []] : [])
    .flat().join(". ") || undefined;
  if (warning || isRepeated) {
    await changeSeries(context, group, (before) => ({ ...before, warning }));
  }
  const title = fault && fault === missedPause
    ? `The backup of ${formatServiceRef(first.ref)} cannot pause its programs`
    : fault && fault === unmoved
    ? `The backup of ${formatServiceRef(first.ref)} is incomplete`
    : `The backup repository "${withoutLogin(first.rule.to)}" needs attention`;
  const cause = fault && (damage || isRepeated) ? causeOf(first, title, fault) : undefined;
  for (const series of group) {
    await recordMaintenanceFailure(
      context,
      warningKeyOf(series),
      series === first ? cause : undefined,
    );
  }
  return warning;
}

/** Clears the alert causes that a deleted service with the same name has left. */
export async function clearCauses(context: AgentContext, series: Series): Promise<void> {
  await recordMaintenanceFailure(context, clusterKeyOf(series), undefined);
  await recordMaintenanceFailure(context, warningKeyOf(series), undefined);
}

function warningKeyOf(series: Series): string {
  return `${clusterKeyOf(series)} repository`;
}

function reasonOf({ what, why }: Fault): string {
  return why ? `${what}: ${why}` : String(what);
}

function causeOf(
  { ref, rule, directory, isShared }: Series,
  title: string,
  fault: Fault,
): Parameters<typeof recordMaintenanceFailure>[2] {
  const retry = suggest(`data backup ${formatServiceRef(ref)}`);
  const fix = messageOf(fault, "fix");
  return {
    kind: "backup",
    of: { ref, name: rule.policy, ...(!isShared && { instance: directory.id }) },
    title,
    why: reasonOf(fault),
    fix: message(fix ? message(fix, ". To try again") : "Try again", ": ", retry),
  };
}
