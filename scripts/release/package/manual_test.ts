import assert from "node:assert/strict";
import { manualPage } from "./manual.ts";

const about = { version: "1.2.3", date: "2026-01-02" };

function bodyOf(markdown: string): string[] {
  const lines = manualPage(markdown, about).trimEnd().split("\n");
  return lines.slice(lines.indexOf(".SH DESCRIPTION") + 1);
}

Deno.test("manualPage() converts Markdown paragraphs, lists and code blocks to man format", () => {
  const page = [
    "# Commands",
    "Words in `code`, **strong**\nand _leaning_ ones, a [link](x.md#y), some_file_name.",
    "## The output",
    "- one\n  more\n- two",
    "    $ a -b \\\n    .hidden",
    "```yaml\na: 1\n```",
  ].join("\n\n");
  assert.deepEqual(bodyOf(page), [
    ".PP",
    String.raw`Words in \fBcode\fR, \fBstrong\fR and \fIleaning\fR ones, a link, some_file_name.`,
    ".SH THE OUTPUT",
    String.raw`.IP \(bu 2`,
    "one more",
    String.raw`.IP \(bu 2`,
    "two",
    ...[".PP", ".RS 4", ".nf", String.raw`$ a \-b \e`, String.raw`\&.hidden`, ".fi", ".RE"],
    ...[".PP", ".RS 4", ".nf", "a: 1", ".fi", ".RE"],
  ]);
});

Deno.test("manualPage() converts each table row to a tagged paragraph", () => {
  const table = [
    "| command | does | options |",
    "| ------- | ---- | ------- |",
    "| `seed`  | Run  | `--x`   |",
    "| `a \\| b` | Ask |  |",
  ].join("\n");
  assert.deepEqual(bodyOf(table), [
    ...[".TP", String.raw`\fBseed\fR`, "Run", ".br", String.raw`options: \fB\-\-x\fR`],
    ...[".TP", String.raw`\fBa | b\fR`, "Ask"],
  ]);
});
