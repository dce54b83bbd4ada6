import { useState } from "preact/hooks";
import { useQuery } from "../api/use_query.ts";
import type { GenerationView, PlanView, ServiceRef } from "../api/types.ts";
import { agentNowMs } from "../api/agent_clock.ts";
import { formatAuthor, formatList } from "../format/text.ts";
import { formatDateTime, formatDay, formatTime } from "../format/times.ts";
import { Panel } from "./panel.tsx";
import { rollbackOperation, serviceApiUrl } from "./operations.ts";

const shownMax = 20;

/** The panel that rolls a service back to an earlier generation. Each generation is labelled with its changes. */
export function RollbackPanel({ serviceRef, onPlans }: {
  serviceRef: ServiceRef;
  onPlans(plans: readonly PlanView[]): void;
}) {
  const { value: history = [] } = useQuery<GenerationView[]>(
    serviceApiUrl(serviceRef, "/history"),
    {
      refetchOn: () => false,
    },
  );
  const [to, setTo] = useState<number>();
  const earlier = history.filter(({ isCurrent, deleting }) => !isCurrent && !deleting)
    .toReversed().slice(0, shownMax);
  return (
    <Panel
      title={`Roll back ${serviceRef.service}`}
      idleLabel="Select a generation"
      operation={to === undefined ? undefined : rollbackOperation(serviceRef, to)}
      onPlans={onPlans}
    >
      {history.length > 0 && earlier.length === 0 && (
        <p class="sum">This service has no earlier generation to roll back to.</p>
      )}
      <fieldset class="requests">
        <legend class="visually-hidden">Earlier generations</legend>
        {earlier.map(({ generation, at, by, changes, message, summary = changes }) => (
          <label key={generation} class={to === generation ? "on" : ""}>
            <input
              type="radio"
              name="request"
              checked={to === generation}
              onChange={() =>
                setTo(generation)}
            />
            <span>
              <b>
                {message?.trim().split("\n")[0] || formatList(summary, 2) ||
                  (generation === 1 ? "Initial deployment" : `Generation ${generation}`)}
              </b>
              <small>
                <time dateTime={at} title={formatDateTime(at)}>
                  {formatDay(at, agentNowMs())}, {formatTime(at)}
                </time>
                {formatAuthor(by)}
              </small>
            </span>
          </label>
        ))}
      </fieldset>
    </Panel>
  );
}
