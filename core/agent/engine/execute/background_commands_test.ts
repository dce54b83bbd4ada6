import { deepEqual, equal, rejects } from "node:assert/strict";
import { ProblemError } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { CommandResult } from "../../../ports/mod.ts";
import { VirtualClock } from "../../../sim/mod.ts";
import { Bus } from "../../runtime/context/bus.ts";
import { BackgroundCommandTracker } from "./background_commands.ts";

const done: CommandResult = { exit: 0, stdout: "", stderr: "", truncated: false };
const argv = ["pull", "web"];
const step: Step = {
  key: "pull web",
  item: "web-0",
  why: "pull the image web",
  needs: [],
  owns: [],
  timeoutMs: 3_600_000,
  do: { exec: { argv, lasting: true } },
};

Deno.test("run() restarts a background command that was being cancelled for another service", async () => {
  const clock = new VirtualClock();
  const bus = new Bus();
  let begun = 0;
  const commands = new BackgroundCommandTracker({
    clock,
    bus,
    background: {
      list: () => Promise.resolve([]),
      start: ({ note }) =>
        Promise.resolve({
          note,
          ageMs: 0,
          // The command takes ten seconds to stop.
          wait: async ({ stop }) => {
            begun++;
            const isAborted = await clock.sleep(60_000, stop).then(() => false, () => true);
            if (!isAborted) return done;
            await clock.sleep(10_000);
            return { ...done, exit: undefined, failure: "aborted" };
          },
        }),
    },
    recorder: { record: () => Promise.resolve() },
  });
  const [one, other] = ["one", "other"].map((service) => ({ namespace: "default", service }));
  const run = (ref: typeof one) =>
    commands.run(
      step,
      { argv, timeoutMs: step.timeoutMs },
      { ref, isRemoval: false },
      new AbortController().signal,
    );
  const isLasting = (error: unknown) =>
    error instanceof ProblemError && error.problem.code === "AGENT_STEP_LASTS";
  const ended: string[] = [];
  bus.listen((each) => {
    if (each.kind === "ended") ended.push(each.ref.service);
  });
  await clock.run(rejects(run(one), isLasting));
  const over = commands.end(one, () => true);
  await clock.run(rejects(run(other), isLasting));
  await clock.run(over);
  deepEqual(ended, ["other"]);
  await clock.run(rejects(run(other), isLasting));
  equal(begun, 2);
  await clock.advance(60_000);
  deepEqual(await clock.run(run(other)), done);
  equal(begun, 2);
});

Deno.test("each service that shares a command gets the reports of its own step", async () => {
  const clock = new VirtualClock();
  const bus = new Bus();
  const reports = { one: [], other: [] };
  const commands = new BackgroundCommandTracker({
    clock,
    bus,
    background: {
      list: () => Promise.resolve([]),
      start: ({ note }) =>
        Promise.resolve({
          note,
          ageMs: 0,
          wait: async ({ onLine }) => {
            await clock.sleep(30_000);
            onLine("copying");
            await clock.sleep(50_000);
            return done;
          },
        }),
    },
    recorder: {
      record: ({ data, item, ref }) =>
        Promise.resolve(void reports[ref.namespace].push(`event ${item} ${data.step}`)),
    },
  });
  bus.listen(({ kind, progress, ref }) => {
    if (kind === "progress") reports[ref.namespace].push(`${progress.item} ${progress.message}`);
  });
  const refOf = (namespace) => ({ namespace, service: "shop" });
  const run = (name) =>
    commands.run(
      { ...step, item: `${name}-0`, why: `pull for ${name}` },
      { argv, timeoutMs: step.timeoutMs },
      { ref: refOf(name), isRemoval: false, progress: { generation: 1, done: 0, total: 1 } },
      new AbortController().signal,
    ).catch(({ problem }) => reports[name].push(`${problem.where.subject} ${problem.what}`));
  for (const name of ["one", "other"]) await clock.run(run(name));
  await clock.advance(60_000);
  for (const name of ["other", "one", "other"]) await clock.run(run(name));
  await clock.run(commands.end(refOf("one"), () => true));
  await clock.run(commands.end(refOf("other"), () => true, 2));
  for (const [name, lines] of Object.entries(reports)) {
    const own = new RegExp(`^(event )?${name}-0 .*pull for ${name}`);
    deepEqual(lines.filter((line) => !own.test(line)), []);
    equal(lines.filter((line) => line.startsWith("event")).length, 1);
  }
});

Deno.test("run() starts no setup command of an item while its removal command runs", async () => {
  const clock = new VirtualClock();
  const bus = new Bus();
  const log = [];
  bus.listen(({ kind }) => kind === "ended" && log.push(kind));
  const commands = new BackgroundCommandTracker({
    clock,
    bus,
    background: {
      list: () => Promise.resolve([]),
      start: ({ argv: [name], note }) => {
        log.push(name);
        const wait = () => clock.sleep(name === "delete" ? 20_000 : 1).then(() => done);
        return Promise.resolve({ note, ageMs: 0, wait });
      },
    },
    recorder: { record: () => Promise.resolve() },
  });
  const run = (name, item = "web-0") =>
    clock.run(commands.run(
      { ...step, key: name, item, why: name, do: { exec: { argv: [name], lasting: true } } },
      { argv: [name], timeoutMs: step.timeoutMs },
      { ref: { namespace: "default", service: "shop" }, isRemoval: name === "delete" },
      new AbortController().signal,
    ));
  const waitsForDelete = ({ problem }) =>
    problem.code === "AGENT_STEP_LASTS" && problem.what.includes("delete");
  await rejects(run("delete"), waitsForDelete);
  await rejects(run("configure"), waitsForDelete);
  deepEqual(await run("pull", "db-0"), done);
  await clock.advance(20_000);
  deepEqual(await run("create"), done);
  deepEqual(log, ["delete", "pull", "ended", "create"]);
});
