import { Item, retrying } from "../../plugin-pdk/assemblyscript/mod";
import { durationMs } from "../_shared/duration";
import { quoteAll } from "./options";

const defaultRetryMs: i64 = 10_000;

/** Whether the container is a job, which runs to completion on a schedule or on request. */
export function isJob(item: Item): bool {
  return item.properties.textOr("schedule", "").length > 0;
}

/** Wraps a quoted `ExecStart` command in the job's retry loop. */
export function withRetries(item: Item, words: string): string {
  const retries = item.properties.integerOr("retries", 0);
  if (retries == 0) return words;
  return `${
    quoteAll(retrying([], retries, durationMs(item, "retry_delay", defaultRetryMs)))
  } ${words}`;
}
