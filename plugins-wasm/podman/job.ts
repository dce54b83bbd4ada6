import { Item, retrying } from "../../plugin-pdk/assemblyscript/mod";
import { durationMs } from "../_shared/duration";
import { quoteAll } from "./options";

const retryMsUsual: i64 = 10_000;

/** Whether a container is to end, and runs when it is due or asked for. */
export function isJob(item: Item): bool {
  return item.properties.textOr("schedule", "").length > 0;
}

/** Returns a command, in the words of a unit, with what runs it again while it fails. */
export function withRetries(item: Item, words: string): string {
  const retries = item.properties.integerOr("retries", 0);
  if (retries == 0) return words;
  return `${
    quoteAll(retrying([], retries, durationMs(item, "retry_delay", retryMsUsual)))
  } ${words}`;
}
