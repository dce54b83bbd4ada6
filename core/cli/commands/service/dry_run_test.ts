/** Runs a command line against a fake agent. */
import assert from "node:assert/strict";
import { fail } from "../../../base/mod.ts";
import {
  fakeAgent,
  type FakeAnswers,
  plan,
  serveInMemory,
} from "../../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";

async function run(line: string, overrides: FakeAnswers = {}) {
  const agent = fakeAgent(overrides);
  return { agent, ...await runInMemory(line.split(" "), { connection: serveInMemory(agent) }) };
}

Deno.test("every service change with --dry-run prints the same plan as service plan", async () => {
  const { stdout: expected } = await run("service plan hello tiny");
  const changes = ["restart", "restart hello web-0", "stop", "start", "delete", "rollback"];
  const lines = changes.map((each) => `service ${each}${each.includes(" ") ? "" : " hello"}`);
  for (const line of [...lines, "service scale hello web=2"]) {
    const { code, stdout, stderr, agent } = await run(`${line} --dry-run`);
    assert.deepEqual([code, stdout, stderr], [0, expected, ""], line);
    assert.equal(agent.calls.length, 1, line);
    assert.match(JSON.stringify(agent.calls), /"dryRun":true|services\.plan/, line);
  }
  const json = await run("service restart hello --dry-run -o json");
  const { saved: _, ...shown } = plan;
  const { hosts, ...rest } = JSON.parse(json.stdout);
  assert.deepEqual({ ...rest, hosts: shown.hosts }, shown);
  assert.equal(hosts[0].steps[0].text, "write /units/web.service (0644)");
});

Deno.test("a host change with --dry-run prints the plans of the affected services", async () => {
  const drain = await run("host drain alpha --dry-run");
  assert.match(drain.stdout, /^Plan for "hello", a new service\n/);
  assert.deepEqual(drain.agent.calls.at(-1), [
    "hosts.change",
    "alpha",
    { drained: true, dryRun: true },
  ]);
  const cordon = await run("host cordon alpha --dry-run");
  assert.equal(cordon.stdout, 'No service changes if host "alpha" is cordoned\n');
  assert.equal((await run("host drain alpha --dry-run -o name")).stdout, "web-0\n");
  const { plans } = JSON.parse((await run("host drain alpha --dry-run -o json")).stdout);
  assert.deepEqual([plans.length, plans[0].saved], [1, undefined]);
});

Deno.test("--dry-run fails with advice to upgrade if the agent is too old to support it", async () => {
  const what = 'Invalid body of the request: Unrecognized key: "dryRun"';
  const refuse = () => fail("API_BAD_REQUEST", { what, where: { path: "body" } });
  const answers = { services: { restart: refuse }, hosts: { change: refuse } };
  for (const line of ["service restart hello", "host cordon alpha"]) {
    const { code, stderr } = await run(`${line} --dry-run`, answers);
    assert.notEqual(code, 0);
    assert.match(
      stderr,
      /cannot preview this change with --dry-run\n.*older version of Khutulun\n.*install/,
    );
  }
});

Deno.test("service plan -o wide shows a diff for a file that already exists", async () => {
  const [host] = plan.hosts;
  const [write] = host.steps;
  const steps = [{ ...write, before: "[Service]\nA=a\n" }];
  const { stdout } = await run("service plan hello -o wide", {
    services: { plan: () => Promise.resolve({ ...plan, hosts: [{ ...host, steps }] }) },
  });
  assert.match(
    stdout,
    /write \/units\/web.service \(0644\)\n {9}\[Service\]\n {7}- A=a\n {7}\+ A=b\n/,
  );
});

Deno.test("service inputs shows the inputs and the nodes that can be scaled", async () => {
  const { stdout } = await run("service inputs hello");
  assert.equal(
    stdout.replaceAll(/ +\n/g, "\n"),
    [
      "INPUT     VALUE         TYPE                                DEFAULT     DESCRIPTION",
      "greeting  Good morning  string, one of Hello, Good morning  Hello       What the page says",
      "owner     jane          string                              (required)  -",
      "",
      "NODE    INSTANCES  CAN BE SCALED",
      'client  1          no: Policy "all" requires one instance on each host',
      "web     3          yes, to 2 or more",
      "",
    ].join("\n"),
  );
  assert.equal((await run("service inputs hello -o name")).stdout, "greeting\nowner\n");
  assert.equal(JSON.parse((await run("service inputs hello -o json")).stdout).inputs.length, 2);
});
