import assert from "node:assert/strict";
import { parseJunit } from "./junit.ts";

const report = `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="deno test" tests="4" failures="1" errors="1" time="1.312">
    <testsuite name="./core/a_test.ts" tests="4" disabled="1" errors="1" failures="1">
        <testcase name="a &lt;b&gt; &amp;lt;" classname="./core/a_test.ts" time="0.250" line="2" col="6">
            <failure message="Uncaught Error: no
way">Error: no
way &quot;out&quot;</failure>
        </testcase>
        <testcase name="b" classname="./core/a_test.ts" time="0.000" line="2" col="6">
            <error message="Cancelled"/>
        </testcase>
        <testcase name="c" classname="./core/a_test.ts" time="1.000" line="2" col="6"/>
        <testcase name="d" classname="./core/a_test.ts" time="0.000" line="2" col="6">
            <skipped/>
        </testcase>
    </testsuite>
</testsuites>`;

Deno.test("parseJunit() returns each test's outcome, and counts a cancelled test as failed", () => {
  const file = "core/a_test.ts";
  assert.deepEqual(parseJunit(report), [
    { name: "a <b> &lt;", file, seconds: 0.25, outcome: "failed", message: 'Error: no\nway "out"' },
    { name: "b", file, seconds: 0, outcome: "failed", message: "Cancelled" },
    { name: "c", file, seconds: 1, outcome: "passed" },
    { name: "d", file, seconds: 0, outcome: "skipped" },
  ]);
  assert.deepEqual(parseJunit(""), []);
});
