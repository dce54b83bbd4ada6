import { deepEqual, equal } from "node:assert/strict";
import { formatAuthor, formatList, sentence } from "./text.ts";
import { linkOf, linkText } from "./links.ts";
import { formatCount, formatProcessCount, spellNumber } from "./numbers.ts";
import { formatDay, formatDuration } from "./times.ts";

Deno.test("formatDuration() rounds a duration to a single unit", () => {
  const minute = 60_000;
  const durations = [
    -5,
    0,
    59_400,
    59_600,
    26 * minute,
    59.6 * minute,
    47 * 60 * minute,
    49 * 60 * minute,
  ];
  equal(durations.map(formatDuration).join(), "0 s,0 s,59 s,1 min,26 min,1 h,47 h,2 d");
});

Deno.test("formatDay() returns today and yesterday for those two days only", () => {
  const at = (...parts: [number, number, number, number?]) => new Date(...parts).getTime();
  const now = at(2026, 2, 30, 12);
  equal(formatDay(at(2026, 2, 30, 0), now), "today");
  equal(formatDay(at(2026, 2, 29, 0), now), "yesterday");
  equal(["today", "yesterday"].includes(formatDay(at(2026, 2, 28, 23), now)), false);
});

Deno.test("lists, counts and process totals are formatted with correct English plurals and conjunctions", () => {
  equal(formatList(["a"]), "a");
  equal(formatList(["a", "b", "c"]), "a, b and c");
  equal(formatList(["a", "b", "c", "d", "e"]), "a, b, c and 2 more");
  equal(formatCount(1, "process", "processes"), "1 process");
  equal(spellNumber(2), "Two");
  equal(formatProcessCount(7, 9), "7 of 9 processes running");
  equal(formatProcessCount(1, 1), "1 process running");
});

Deno.test("sentence() adds a missing full stop, except after a command", () => {
  equal(sentence("It failed"), "It failed.");
  equal(sentence("Why? "), "Why?");
  equal(sentence("Look: khutulun doctor"), "Look: khutulun doctor");
});

Deno.test("linkOf() accepts only HTTP and HTTPS URLs", () => {
  equal(linkOf("http://10.0.7.11:22960"), "http://10.0.7.11:22960/");
  for (
    const text of ["javascript:alert(1)", "data:text/html,x", "file:///etc", "/x", "x", 1, null]
  ) {
    equal(linkOf(text), undefined);
  }
  equal(linkText("http://10.0.7.11:22960/"), "10.0.7.11:22960");
  equal(linkText("https://shop.test/a?b"), "https://shop.test/a?b");
});

Deno.test("formatAuthor() omits the admin role, and returns an empty string for the local administrator", () => {
  const authors = ["admin:laptop", "admin:ann@alpha", "instance:shop/scaler-0", "alpha"];
  deepEqual(authors.map(formatAuthor), [
    " by laptop",
    " by ann@alpha",
    " by instance:shop/scaler-0",
    " on alpha",
  ]);
  deepEqual([undefined, "admin:local"].map(formatAuthor), ["", ""]);
});
