import assert from "node:assert/strict";
import { type Column, table } from "./table.ts";

const plain = (_style: string, text: string) => text;
const columns: Column<readonly string[]>[] = ["NAME", "PHASE", "WHY"].map((title, at) => ({
  title,
  of: (row) => row[at],
}));
const rows = [["web-0", "failed", "It ended with exit code 3 and said nothing"], [
  "db-0",
  "ready",
  "",
]];

Deno.test("table() does not wrap if the table fits or the width is unlimited", () => {
  const whole = [
    "NAME   PHASE   WHY",
    "web-0  failed  It ended with exit code 3 and said nothing",
    "db-0   ready   -",
    "",
  ].join("\n");
  assert.equal(table(rows, columns, plain), whole);
  assert.equal(table(rows, columns, plain, 57), whole);
});

Deno.test("table() wraps the widest cells at spaces", () => {
  assert.equal(
    table(rows, columns, plain, 40),
    [
      "NAME   PHASE   WHY",
      "web-0  failed  It ended with exit code 3",
      "               and said nothing",
      "db-0   ready   -",
      "",
    ].join("\n"),
  );
});

Deno.test("table() prints each row as a block if the table would be too wide or too tall", () => {
  const blocks = [
    "NAME   web-0",
    "PHASE  failed",
    "WHY    It ended with",
    "       exit code 3 and",
    "       said nothing",
    "",
    "NAME   db-0",
    "PHASE  ready",
    "",
  ].join("\n");
  assert.equal(table(rows, columns, plain, 22), blocks);
  const long = [["web-0", "failed", "a b c d ".repeat(20).trim()]];
  assert.match(table(long, columns, plain, 25), /^NAME {3}web-0\nPHASE {2}failed\nWHY {4}a b c/);
});

Deno.test("table() colours titles and phases", () => {
  const painted = table(
    [["ready"]],
    [{ title: "PHASE", of: ([text]) => text }],
    (style, text) => `<${style}>${text}</>`,
  );
  assert.equal(painted, "<bold>PHASE</>\n<green>ready</>\n");
});

Deno.test("table() shows only the first line of a cell, and marks the omission", () => {
  const traceback = "It exited with 1. The end of its log:\n    Traceback\n    KeyError: 'a'";
  assert.equal(
    table([["job-0", "failed", traceback], ["web-0", "waits", "\nOne line\r\n"]], columns, plain),
    [
      "NAME   PHASE   WHY",
      "job-0  failed  It exited with 1. The end of its log: …",
      "web-0  waits   One line",
      "",
    ].join("\n"),
  );
});
