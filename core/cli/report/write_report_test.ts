import { doesNotMatch, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { fail } from "../../base/mod.ts";
import { lineLogger } from "../../platform/logger.ts";

const ref = { namespace: "default", service: "shop" };

function runProgram() {
  let text =
    "2026-01-02T03:04:05+0000 systemd[1]: khutulun.service: Failed with result 'oom-kill'.\n";
  const write = (line) =>
    text += `2026-01-02T03:04:05+0000 khutulun[7]: ${line.replace(/^<\d>/, "")}`;
  const { log } = lineLogger({ form: "journal", write });
  log("info", "Audit", { what: "exec", command: 'psql "a host=PRIVATE"' });
  log("warning", "Cannot start web-0", { ...ref, why: "PRIVATE permission denied" });
  log("warning", "Cannot send an alert", { why: "No answer from https://chat.test/PRIVATE" });
  log("info", "Step 1 failed: password=PRIVATE\nPRIVATE", ref);
  log("info", "Step 2 failed: psql host=PRIVATE", ref);
  log("info", 'Gossip: host "alpha" is suspect');
  text += "2026-01-02T03:04:05+0000 podman[9]: container start (name=a, type=PRIVATE)\n";
  write("error: Uncaught (in promise) TypeError: x is not a function\n");
  write("    at run (file:///main.js:1:20)\n");
  const bytes = new TextEncoder().encode(`${text}     PRIVATE\n`);
  return Promise.resolve({
    exit: 0,
    sizeBytes: bytes.length,
    readPart: () => Promise.resolve(bytes),
  });
}

async function report(connection, ...more) {
  const run = await runInMemory(["doctor", "--report", "r.txt", ...more], {
    connection,
    runProgram,
  });
  return { ...run, text: [...run.written.values()].join() };
}

Deno.test("a report has versions, checks, events and the log, but no text of users", async () => {
  const agent = fakeAgent();
  const [request] = await agent.services.history(ref);
  agent.services.history = () =>
    Promise.resolve([{ ...request, inputs: { pin: 4711, users: [{ key: "PRIVATE-1" }] } }]);
  agent.doctor = () =>
    Promise.resolve([{ check: "ports", status: "failed", message: "4711 is held by PRIVATE-1" }]);
  agent.events = () =>
    Promise.resolve([
      'web-0 of "shop" changes: A was PRIVATE',
      'Cannot run "echo "PRIVATE" x"',
      "web-0 exited with code 3\nPRIVATE ENOSPC",
    ].map((message) => ({
      ...ref,
      id: "1",
      at: "2026-01-02T03:04:05Z",
      host: "alpha",
      type: "failed",
      message,
      data: { why: "PRIVATE" },
    })));
  const { code, text, stderr } = await report(serveInMemory(agent));
  equal(code, 0, stderr);
  doesNotMatch(text, /PRIVATE|4711|Not included/);
  match(text, /== Hosts\nalpha +alive +\d/);
  match(text, /Gossip: host "alpha" is suspect/);
  match(text, /failed +ports +\[redacted\] is held/);
  match(text, /web-0 of "shop" changes \[omitted\]/);
  match(text, /exited with code 3 \[omitted; mentions ENOSPC\]/);
});

Deno.test("a report cuts the messages of failed checks if an input's value is unknown", async () => {
  const [request] = await fakeAgent().services.history(ref);
  const histories = [
    () => fail("API_AGENT_NOT_RUNNING", { what: "No agent runs" }),
    ...["(hidden)", "a [redacted]"].map((key) => () =>
      Promise.resolve([{ ...request, inputs: { key } }])
    ),
  ];
  for (const history of histories) {
    const agent = fakeAgent();
    agent.services.history = history;
    agent.doctor = () =>
      Promise.resolve([
        { check: "commands", status: "ok", message: "Installed: sh" },
        { check: "images", status: "warning", message: "Not published: PRIVATE timed out" },
      ]);
    const { text } = await report(serveInMemory(agent));
    match(text, /Installed: sh\n.*Not published \[omitted; mentions timed out\]/);
  }
});

Deno.test("without an agent, a report has the log and names the missing parts", async () => {
  const fetch = () => fail("API_AGENT_NOT_RUNNING", { what: "No agent runs" });
  const { code, text, stderr } = await report({ ...serveInMemory(fakeAgent()), fetch });
  equal(code, 0);
  match(stderr, /Not included \(Agent, .*Events\): No agent runs/);
  doesNotMatch(text, /PRIVATE/);
  match(text, /oom-kill[^]*what=exec[^]*service=shop why=.*permission denied/);
  match(text, /TypeError: x is not a function\n.*main.js:1:20/);
});

Deno.test("a report does not mix in the log of another agent, and has no other format", async () => {
  const connection = serveInMemory(fakeAgent());
  match((await report(connection, "--root", "/other")).text, /== Agent log\nNot included/);
  const { code, text } = await report(connection, "-o", "json");
  equal(code, 2);
  equal(text, "");
});

Deno.test("a report replaces only an earlier report", async () => {
  const connection = serveInMemory(fakeAgent());
  for (const [text, count] of [[(await report(connection)).text, 1], ["services: {}", 0]]) {
    const { written } = await runInMemory(["doctor", "--report", "r.txt"], {
      connection,
      files: { "r.txt": text },
    });
    equal(written.size, count);
  }
});
