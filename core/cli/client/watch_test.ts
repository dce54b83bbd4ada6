import assert from "node:assert/strict";
import { fail } from "../../base/mod.ts";
import type { Connection } from "../../api/mod.ts";
import type { ApiHandlers, ServiceView } from "../../agent/mod.ts";
import type { AttachedProcess } from "../../ports/mod.ts";
import {
  fakeAgent,
  type FakeAnswers,
  fakeProcess,
  serveInMemory,
} from "../../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  interruptOnOutput,
  runInMemory,
} from "../../../tests/support/cli/fake_environment.ts";

/** The agent's responses to successive polls. Ctrl-C is pressed after the last response. */
type Answers = readonly (readonly Partial<ServiceView>[] | "away")[];

const [service] = await fakeAgent().services.list();

async function watch(line: string, answers: Answers, world: FakeCliOptions = {}) {
  const left = [...answers];
  const pressed = Promise.withResolvers<() => void>();
  const services = async (): Promise<ServiceView[]> => {
    const next = left.shift();
    if (next === "away") fail("API_AGENT_NOT_RUNNING", { what: "None is running" });
    if (next !== undefined) return next.map((each) => ({ ...service, ...each }));
    (await pressed.promise)();
    return [];
  };
  const connection = serveInMemory(fakeAgent({ services: { list: services } }));
  return await runInMemory(line.split(" "), {
    connection,
    interrupt: (press) => pressed.resolve(press),
    ...world,
  });
}

const one = { ref: { namespace: "default", service: "one" } };
const two = { ref: { namespace: "default", service: "two" } };

Deno.test("--watch in a pipe prints added, changed and deleted rows", async () => {
  const answers = [[one, two], [one, { ...two, phase: "degraded" }], [one]];
  const { code, stdout, stderr } = await watch("service list --watch", answers);
  assert.deepEqual([code, stderr], [0, ""]);
  const words = stdout.trimEnd().split("\n").map((row) => {
    const [name, phase, ...rest] = row.split(/ +/);
    return [name, phase, rest.at(-1) === "deleted"];
  });
  assert.deepEqual(words, [
    ["SERVICE", "PHASE", false],
    ["one", "ready", false],
    ["two", "ready", false],
    ["two", "degraded", false],
    ["two", "degraded", true],
  ]);
  const json = await watch("service list -w -o json", answers);
  const rows = json.stdout.trimEnd().split("\n").map((row) => JSON.parse(row));
  assert.deepEqual(rows.map(({ phase, deleted }) => [phase, deleted]), [
    ["ready", undefined],
    ["ready", undefined],
    ["degraded", undefined],
    ["degraded", true],
  ]);
  assert.equal((await watch("service list -w -o name", answers)).stdout, "one\ntwo\ntwo\ntwo\n");
});

Deno.test("--watch on a terminal redraws the table in place", async () => {
  const env = { NO_COLOR: "1" };
  const { stdout } = await watch("service list --watch", [[one, two], [one, two], [one]], {
    isTerminal: true,
    env,
  });
  const drawn = stdout.split("\r\x1b[J");
  assert.equal(drawn.length, 3, "what has not changed is not drawn");
  const [table, up] = drawn[1].split("\x1b");
  assert.match(table, /^SERVICE .*\none .*\ntwo .*\n$/);
  assert.equal(up, "[3A");
  assert.match(drawn[2], /^SERVICE .*\none .*\n$/);
});

Deno.test("--watch reports an unreachable agent, and resumes when the agent returns", async () => {
  const { code, stdout, stderr } = await watch("service list --watch -o name", [[one], "away", [
    two,
  ]]);
  assert.deepEqual([code, stdout], [0, "one\ntwo\none\n"]);
  assert.equal(stderr, "None is running. Waiting for the agent\nReconnected to the agent\n");
  const never = await watch("service list --watch", ["away"]);
  assert.deepEqual([never.code, never.stdout], [6, ""]);
});

/** Simulates an agent restart: the first agent stops after its first response, and `next` takes over. */
function restarting(first: FakeAnswers, next: FakeAnswers, log = ["", ""]): Connection {
  const agents = [
    serveInMemory(fakeAgent(first), { attach: () => lastingProcess(log[0]) }),
    serveInMemory(fakeAgent(next), { attach: () => fakeProcess(log[1]) }),
  ];
  return {
    ...agents[0],
    async fetch(address, init) {
      const response = await agents[0].fetch(address, init);
      const isStream = /logs|watch|progress/.test(address);
      if (isStream && agents.length > 1) {
        const { server } = agents.shift()!;
        setTimeout(() => server.close(), 50);
      }
      return response;
    },
  };
}

/** A fake process that prints some output, and then runs until it is killed. */
function lastingProcess(said: string): AttachedProcess {
  const output = new TransformStream<Uint8Array, Uint8Array>();
  const writer = output.writable.getWriter();
  writer.write(new TextEncoder().encode(said));
  const ended = Promise.withResolvers<number>();
  const kill = () => {
    writer.close().catch(() => {}); // the process was already killed
    ended.resolve(143);
  };
  return { ...fakeProcess(""), stdout: output.readable, exit: ended.promise, kill };
}

Deno.test("event list --watch prints the events that it missed while the agent was down", async () => {
  const [event] = await fakeAgent().events({});
  const events = ["b-1", "b-2", "c-1"].map((id) => ({ ...event, id }));
  const connection = restarting({ events: () => Promise.resolve([]) }, {
    events: ({ after }) => Promise.resolve(after === "b-1" ? events.slice(1) : events),
    async *watchEvents(_filter, signal) {
      yield events[2];
      await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    },
  });
  const { code, stdout } = await runInMemory(["event", "list", "--watch", "-o", "name"], {
    connection,
    ...interruptOnOutput(/c-1/),
  });
  assert.deepEqual([code, stdout], [0, "b-1\nb-2\nc-1\n"]);
});

Deno.test("event list --watch --since first prints the past events since that time", async () => {
  const [event] = await fakeAgent().events({});
  const events = [0, 1, 2, 3].map((hour) => ({
    ...event,
    id: `b-${hour}`,
    at: `2026-01-02T0${hour}:00:00.000Z`,
  }));
  const watched = async (options: string) => {
    const agent = fakeAgent({
      events: () => Promise.resolve(events.slice(0, 3)),
      async *watchEvents(_filter, signal) {
        yield events[3];
        await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
      },
    });
    const args = `event list --watch -o name ${options}`.trim().split(" ");
    const world = { connection: serveInMemory(agent), ...interruptOnOutput(/b-3/) };
    return (await runInMemory(args, world)).stdout;
  };
  assert.equal(await watched("--since 2026-01-02T01:00Z"), "b-1\nb-2\nb-3\n");
  assert.equal(await watched("--since 2026-01-02T01:00Z --limit 1"), "b-2\nb-3\n");
  assert.equal(await watched(""), "b-3\n");
});

Deno.test("event list supports --summary and --since", async () => {
  const [event] = await fakeAgent().events({});
  const events = ["01:00", "03:00"].map((time) => ({ ...event, at: `2026-01-02T${time}:00.000Z` }));
  const run = async (...words: string[]) => {
    const agent = fakeAgent({ events: () => Promise.resolve(events) });
    const connection = serveInMemory(agent);
    const { stdout } = await runInMemory(["event", "list", ...words], { connection });
    return { stdout, asked: agent.calls[0] };
  };
  const since = "2026-01-02T02:00:00Z";
  const { stdout, asked } = await run("shop", "--summary", "--since", since);
  assert.match(stdout, /^AT +STATE +WHAT +MORE\n\S+ +ready +hello was deployed/);
  const ref = { namespace: "default", service: "shop" };
  assert.deepEqual(asked, ["stories", { ref, limit: 1_000, after: "2026-01-02T02:00:00.000Z" }]);
  assert.equal((await run("--since", since)).stdout.trim().split("\n").length, 2);
  assert.equal((await run()).stdout.trim().split("\n").length, 3);
});

Deno.test("event list --summary --watch shows the newest summaries, and marks none as deleted", async () => {
  const [story] = await fakeAgent().stories({});
  const stories = Array.from(
    { length: 60 },
    (_, at) => ({ ...story, id: `${at}`, title: `t${at}.` }),
  );
  const watched = async (isTerminal: boolean) => {
    let looks = 0;
    const pressed = Promise.withResolvers<() => void>();
    const answer = async () => {
      if (++looks === 3) (await pressed.promise)();
      return stories.slice(looks - 1, looks + 49).toReversed();
    };
    const { stdout } = await runInMemory(["event", "list", "--summary", "--watch"], {
      connection: serveInMemory(fakeAgent({ stories: answer })),
      interrupt: (press) => pressed.resolve(press),
      isTerminal,
    });
    return stdout;
  };
  const piped = await watched(false);
  assert.match(piped, / t0\..* t50\./s);
  assert.doesNotMatch(piped, /deleted/);
  const drawn = await watched(true);
  assert.match(drawn, / t49\..* t50\./s);
  assert.doesNotMatch(drawn, / t1\.|more lines/);
});

Deno.test("service logs --follow resumes at the same position after an agent restart", async () => {
  const lines = ["01.000Z a", "02.000Z b", "03.000Z c"].map((each) => `2026-01-02T03:00:${each}\n`);
  const asked: unknown[] = [];
  const logs: ApiHandlers["services"]["logs"] = (_ref, _instance, options) => {
    asked.push(options.since);
    return Promise.resolve([{ instance: "web-0", argv: [], env: {}, lines: "timed" }]);
  };
  const follow = restarting({ services: { logs } }, { services: { logs } }, [
    lines.slice(0, 2).join(""),
    lines.slice(1).join(""),
  ]);
  const { stdout } = await runInMemory(["service", "logs", "hello", "web-0", "-f"], {
    connection: follow,
  });
  assert.equal(stdout, "a\nb\nc\n");
  assert.deepEqual(asked, [undefined, "2026-01-02T03:00:00.000Z"]);
});

Deno.test("service deploy does not mistake an agent restart for a completed deploy", async () => {
  const said = (kind: "phase" | "settled") => ({ at: "", kind, message: kind, done: 1, total: 1 });
  let isSettled = false;
  const connection = restarting({
    services: {
      async *follow(_ref, _generation, signal) {
        yield said("phase");
        await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
      },
    },
  }, {
    services: {
      async *follow() {
        isSettled = true;
        yield said("settled");
      },
    },
  });
  const { code, stdout, stderr } = await runInMemory(["service", "deploy", "hello", "tiny"], {
    connection,
  });
  assert.deepEqual([code, isSettled], [0, true], stderr);
  assert.match(stdout, /^"hello" is ready/);
  assert.match(stderr, /Waiting for the agent\nReconnected to the agent\n$/);
});

Deno.test("host list --watch in a pipe does not reprint a host if only its load changes", async () => {
  const [host] = await fakeAgent().hosts.list();
  const told = [[0.1, "alpha"], [0.9, "alpha"], [0.9, "bravo"]] as const;
  const left = [...told];
  const pressed = Promise.withResolvers<() => void>();
  const list = async () => {
    const next = left.shift();
    if (next === undefined) (await pressed.promise)();
    const [cpu, name] = next ?? told[2];
    return [{ ...host, name, load: { ...host.load!, cpu } }];
  };
  const { stdout } = await runInMemory(["host", "list", "-w", "-o", "json"], {
    connection: serveInMemory(fakeAgent({ hosts: { list } })),
    interrupt: (press) => pressed.resolve(press),
  });
  const rows = stdout.trimEnd().split("\n").map((row) => JSON.parse(row));
  assert.deepEqual(rows.map(({ name, load, deleted }) => [name, load.cpu, deleted]), [
    ["alpha", 0.1, undefined],
    ["bravo", 0.9, undefined],
    ["alpha", 0.9, true],
  ]);
});
