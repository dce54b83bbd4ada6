/**
 * Event summaries: each summariser groups related events (a deploy, a crash loop, a host outage) into a `SummaryDraft`.
 */
import type { ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import { ChangeStories } from "./change_stories.ts";
import { FailureStories } from "./failure_stories.ts";
import { HostStories } from "./host_stories.ts";
import { RunStories } from "./run_stories.ts";
import type { StoryDraft } from "./story_draft.ts";
import { WordedStories } from "./worded_stories.ts";

/**
 * Groups events (oldest first) into one summary per cause. Successful automatic actions are omitted, but failures never
 * are.
 *
 * @param isReady Whether a service is in its desired state. Decides the result of a change that has no completion
 * event.
 */
export function tellStories(
  events: readonly StateEvent[],
  isReady: (ref: ServiceRef) => boolean = () => false,
): StoryDraft[] {
  const drafts: StoryDraft[] = [];
  const worded = new WordedStories(drafts);
  const hosts = new HostStories(drafts);
  const changes = new ChangeStories(drafts);
  const others = [new FailureStories(drafts), new RunStories(drafts)];
  for (const event of events) {
    if (worded.take(event) || hosts.take(event)) continue;
    changes.take(event);
    for (const each of others) each.take(event);
  }
  changes.finish(isReady);
  return drafts;
}
