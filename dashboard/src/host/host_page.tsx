import { useContext } from "preact/hooks";
import { livenessText } from "../../../core/base/mod.ts";
import { statusPollMs, useQuery } from "../api/use_query.ts";
import { hostActions, HostPanel } from "../change/host_panel.tsx";
import type { EventSummaryView, HostDetail } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { ActionButton } from "../components/action_button.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { ErrorPage } from "../components/error_page.tsx";
import { OverflowMenu } from "../components/overflow_menu.tsx";
import { shouldRun } from "../states.ts";
import { EventList } from "../events/event_list.tsx";
import { formatProcessCount } from "../format/numbers.ts";
import { Claims } from "./claims.tsx";
import { HostDetails } from "./host_details.tsx";
import { ProcessTable } from "./process_table.tsx";

/** The host page: the host's processes, reservations, events and details. */
export function HostPage({ name }: { name: string }) {
  const { route } = useContext(AppContext);
  const { value: host, error } = useQuery<HostDetail>(`/v1/host/${encodeURIComponent(name)}`, {
    pollMs: statusPollMs,
  });
  if (error && (error.isRejection || !host)) {
    return <ErrorPage what="host" name={name} wasThere={host !== undefined} error={error} />;
  }
  if (!host) return <div class="page" aria-busy="true" />;
  const action = route.query.get("do") ?? "";
  return (
    <div class="page host">
      <Header host={host} />
      <div class="columns">
        <div class="main">
          <ProcessTable placed={host.placed} />
          <Claims host={host} />
          <HostEvents host={name} />
        </div>
        {hostActions.includes(action)
          ? <HostPanel key={action} action={action} host={name} />
          : <HostDetails host={host} />}
      </div>
    </div>
  );
}

function Header({ host }: { host: HostDetail }) {
  const { liveness, placed, address } = host;
  const wanted = placed.filter((each) => each.runs && !each.isJob && shouldRun(each));
  const ready = wanted.filter(({ state }) => state === "ready").length;
  const isAlive = liveness === "alive";
  return (
    <header class="head">
      <div>
        <h1 tabIndex={-1}>{host.name}</h1>
        <p class="summary">
          <span>
            <StatusIcon
              state={isAlive ? "ready" : host.restarting ? "waits" : "failed"}
              isNamed={false}
            />
            {hostState(host)}
          </span>
          <span>{address}</span>
          <span>
            {wanted.length === 0 ? "no processes" : formatProcessCount(ready, wanted.length)}
          </span>
        </p>
      </div>
      <Actions host={host} />
    </header>
  );
}

function hostState({ liveness, lost, drained, cordoned, restarting }: HostDetail): string {
  if (lost) return "lost";
  if (liveness !== "alive") return livenessText(liveness, restarting);
  return drained ? "alive, drained" : cordoned ? "alive, cordoned" : "alive";
}

function Actions(
  { host: { cordoned, drained, liveness, lost, restarting } }: { host: HostDetail },
) {
  const { route, setParams, offers } = useContext(AppContext);
  if (!offers("admin")) return null;
  const open = route.query.get("do");
  const act = (action: string, text: string) => (
    <ActionButton
      isActive={open === action}
      press={() => setParams({ do: open === action ? undefined : action })}
    >
      {text}
    </ActionButton>
  );
  return (
    <div class="actions">
      {cordoned || drained ? act("uncordon", "Uncordon…") : act("cordon", "Cordon…")}
      {!drained && act("drain", "Drain…")}
      {liveness !== "alive" && !restarting && !lost && (
        <OverflowMenu>{act("lost", "Mark as lost…")}</OverflowMenu>
      )}
    </div>
  );
}

const eventsMax = 12;

function HostEvents({ host }: { host: string }) {
  const { value = [] } = useQuery<EventSummaryView[]>(
    `/v1/story?${new URLSearchParams({ host, limit: String(eventsMax) })}`,
  );
  if (value.length === 0) return null;
  return (
    <section class="section">
      <h2>Events</h2>
      <EventList summaries={value} />
    </section>
  );
}
