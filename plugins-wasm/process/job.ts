import { Item, Json, panic } from "../../plugin-pdk/assemblyscript/mod";
import { durationMs } from "../_shared/duration";

const defaultRetryMs: i64 = 10_000;

/** Whether the item is a job, which runs to completion on a schedule or on request. */
export function isJob(item: Item): bool {
  return item.properties.textOr("schedule", "").length > 0;
}

/** Rejects a job if the agent is too old to schedule it, because the job would then run at every boot. */
export function checkJob(item: Item): void {
  if (!isJob(item) || item.properties.has("job")) return;
  panic(
    `${item.id}: the version of Khutulun on this host does not support jobs. Upgrade it, or exclude the host for jobs with a ` +
      `Placement policy`,
  );
}

/** Returns how often a failed job is retried within one run. */
export function retriesOf(item: Item): i64 {
  return isJob(item) ? item.properties.integerOr("retries", 0) : 0;
}

export function retryMsOf(item: Item): i64 {
  return durationMs(item, "retry_delay", defaultRetryMs);
}

/** Adds a job's schedule, time limit and pending run or stop request to the definition for the systemd plugin. */
export function setJob(definition: Json, item: Item): void {
  if (!isJob(item)) return;
  const schedule = item.properties.at("schedule").asText();
  const asked = item.properties.objectOr("job");
  const job = Json.object();
  if (schedule == "once") job.set("isKept", Json.boolean(true));
  else if (schedule != "by-hand") job.setText("calendar", schedule);
  const limitMs = durationMs(item, "time_limit", 0);
  if (limitMs > 0) job.set("limitMs", Json.number(limitMs as f64));
  const names = asked.keys();
  for (let i = 0; i < names.length; i++) job.set(names[i], asked.at(names[i]));
  definition.set("job", job);
}
