import { hasErrors } from "../../../core/base/mod.ts";
import type { PlanView } from "../api/types.ts";
import { Problems } from "../components/problems.tsx";
import { capitalize, formatList, sentence } from "../format/text.ts";
import { formatCount, formatNumber } from "../format/numbers.ts";
import { summarizePlans } from "./plan_summary.ts";

const reasonsMax = 4;

/** Shows a plan's impact, and summarises the plan in one or two sentences. */
export function PlanSummaryText({ plans }: { plans: readonly PlanView[] }) {
  const { changed, instances, retried, reasons, steps } = summarizePlans(plans);
  const problems = plans.flatMap((plan) => plan.problems);
  const impact = plans.flatMap((plan) => plan.impact ?? []);
  // An entry with a code is shown as its problem, which also has the fix.
  const codes = new Set(impact.map(({ code }) => code));
  const { harms = [], others = [] } = Object.groupBy(
    problems,
    ({ code }) => codes.has(code) ? "harms" : "others",
  );
  const stays = plans.flatMap(({ hosts }) => hosts.flatMap((host) => host.stays ?? []));
  const isEmpty = changed.length === 0 && retried.length === 0;
  return (
    <>
      {harms.length > 0 && <Problems problems={harms} />}
      {impact.filter(({ code }) => !code).map(({ message }) => (
        <p key={message} class="sum" dir="auto">
          <b>{sentence(message)}</b>
        </p>
      ))}
      {!(isEmpty && hasErrors(problems)) && (
        <p class="sum">
          {isEmpty
            ? plans.length === 0 ? "No services will change." : "No instances will change."
            : (
              <>
                <b>{formatNumber(changed.length)} of {formatCount(instances, "instance")}</b>{" "}
                will change
                {retried.length > 0 &&
                  `, and ${formatList(retried)} will be retried`}.
                {changed.length < instances && steps > 0 && " The other instances keep running."}
              </>
            )}
        </p>
      )}
      {reasons.slice(0, reasonsMax).map(({ why, ids }) => (
        <p key={why} class="reason" dir="auto">
          {reasons.length > 1
            ? `${formatList(ids, 2)}: ${sentence(why)}`
            : sentence(capitalize(why))}
        </p>
      ))}
      {reasons.length > reasonsMax && (
        <p class="reason">And {formatCount(reasons.length - reasonsMax, "more reason")}.</p>
      )}
      {stays.map(({ path, why }) => (
        <p key={path} class="reason">
          <code>{path}</code> is kept: {sentence(why)}
        </p>
      ))}
      {others.length > 0 && <Problems problems={others} />}
    </>
  );
}
