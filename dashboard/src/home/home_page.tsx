import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { agentNowMs } from "../api/agent_clock.ts";
import { useQuery } from "../api/use_query.ts";
import { Overview } from "../overview/overview.tsx";
import { RestartFailedPanel } from "../change/restart_failed_panel.tsx";
import type { CauseView, ClusterOverview, EventSummaryView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { EventList } from "../events/event_list.tsx";
import { recordVisit } from "../events/visits.ts";
import { formatNumber } from "../format/numbers.ts";
import { formatDay, formatTime } from "../format/times.ts";
import { CauseCard } from "./cause_card.tsx";
import { EmptyCluster } from "./empty_cluster.tsx";
import { headline, summary } from "./headline.ts";
import { SiteList } from "./site_list.tsx";

const causesMax = 3;

/** The home page: a health summary, problem cards, the sites, the cluster overview and recent events. */
export function HomePage({ board }: { board: ClusterOverview }) {
  const isEmpty = board.services.length === 0 && board.causes.length === 0;
  return isEmpty ? <EmptyCluster hosts={board.hosts} /> : <ClusterHome board={board} />;
}

function ClusterHome({ board }: { board: ClusterOverview }) {
  const { route, setParams } = useContext(AppContext);
  const { causes } = board;
  const isAll = route.query.get("causes") === "all";
  const shown = isAll ? causes : causes.slice(0, causesMax);
  const selected = useSelectedCause(causes);
  const isWall = route.page === "wall";
  return (
    <div class={`page home ${isWall ? "wall" : ""}`}>
      <header>
        <h1 tabIndex={-1}>{headline(board)}</h1>
        <p class="summary">{summary(board)}</p>
      </header>
      <div class={`columns ${selected ? "with-panel" : ""}`}>
        <div class="main">
          {shown.map((cause) => <CauseCard key={cause.id} cause={cause} />)}
          {causes.length > shown.length && (
            <button
              type="button"
              class="button quiet"
              onClick={() => setParams({ causes: "all" })}
            >
              Show {formatNumber(causes.length - shown.length)} more
            </button>
          )}
          {board.sites && <SiteList groups={board.sites} />}
          <Overview board={board} />
        </div>
        {selected ? <RestartFailedPanel cause={selected} /> : <RecentEvents isWall={isWall} />}
      </div>
    </div>
  );
}

/**
 * Returns the problem whose restart panel is open. The value is cached, because the restart removes the problem from
 * the overview.
 */
function useSelectedCause(causes: readonly CauseView[]): CauseView | undefined {
  const { route: { query } } = useContext(AppContext);
  const id = query.get("do") === "restart" ? query.get("cause") : null;
  const known = useRef<CauseView>(undefined);
  known.current = causes.find((each) => each.id === id) ??
    (known.current?.id === id ? known.current : undefined);
  return known.current;
}

const eventsMax = 9;
const visitIntervalMs = 60_000;

/** Lists the events since the user's last visit, followed by earlier events if there is room. */
function RecentEvents({ isWall }: { isWall: boolean }) {
  const [sinceMs, setSince] = useState<number>();
  const { value: stories = [] } = useQuery<EventSummaryView[]>(`/v1/story?limit=${eventsMax}`);
  useEffect(() => {
    if (isWall) return;
    const record = () => document.hidden || setSince(recordVisit(agentNowMs()));
    record();
    const timer = setInterval(record, visitIntervalMs);
    return () => clearInterval(timer);
  }, [isWall]);
  const recent = sinceMs === undefined
    ? stories
    : stories.filter(({ at, until = at }) => Date.parse(until) > sinceMs);
  const known = stories.filter((each) => !recent.includes(each));
  return (
    <aside aria-label="Events">
      {sinceMs === undefined ? <h2>Events</h2> : (
        <h2>
          Events since your last visit
          <small>{formatDay(sinceMs, agentNowMs())}, {formatTime(sinceMs)}</small>
        </h2>
      )}
      {recent.length > 0 ? <EventList summaries={recent} /> : <p class="nothing">No new events.</p>}
      {known.length > 0 && (
        <>
          <h2 class="before">Earlier events</h2>
          <EventList summaries={known} />
        </>
      )}
    </aside>
  );
}
