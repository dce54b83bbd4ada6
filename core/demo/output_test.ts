import assert from "node:assert/strict";
import { abbreviate, formatCommand, formatComment } from "./output.ts";

Deno.test("formatCommand() quotes exactly the words that a shell would split or expand", () => {
  const cases: [string[], string][] = [
    [["khutulun", "service", "list", "-o", "name"], "$ khutulun service list -o name"],
    [["curl", "-s", "http://127.0.0.1:8080/"], "$ curl -s http://127.0.0.1:8080/"],
    [["x", "--input", "greeting=Good morning"], "$ x --input 'greeting=Good morning'"],
    [["echo", "", "$HOME", "*", "a;b"], "$ echo '' '$HOME' '*' 'a;b'"],
    [["echo", "it's"], "$ echo 'it'\\''s'"],
  ];
  for (const [argv, expected] of cases) assert.equal(formatCommand(argv), expected);
});

Deno.test("formatCommand() appends a redirection without quoting it", () => {
  assert.equal(formatCommand(["khutulun", "seed"], " >log 2>&1 &"), "$ khutulun seed >log 2>&1 &");
});

Deno.test("formatComment() turns every line into a shell comment", () => {
  assert.equal(formatComment("one"), "# one");
  assert.equal(formatComment("one\ntwo"), "# one\n# two");
});

Deno.test("abbreviate() shortens only arguments of more than 60 characters", () => {
  assert.equal(abbreviate("a".repeat(60)), "a".repeat(60));
  assert.equal(abbreviate(`kht1_${"a".repeat(56)}`), "kht1_aaaaaaa…");
});
