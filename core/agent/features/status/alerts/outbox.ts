import { toLocal } from "../../../../plan/mod.ts";
import type { NotificationSpec, OutboxSpec, ReceiverSpec } from "../../../../store/mod.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";

const minuteMs = 60_000;

/** The pause after a message doubles while messages follow each other, and is gone after a calm. */
const pauseBackoff = new Backoff(minuteMs, 15 * minuteMs);
const calmMs = 30 * minuteMs;

/** The first is longer than an attempt may take, so that two hosts do not send the same. */
const retryBackoff = new Backoff(minuteMs, 10 * minuteMs);

/** For so long a host that has failed leaves the next attempt to others: they may have what it lacks. */
const othersFirstMs = 130_000;

/** Alertmanager needs firing alerts to be repeated, within its `resolve_timeout` of 5 minutes. */
const repeatEveryMs = minuteMs;

/** How many news wait for a receiver; of older ones it is told the number. */
const newsMax = 500;

export const emptyOutbox: OutboxSpec = { news: [], passed: 0, serial: 0, pauseMs: 0 };

/** Returns an outbox with more news. `ageMs` is how long ago its `serial` has changed. */
export function withNews(
  outbox: OutboxSpec,
  news: readonly NotificationSpec[],
  ageMs: number,
): OutboxSpec {
  const all = [...outbox.news, ...news];
  const over = Math.max(0, all.length - newsMax);
  return {
    ...outbox,
    news: all.slice(over),
    passed: outbox.passed + over,
    ...(over > 0 && { dropped: (outbox.dropped ?? 0) + over }),
    ...(ageMs >= calmMs && { pauseMs: 0 }),
  };
}

/** Whether a host is to send what an outbox has. */
export function isDue(
  { news, pauseMs, attempts }: OutboxSpec,
  { ageMs, host, hasOthers, repeats }: {
    readonly ageMs: number;
    readonly host: string;
    readonly hasOthers: boolean;
    /** Whether the receiver gets a message every minute, even without news. */
    readonly repeats: boolean;
  },
): boolean {
  if (news.length === 0 && !repeats) return false;
  if (attempts === undefined) return ageMs >= Math.min(pauseMs, repeats ? repeatEveryMs : Infinity);
  const retryMs = retryBackoff.delayMs(attempts.count);
  return ageMs >= retryMs + (hasOthers && attempts.host === host ? othersFirstMs : 0);
}

/** Returns the outbox while a host sends it. Should that host die, the attempt counts as failed. */
export function attempted(outbox: OutboxSpec, host: string): OutboxSpec {
  const { attempts, serial } = outbox;
  const count = (attempts?.count ?? 0) + 1;
  return { ...outbox, serial: serial + 1, attempts: { ...attempts, count, host } };
}

/** Returns an outbox without what was sent of it: more may have come meanwhile. */
export function delivered(now: OutboxSpec, sent: OutboxSpec, at: string): OutboxSpec {
  const { attempts: _, dropped: __, ...rest } = now;
  const passed = Math.max(now.passed, sent.passed + sent.news.length);
  return {
    ...rest,
    news: now.news.slice(passed - now.passed),
    passed,
    serial: now.serial + 1,
    pauseMs: pauseBackoff.nextMs(now.pauseMs),
    sent: at,
  };
}

export function isQuiet({ quiet }: ReceiverSpec, nowMs: number): boolean {
  if (quiet === undefined) return false;
  const { from, to, zone } = quiet;
  const minute = Math.floor(toLocal(nowMs, zone) / minuteMs) % (24 * 60);
  return from < to ? minute >= from && minute < to : minute >= from || minute < to;
}
