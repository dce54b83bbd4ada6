import assert from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";

Deno.test("context issued lists issuer, role and status, and says that older contexts are missing", async () => {
  const connection = serveInMemory(fakeAgent());
  const { stdout, stderr } = await runInMemory(["context", "issued"], { connection });
  assert.match(stdout, /^ci +deployer +shop +admin:ann +\S+ +valid$/m);
  assert.match(stderr, /older version issued are not recorded/);
});

Deno.test("context revoke names the contexts that stay valid, and --cascade names those that it revoked", async () => {
  const connection = serveInMemory(fakeAgent());
  const plain = await runInMemory(["context", "revoke", "ann"], { connection });
  assert.match(plain.stdout, /^Still valid, contexts issued through "ann": ci$/m);
  assert.match(plain.stdout, /^Still valid, join tokens .*: ab12cd34\n.*revoke ann --cascade$/m);
  const cascade = await runInMemory(["context", "revoke", "ann", "--cascade"], { connection });
  assert.match(cascade.stdout, /^Also revoked, contexts issued through "ann": ci$/m);
  assert.match(cascade.stdout, /cluster authority rotate/);
  assert.deepEqual([plain.code, cascade.code], [0, 0]);
});

Deno.test("context revoke --cascade fails if an older agent has ignored the option", async () => {
  const { trust } = fakeAgent();
  const connection = serveInMemory(fakeAgent({ trust: { ...trust, revokeContext: trust.keys } }));
  const cascade = await runInMemory(["context", "revoke", "ann", "--cascade"], { connection });
  assert.match(cascade.stderr, /AGENT_HOST_OLDER/);
  assert.doesNotMatch(cascade.stdout, /Also revoked/);
  const plain = await runInMemory(["context", "revoke", "ann"], { connection });
  assert.deepEqual([cascade.code, plain.code], [5, 0]);
});

Deno.test("audit passes its filters to the agent, and shows details on one line without control characters", async () => {
  const filters: unknown[] = [];
  const entry = {
    ...{ at: "2030-01-01T00:00:00Z", host: "alpha", who: "admin:ann", from: "socket" },
    ...{ what: "exec", subject: "a\x1b[8m" },
    outcome: "done",
    details: { instance: "web-0", command: "id\n\x1b[8m" },
  } as const;
  const audited = (_limit: number, filter: unknown) => {
    filters.push(filter);
    return Promise.resolve([entry]);
  };
  const connection = serveInMemory(fakeAgent({ trust: { audited } }));
  const words = ["audit", "--who", "ann", "--outcome", "done"];
  const { stdout } = await runInMemory(words, { connection });
  assert.deepEqual(filters, [{ who: "ann", outcome: "done" }]);
  assert.ok(stdout.includes(String.raw`instance=web-0 command="id\n\u001b[8m"`), stdout);
  assert.ok(!stdout.includes("\x1b"));
});
