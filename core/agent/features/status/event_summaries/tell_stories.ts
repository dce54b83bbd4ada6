import type { ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import { ChangeStories } from "./change_stories.ts";
import { FailureStories } from "./failure_stories.ts";
import { HostStories } from "./host_stories.ts";
import { RunStories } from "./run_stories.ts";
import type { StoryDraft } from "./story_draft.ts";
import { WordedStories } from "./worded_stories.ts";

/**
 * Makes a few stories of many events (oldest first): those of one cause are one. What went well without anybody asking for it is
 * silent; no failure is.
 *
 * @param isReady Whether all of a service is as wanted now: says how a change ended of which no event tells.
 */
export function tellStories(
  events: readonly StateEvent[],
  isReady: (ref: ServiceRef) => boolean = () => false,
): StoryDraft[] {
  const drafts: StoryDraft[] = [];
  const begun = (draft: StoryDraft) => void drafts.push(draft);
  const worded = new WordedStories(begun);
  const hosts = new HostStories(begun);
  const changes = new ChangeStories(begun);
  const others = [new FailureStories(begun), new RunStories(begun)];
  for (const event of events) {
    if (worded.take(event) || hosts.take(event)) continue;
    changes.take(event);
    for (const each of others) each.take(event);
  }
  changes.finish(isReady);
  return drafts;
}
