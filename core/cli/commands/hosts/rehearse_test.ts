import assert from "node:assert/strict";
import { fail, problem } from "../../../base/mod.ts";
import {
  fakeAgent,
  type FakeAnswers,
  rehearsal,
  round,
  serveInMemory,
} from "../../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";

const moving: FakeAnswers = { hosts: { rehearse: () => Promise.resolve(rehearsal) } };

async function run(line: string, answers: FakeAnswers = moving) {
  const agent = fakeAgent(answers);
  const ended = await runInMemory(line.split(" "), { connection: serveInMemory(agent) });
  return { ...ended, calls: agent.calls.filter(([name]) => name === "hosts.rehearse") };
}

Deno.test("rehearse shows which instances move, which cannot be placed, and each host's capacity", async () => {
  const { code, stdout, stderr } = await run("rehearse --lose alpha");
  assert.deepEqual([code, stderr], [1, ""]);
  assert.match(stdout, /^If host "alpha" were lost\. Nothing is changed\n\n {2}SERVICE +INSTANCE /);
  assert.match(
    stdout,
    /\n {2}hello +web-0 +charlie or bravo +12s +10s until the host failure is detected/,
  );
  assert.match(stdout, /\n {2}build +web-0 +- +until alpha is back +It has 1\.5 /);
  assert.match(
    stdout,
    /\n1 instance would move; 1 cannot be placed\. 0\.5 processors more on bravo would make room for "build"\n/,
  );
  assert.match(stdout, /\n {2}alpha +3 of 4 +- +1\.0 GiB of 8\.0 GiB +-\n/);
});

Deno.test("rehearse --lose each prints one line per host", async () => {
  const { code, stdout, calls } = await run("rehearse --lose each --drain beta");
  assert.equal(code, 1);
  assert.match(stdout, /^WITHOUT .*\nalpha +1 +until alpha is back +build\/web-0\n$/);
  assert.deepEqual(calls, [["hosts.rehearse", { lose: ["alpha"], drain: ["beta"], add: [] }]]);
  assert.equal((await run("rehearse --lose each", {})).code, 0);
});

Deno.test("rehearse --ask fails if a host lacks a required command", async () => {
  const lacking = problem("AGENT_COMMAND_MISSING", { what: "There is no command" });
  const answer = { ...rehearsal, instances: [rehearsal.instances[0]], problems: [lacking] };
  const answers = { hosts: { rehearse: () => Promise.resolve(answer) } };
  const { code, stdout, stderr, calls } = await run("rehearse --lose alpha --ask", answers);
  assert.deepEqual([code, calls[0]?.[1]], [1, { lose: ["alpha"], drain: [], add: [], ask: true }]);
  assert.match(stdout, /\n1 instance would move\. /);
  assert.match(stderr, /AGENT_COMMAND_MISSING/);
});

Deno.test("rehearse --add parses a host's capacity and labels", async () => {
  const { calls } = await run("rehearse --add new:cpus=1.5,memory=2GiB,zone=a --add other");
  const added = [
    { name: "new", cpus: 1.5, memoryBytes: 2 ** 31, labels: { zone: "a" } },
    { name: "other" },
  ];
  assert.deepEqual(calls, [["hosts.rehearse", { lose: [], drain: [], add: added }]]);
  for (const wrong of ["New", "new:", "new:cpus", "new:cpus=0", "new:memory=much"]) {
    const { code, calls } = await run(`rehearse --add ${wrong}`);
    assert.deepEqual([code, calls], [2, []], wrong);
  }
  assert.equal((await run("rehearse")).code, 2);
  assert.equal((await run("rehearse --lose alpha --input a=b")).code, 2);
});

Deno.test("host drain, host lost and host remove first print a preview to stderr", async () => {
  for (const line of ["drain alpha --no-wait", "lost alpha --confirm", "remove alpha"]) {
    const { stdout, stderr } = await run(`host ${line}`);
    assert.match(stderr, /^.* host "alpha".*\n\n {2}SERVICE [\s\S]*\n {2}build +web-0 /, line);
    assert.equal(stdout, (await run(`host ${line}`, {})).stdout, line);
  }
  const long = problem("AGENT_REHEARSAL_LONG", { severity: "warning", what: "It takes long" });
  const late = { instances: [], hosts: [], shortages: [], problems: [long] };
  const rehearse = () => Promise.resolve(late);
  const slow = await run("host drain alpha --no-wait", { hosts: { rehearse } });
  assert.equal(slow.code, 0);
  assert.match(slow.stderr, /It takes long/);
  const older = () => fail("API_NOT_FOUND", { what: "The API has no such address" });
  const { code, stderr } = await run("host drain alpha --no-wait", { hosts: { rehearse: older } });
  assert.deepEqual([code, stderr], [0, ""], "an older agent cannot tell");
});

Deno.test("host reboot previews the downtime and its dependents, and offers --with-data", async () => {
  const ref = { namespace: "default", service: "shop" };
  const db = {
    ...{ ref, instance: "db-0", from: "alpha", to: [], fate: "waits" as const },
    ...{
      why: "its data is on this host",
      isHeldByData: true as const,
      dependents: [{ ref, node: "web" }],
    },
  };
  const hosts = [{ host: "alpha", stage: "waiting" }] as const;
  const answers: FakeAnswers = {
    hosts: { rehearse: () => Promise.resolve({ ...rehearsal, instances: [db] }) },
    reboots: { begin: () => Promise.resolve({ ...round, state: "running", hosts }) },
  };
  const { stdout, stderr, calls } = await run("host reboot --dry-run", answers);
  assert.deepEqual(calls[0][1], { drain: ["alpha"], reboot: true, withinMs: 10_000 });
  assert.match(
    stderr,
    /db-0 +- +until alpha is back .*\n.*\nAffected while shop\/db-0 is down: shop\/web\n/,
  );
  assert.match(stdout, /\nDown until alpha is back: shop\/db-0\n.* add --with-data\n/);
});

Deno.test("rehearse refuses --env-file for a template, because it sends no secrets", async () => {
  const { code, stderr, calls } = await run("rehearse --template app.yaml --env-file .env");
  assert.deepEqual([code, calls], [2, []]);
  assert.match(stderr, /Cannot use --env-file without a compose file/);
});
