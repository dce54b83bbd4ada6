import assert from "node:assert/strict";
import { formatReport } from "./report.ts";
import type { Result } from "./scenarios.ts";
import { parseTranscript } from "./transcript.ts";

const transcript = parseTranscript("# Nothing happens.\n");
const result = (name: string, outcome: Result["outcome"], detail?: string): Result => ({
  scenario: { name, mode: "system", debian: "12", transcript },
  outcome,
  seconds: 1,
  detail,
});

Deno.test("the report ends with the failure details, without journals, and the totals", () => {
  const typed = Array.from({ length: 30 }, (_, line) => `line ${line}`).join("\n");
  const detail = `${typed}\n--- end of the journal of h1\nnoise`;
  const { text, isFailed } = formatReport([
    result("b", "failed", detail),
    result("a", "passed"),
  ], []);
  assert(isFailed);
  assert.match(
    text,
    /failed: b \(system, Debian 12\)\n {4}line 10\n[^]* {4}line 29\n\n1 passed, 1 failed, 0 skipped$/,
  );
  assert.doesNotMatch(text, /noise/);
});

Deno.test("the report counts leftover resources as one failure", () => {
  const { text, isFailed } = formatReport([result("a", "passed")], ["a process", "a directory"]);
  assert(isFailed);
  assert.match(text, /left behind: a directory\n\n1 passed, 1 failed, 0 skipped$/);
});
