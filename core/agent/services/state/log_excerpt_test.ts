import assert from "node:assert/strict";
import { logExcerpt } from "./log_excerpt.ts";

Deno.test("logExcerpt() returns the last lines that differ in more than numbers", () => {
  const log = ["starting", "42: no luck at 10:01", "57: no luck at 10:02"];
  assert.deepEqual(logExcerpt(log), ["starting", "57: no luck at 10:02"]);
  assert.deepEqual(logExcerpt(["x".repeat(10_000)])[0].length, 500);
});

Deno.test("logExcerpt() extracts the error message from a stack trace", () => {
  const stacks = {
    node: [
      "/srv/app.js:3",
      "throw new Error('no such host')",
      "^",
      "Error: no such host",
      "    at Object.<anonymous> (/srv/app.js:3:7)",
      "    at node:internal/main/run_main_module:28:49",
      "Node.js v22.1.0",
    ],
    python: [
      "Traceback (most recent call last):",
      '  File "/srv/app.py", line 3, in <module>',
      "    connect()",
      "OSError: no such host",
    ],
    go: ["panic: no such host", "goroutine 1 [running]:", "main.main()", "\t/srv/a.go:4 +0x1d"],
  };
  for (const [language, log] of Object.entries(stacks)) {
    assert.match(logExcerpt(log).at(-1)!, /no such host/, language);
  }
  assert.deepEqual(logExcerpt(["    at a (b.js:1:2)", "Node.js v22.1.0"]), []);
});
