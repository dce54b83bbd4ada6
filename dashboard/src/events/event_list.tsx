import { Fragment } from "preact";
import { agentNowMs } from "../api/agent_clock.ts";
import type { EventSummaryView } from "../api/types.ts";
import { StatusIcon } from "../components/status_icon.tsx";
import { hostUrl, serviceUrl } from "../routes.ts";
import { formatAuthor } from "../format/text.ts";
import { formatDateTime, formatTime } from "../format/times.ts";
import { groupByDay } from "./days.ts";

/** The list of event summaries, newest first. */
export function EventList({ summaries }: { summaries: readonly EventSummaryView[] }) {
  return (
    <ol class="events">
      {groupByDay(summaries, agentNowMs()).map(({ name, stories }) => (
        <Fragment key={name}>
          {name && <li class="day">{name}</li>}
          {stories.map((story) => <EventItem key={story.id} summary={story} />)}
        </Fragment>
      ))}
    </ol>
  );
}

function EventItem({ summary }: { summary: EventSummaryView }) {
  const to = addressOf(summary);
  const author = formatAuthor(summary.by).trim();
  return (
    <li class="event">
      <time dateTime={summary.at} title={formatDateTime(summary.at)}>{formatTime(summary.at)}</time>
      <StatusIcon state={summary.state} />
      <div>
        <b>{to ? <a href={to}>{summary.title}</a> : summary.title}</b>
        {summary.more.map((more, at) => <p key={at} dir="auto">{more}</p>)}
        {author && <p class="by">{author}</p>}
      </div>
    </li>
  );
}

function addressOf({ ref, item, host }: EventSummaryView): string | undefined {
  if (ref) return serviceUrl(ref, { at: item });
  return host === undefined ? undefined : hostUrl(host);
}
