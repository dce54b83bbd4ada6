import assert from "node:assert/strict";
import type { AttachCommand } from "../../../agent/mod.ts";
import {
  fakeAgent,
  type FakeAnswers,
  fakeProcess,
  serveInMemory,
} from "../../../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";

const said: Readonly<Record<string, string>> = {
  "web-0": "2026-01-02T03:00:01.000Z one\n2026-01-02T03:00:03.000Z three\n",
  "web-1": "2026-01-02T03:00:02.000Z two\n",
};

/** Runs a command line against a fake agent whose service has two instances with log lines. */
async function run(line: string, world: FakeCliOptions = {}, overrides: FakeAnswers = {}) {
  const agent = fakeAgent({
    services: {
      logs: (_ref, instance) =>
        Promise.resolve(
          Object.keys(said).filter((each) => instance === undefined || each === instance)
            .map((each): AttachCommand => ({ instance: each, argv: [], env: {}, lines: "timed" })),
        ),
    },
    ...overrides,
  });
  const connection = serveInMemory(agent, {
    attach: ({ instance }) => fakeProcess(said[instance]),
  });
  return { agent, ...await runInMemory(line.split(" "), { connection, ...world }) };
}

Deno.test("service logs merges the lines of all instances, prefixed with time and instance name", async () => {
  assert.equal(
    (await run("service logs hello")).stdout,
    [
      "2026-01-02T03:00:01.000Z web-0 | one",
      "2026-01-02T03:00:02.000Z web-1 | two",
      "2026-01-02T03:00:03.000Z web-0 | three",
      "",
    ].join("\n"),
  );
  assert.equal(
    (await run("service logs hello --no-times")).stdout,
    "web-0 | one\nweb-1 | two\nweb-0 | three\n",
  );
});

Deno.test("service logs prints a single instance's lines unchanged when piped", async () => {
  assert.equal((await run("service logs hello web-1")).stdout, "two\n");
  const timed = "2026-01-02T03:00:02.000Z two\n";
  assert.equal((await run("service logs hello web-1 --times")).stdout, timed);
  const env = { NO_COLOR: "1" };
  assert.equal((await run("service logs hello web-1", { isTerminal: true, env })).stdout, timed);
});

Deno.test("service logs passes --since and --lines to the agent", async () => {
  const asked = async (words: string) =>
    (await run(`service logs hello ${words}`.trim())).agent.calls[0][3];
  const none = { lines: undefined, since: undefined, follow: false, here: undefined };
  assert.deepEqual(await asked(""), none);
  assert.deepEqual(await asked("--lines 5"), { ...none, lines: 5 });
  assert.deepEqual(await asked("--since 5m"), { ...none, since: "2026-01-02T03:00:05.000Z" });
  const { code, stderr, agent } = await run("service logs hello --since soon");
  assert.deepEqual([code, agent.calls], [2, []]);
  assert.match(stderr, /"soon" for --since/);
});

Deno.test("service logs --since warns about instances whose logs have no timestamps", async () => {
  const untimed = { instance: "web-1", argv: [], env: {} };
  const { stdout, stderr } = await run("service logs hello --since 1h", {}, {
    services: { logs: () => Promise.resolve([untimed]) },
  });
  assert.equal(stdout, `web-1 | ${said["web-1"]}`);
  assert.equal(stderr, "The log of web-1 has no times: showing its last lines\n");
});

Deno.test("-n with a number suggests the option for a count, unless a namespace has that name", async () => {
  for (const name of ["hello", "team-a/hello"]) {
    const { code, stderr } = await run(`service logs ${name} -n 5`);
    assert.equal(code, 4);
    assert.match(
      stderr,
      new RegExp(`no namespace "5"[^]*khutulun service logs ${name} --lines 5\n`),
    );
  }
  const five = { name: "5", services: 1, templates: 0, profiles: 0, plugins: 0 };
  const there = await run("service logs hello -n 5", {}, {
    namespaces: () => Promise.resolve([five]),
  });
  assert.deepEqual(there.agent.calls[1][1], { namespace: "5", service: "hello" });
  const events = await run("event list -n 5", {}, { events: () => Promise.resolve([]) });
  assert.equal(events.code, 0);
  assert.match(events.stderr, /There are no events\n.*--limit 5\n$/);
});
