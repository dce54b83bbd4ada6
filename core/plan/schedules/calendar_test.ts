import { deepStrictEqual as deepEqual, ok } from "node:assert/strict";
import { parseCalendar } from "./calendar.ts";
import { missedTimes, nextTimeWithoutGaps } from "./clock_changes.ts";
import { countTimes, nextTime } from "./calendar_times.ts";

/**
 * The next two times after 12:00 on Saturday, 2 January 2027, according to `systemd-analyze calendar` (252 and 257).
 */
const known: Readonly<Record<string, readonly string[]>> = {
  "*-*-* 2:30": ["2027-01-03 02:30", "2027-01-04 02:30"],
  "Mon..Fri 9:00": ["2027-01-04 09:00", "2027-01-05 09:00"],
  "Mon-Fri 9:00": ["2027-01-04 09:00", "2027-01-05 09:00"],
  "02:30 CET": ["2027-01-03 01:30", "2027-01-04 01:30"],
  "*-*~07/1": ["2027-01-25 00:00", "2027-01-26 00:00"],
  "*-*~1..3 01:30": ["2027-01-29 01:30", "2027-01-30 01:30"],
  "*-*~2..7/2": ["2027-01-26 00:00", "2027-01-28 00:00"],
  "*-02~03": ["2027-02-26 00:00", "2028-02-27 00:00"],
  "Mon *-*~07/1": ["2027-01-25 00:00", "2027-02-22 00:00"],
  "hourly UTC": ["2027-01-02 13:00", "2027-01-02 14:00"],
  "Sat,Mon 10:00": ["2027-01-04 10:00", "2027-01-09 10:00"],
  "0/2:00": ["2027-01-02 14:00", "2027-01-02 16:00"],
  "9..17:00": ["2027-01-02 13:00", "2027-01-02 14:00"],
  "9..17/2:00": ["2027-01-02 13:00", "2027-01-02 15:00"],
  "*-*-1,15 4:00": ["2027-01-15 04:00", "2027-02-01 04:00"],
  "sunday": ["2027-01-03 00:00", "2027-01-10 00:00"],
  "12-25": ["2027-12-25 00:00", "2028-12-25 00:00"],
  "10:5": ["2027-01-03 10:05", "2027-01-04 10:05"],
  "*~1 9:00": ["2027-01-31 09:00", "2027-02-28 09:00"],
  "10:00 utc": ["2027-01-03 10:00", "2027-01-04 10:00"],
  "*-*-*  *:0/7": ["2027-01-02 12:07", "2027-01-02 12:14"],
  "Mon,Tue..Thu": ["2027-01-04 00:00", "2027-01-05 00:00"],
  "2099-01-01 03:00": ["2099-01-01 03:00"],
  "2027,2199-12-31": ["2027-12-31 00:00", "2199-12-31 00:00"],
  "2099-02-29": [],
  "*-2-30": [],
  "20-1-1": [],
};

const refused = ["30 2 * * *", "*/2:00", "5", "10:00 Europe/Nowhere", "tomorrow", "25:00"].concat([
  "Fri..Mon 1:00",
  "*-*~05..01",
  "*-*-31..1",
  "10:00 europe/berlin",
  "1:2:3:4",
  "*:59/5",
  "*:*:0/0.001",
  "mon tue 9:00",
  "02:30 Local",
  "2021-03-25T11:00",
  "",
  " 10:00 ",
]);

Deno.test("calendar expressions match the same times as in systemd", () => {
  for (const [text, expected] of Object.entries(known)) {
    deepEqual({ [text]: timesOf(text, "2027-01-02T12:00:00Z", expected.length || 1) }, {
      [text]: expected,
    });
  }
});

Deno.test("parseCalendar() rejects the expressions that systemd rejects", () => {
  deepEqual(refused.filter((text) => parseCalendar(text) !== undefined), []);
});

Deno.test("a time that daylight saving skips does not match, and a repeated time matches once", () => {
  deepEqual(timesOf("*-*-* 02:30 Europe/Berlin", "2027-03-26T12:00:00Z", 2), [
    "2027-03-27 01:30",
    "2027-03-29 00:30",
  ]);
  deepEqual(timesOf("*-*-* 02:30 Europe/Berlin", "2027-10-29T12:00:00Z", 3), [
    "2027-10-30 00:30",
    "2027-10-31 00:30",
    "2027-11-01 01:30",
  ]);
  deepEqual(timesOf("*:0/30 Europe/Berlin", "2027-10-31T00:10:00Z", 2), [
    "2027-10-31 00:30",
    "2027-10-31 02:00",
  ]);
});

Deno.test("missedTimes() predicts the day on which a daylight saving change skips a run", () => {
  const year = { afterMs: Date.UTC(2026, 11, 24), untilMs: Date.UTC(2027, 11, 24) };
  const day = (text: string, kind = "skipped") =>
    missedTimes(parseCalendar(text)!, year, "UTC").find((each) => each.kind === kind)?.day;
  deepEqual(day("02,14:30 Europe/Berlin"), "2027-03-28");
  deepEqual(day("*:0/15 Europe/Berlin", "repeated"), "2027-10-31");
  deepEqual(day("02:30 Europe/Berlin", "repeated"), undefined);
  deepEqual(day("*-*-* 02:30 Europe/Berlin"), "2027-03-28");
  deepEqual(day("Mon 02:30 Europe/Berlin"), undefined);
  deepEqual(day("*-*-* 03:30 Europe/Berlin"), undefined);
  deepEqual(day("hourly Europe/Berlin"), undefined);
  deepEqual(day("*-*-* 02:30"), undefined);
});

Deno.test("nextTimeWithoutGaps() loses no run when the clocks change, and adds none", () => {
  const times = (text: string, after: string) => timesOf(text, after, 3, nextTimeWithoutGaps);
  deepEqual(times("01:30 Europe/London", "2027-03-27T00:00:00Z"), [
    "2027-03-27 01:30",
    "2027-03-28 01:00",
    "2027-03-29 00:30",
  ]);
  deepEqual(times("01:30 Europe/London", "2027-10-30T00:00:00Z"), [
    "2027-10-30 00:30",
    "2027-10-31 00:30",
    "2027-11-01 01:30",
  ]);
  deepEqual(times("2099-03-29,30 01:30 Europe/London", "2027-01-01T00:00:00Z"), [
    "2099-03-29 01:00",
    "2099-03-30 00:30",
  ]);
  for (const day of ["2027-03-28", "2027-10-31"]) {
    deepEqual(
      times("*:0/30 Europe/Berlin", `${day}T00:40:00Z`),
      ["01:00", "01:30", "02:00"].map((time) => `${day} ${time}`),
    );
  }
});

Deno.test("countTimes() counts the scheduled times in an interval, up to a limit", () => {
  const minutely = parseCalendar("minutely")!;
  const from = Date.UTC(2027, 0, 1);
  const hour = { afterMs: from, untilMs: from + 3_600_000 };
  deepEqual(countTimes(minutely, { ...hour, max: 100 }, "UTC"), 60);
  deepEqual(countTimes(minutely, { ...hour, max: 10 }, "UTC"), 10);
  ok(nextTime(minutely, from, "UTC")! > from);
});

Deno.test("nextTime() does no time zone conversions for times that have already passed", () => {
  const zone = "Europe/Berlin";
  const { formatToParts } = Intl.DateTimeFormat.prototype;
  let asked = 0;
  Intl.DateTimeFormat.prototype.formatToParts = function (...args) {
    asked++;
    return formatToParts.apply(this, args);
  };
  try {
    const from = Date.UTC(2027, 0, 1, 12, 30);
    const span = { afterMs: from, untilMs: from + 86_400_000, max: 100 };
    deepEqual(countTimes(parseCalendar("*:*:0/10")!, span, zone), 100);
  } finally {
    Intl.DateTimeFormat.prototype.formatToParts = formatToParts;
  }
  ok(asked < 1_000, `clocks were asked ${asked} times`);
});

function timesOf(text: string, after: string, count: number, find = nextTime): string[] {
  const calendar = parseCalendar(text)!;
  const found: string[] = [];
  let next = find(calendar, Date.parse(after), "UTC");
  while (next !== undefined && found.length < count) {
    found.push(new Date(next).toISOString().slice(0, 16).replace("T", " "));
    next = find(calendar, next, "UTC");
  }
  return found;
}
