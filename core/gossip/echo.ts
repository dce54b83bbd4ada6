/**
 * Echo: an extra push/pull after many members have joined at once.
 *
 * In a mass join, some `alive` messages use up their retransmissions while each member knows only a few others. A
 * member that missed them would wait 30 to 90 seconds for the next periodic push/pull (measured with memberlist: 10 of
 * 23 mass joins).
 */
import { pushPullWithAny } from "./push_pull.ts";
import type { Swim } from "./swim.ts";

/** The maximum number of members that are tried for one echo, if the earlier members do not respond. */
const triesMax = 4;

/** Counts a newly joined member, and requests an echo if many have joined relative to the cluster's size. */
export function countNewMember(swim: Swim, nowMs: number): void {
  const { echo, members } = swim;
  echo.newcomers++;
  if (echo.newcomers >= Math.max(2, members.size / 8)) requestEcho(swim, nowMs);
}

/** Schedules a push/pull with a random member soon. If that member does not respond, another member is tried. */
export function requestEcho(swim: Swim, nowMs: number): void {
  swim.echo.isPending = true;
  swim.echo.tries = 0;
  scheduleEcho(swim, nowMs);
}

function scheduleEcho(swim: Swim, nowMs: number): void {
  const { echo, settings: { echoMs }, random } = swim;
  if (echoMs <= 0 || echo.isScheduled) return;
  echo.isScheduled = true;
  swim.schedule({ kind: "echo" }, nowMs + echoMs * (1 + random.next() / 2));
}

export function onEchoTimer(swim: Swim, nowMs: number): void {
  const { echo } = swim;
  echo.isScheduled = false;
  if (!echo.isPending || swim.isLeaving) return;
  echo.newcomers = 0;
  pushPullWithAny(swim, { kind: "echo" });
  // Retry without waiting for the result, because a push/pull with an unresponsive member can take ten seconds to time
  // out.
  echo.isPending = ++echo.tries < triesMax;
  if (echo.isPending) scheduleEcho(swim, nowMs);
}

/** Called before the reply to an echo is merged. If the merge adds many members, it requests another echo. */
export function onEchoAnswered(swim: Swim): void {
  swim.echo.isPending = false;
}
