import assert from "node:assert/strict";
import { refusedLog } from "./refused_log.ts";

const result = { exit: 1, stdout: "", stderr: "", truncated: false };

Deno.test("refusedLog() distinguishes an unreadable journal from an empty journal", () => {
  const refused = {
    ...result,
    stderr: "No journal files were opened due to insufficient permissions.\n",
  };
  const found = refusedLog(["journalctl", "--quiet"], refused, "h1");
  assert.equal(found?.why, "No journal files were opened due to insufficient permissions.");
  assert.match(found.fix!, /systemd-journal/);
  assert.equal(refusedLog(["journalctl"], { ...result, exit: 0 }, "h1"), undefined);
  const missing = { ...result, stderr: "tail: cannot open 'x.log': No such file or directory\n" };
  assert.equal(refusedLog(["tail"], missing, "h1"), undefined);
});
