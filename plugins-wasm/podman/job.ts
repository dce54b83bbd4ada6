import { Item, retrying } from "../../plugin-pdk/assemblyscript/mod";
import { durationMs } from "../_shared/duration";
import { isCurrentContainer } from "../_shared/inline_files";
import { quoteAll } from "../_shared/unit_syntax";

const defaultRetryMs: i64 = 10_000;

/** Whether the container is a job, which runs to completion on a schedule or on request. */
export function isJob(item: Item): bool {
  return item.properties.textOr("schedule", "").length > 0;
}

/** Whether the container is not a job, but its unit stays active after exit code 0. */
export function mayExit(item: Item): bool {
  return isCurrentContainer(item) && item.properties.booleanOr("may_exit", false) && !isJob(item);
}

/** Wraps a quoted `ExecStart` command in the job's retry loop. */
export function withRetries(item: Item, words: string): string {
  const retries = item.properties.integerOr("retries", 0);
  if (retries == 0) return words;
  return `${
    quoteAll(retrying([], retries, durationMs(item, "retry_delay", defaultRetryMs)))
  } ${words}`;
}
