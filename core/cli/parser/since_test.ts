import assert from "node:assert/strict";
import type { ProblemError } from "../../base/mod.ts";
import { parseSince } from "./since.ts";

/** 14:30 in the local time zone. */
const now = new Date(2026, 2, 1, 14, 30);

Deno.test("parseSince() accepts the time formats of journalctl and docker", () => {
  const check = (text: string, expected: Date | number) =>
    assert.equal(parseSince(text, now.getTime()), new Date(expected).toISOString(), text);
  const ago = (seconds: number) => now.getTime() - seconds * 1_000;
  check("10m", ago(600));
  check("2h", ago(7_200));
  check("1h30m", ago(5_400));
  check("-2h", ago(7_200));
  check("2h ago", ago(7_200));
  check("today", new Date(2026, 2, 1));
  check("yesterday", new Date(2026, 1, 28));
  check("09:15", new Date(2026, 2, 1, 9, 15));
  check("2026-02-27", new Date(2026, 1, 27));
  check("2026-02-27 6:20", new Date(2026, 1, 27, 6, 20));
  check("2026-02-27 06:20:05", new Date(2026, 1, 27, 6, 20, 5));
  check("2026-02-27T06:20:05.25", new Date(2026, 1, 27, 6, 20, 5, 250));
  check("2026-02-27T06:20:05.123456789Z", Date.UTC(2026, 1, 27, 6, 20, 5, 123));
  check("2026-02-27 06:20 +02:00", Date.UTC(2026, 1, 27, 4, 20));
  check("2026-02-27T23:30-0130", Date.UTC(2026, 1, 28, 1, 0));
});

Deno.test("parseSince() rejects invalid and future times", () => {
  const refused = [
    ...[
      "",
      "soon",
      "10",
      "Z",
      "5 minutes",
      "2026-02-30",
      "2026-13-01",
      "25:00",
      "12:60",
      "2026-02",
    ],
    ...["15:00", "2026-03-02", "2027-01-01 10:00"],
  ];
  for (const text of refused) {
    assert.throws(() => parseSince(text, now.getTime()), ({ problem }: ProblemError) => {
      assert.equal(problem.code, "CLI_USAGE");
      assert.match(problem.fix ?? "", /10m, 2h/);
      return true;
    }, text);
  }
});
