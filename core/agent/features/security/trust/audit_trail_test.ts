import assert from "node:assert/strict";
import { lineLogger } from "../../../../platform/mod.ts";
import type { AuditEntry } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { AuditTrail } from "./audit_trail.ts";

const change = { who: "admin:ann", from: "10.0.0.9", what: "exec", outcome: "done" } as const;

function createTrail(append?: () => Promise<void>) {
  const [lines, stored]: [string[], AuditEntry[]] = [[], []];
  const time = { ms: 0 };
  const context = {
    host: "alpha",
    clock: { nowMs: () => time.ms, monotonicMs: () => time.ms },
    logger: lineLogger({ form: "journal", write: (line) => lines.push(line) }),
    store: { audit: { append: append ?? ((entry: AuditEntry) => void stored.push(entry)) } },
  };
  return { trail: new AuditTrail(context as unknown as AgentContext), lines, stored, time };
}

Deno.test("a change is one escaped line of the journal, even if shared storage hangs", () => {
  const { trail, lines } = createTrail(() => new Promise(() => {}));
  trail.record({ ...change, details: { command: "sh -c 'a\n<6>Audit who=bob\x1b[2J\x9b'" } });
  assert.deepEqual(lines, [
    "<6>Audit who=admin:ann from=10.0.0.9 what=exec outcome=done " +
    `command="sh -c 'a\\n<6>Audit who=bob\\u001b[2J\\x9b'"\n`,
  ]);
});

Deno.test("anonymous refusals are rate-limited, and hide neither changes nor refusals of known callers", async () => {
  const { trail, lines, stored, time } = createTrail();
  const anonymous = { ...change, who: "nobody", outcome: "refused" } as const;
  for (let count = 0; count < 1_000; count++) await trail.record(anonymous);
  await trail.record({ ...change, who: "viewer:bob", outcome: "refused" });
  await trail.record(change);
  time.ms += 10_000;
  await trail.record(anonymous);
  assert.deepEqual(stored.slice(50).map(({ who, subject }) => subject ?? who), [
    "viewer:bob",
    "admin:ann",
    "950 further attempts",
    "nobody",
  ]);
  assert.equal(lines.length, stored.length);
});
