import assert from "node:assert/strict";
import { PidFileWatch, systemClock, SystemProcesses } from "../../core/platform/mod.ts";
import { eventually } from "../support/eventually.ts";

const noEnds = () => ({ add: () => false, run: () => Promise.resolve(), close: () => {} });

for (
  const [how, ends] of [["", undefined], [", by polling if there are no pidfds", noEnds]] as const
) {
  Deno.test(`PidFileWatch reports only the exited processes among those that an earlier agent started${how}`, async () => {
    const directory = await Deno.makeTempDir();
    const before = new SystemProcesses(systemClock);
    const [ending, stays] = [
      await start(before, directory, "khutulun.a.web-0"),
      await start(before, directory, "khutulun.a.db-0"),
    ];
    const processes = new SystemProcesses(systemClock);
    const watch = new PidFileWatch(systemClock, processes, { directory, intervalMs: 20, ends });
    const told: (string | undefined)[] = [];
    const stop = await watch.watch((unit) => void told.push(unit));
    try {
      Deno.kill(ending.pid, "SIGKILL");
      await eventually(() => told.length > 0);
      await systemClock.sleep(60);
      assert.deepEqual(told, ["khutulun.a.web-0"]);
    } finally {
      await stop();
      await processes.end(stays, 1_000);
      await Deno.remove(directory, { recursive: true });
    }
  });
}

Deno.test("PidFileWatch reports the exit of a newly started process after its exit status is recorded", async () => {
  const directory = await Deno.makeTempDir();
  const processes = new SystemProcesses(systemClock);
  const told: (string | undefined)[] = [];
  const stop = await new PidFileWatch(systemClock, processes, { directory }).watch((unit) =>
    void told.push(unit)
  );
  try {
    const { pid } = await start(processes, directory, "khutulun.a.web-0");
    assert.deepEqual(told, []);
    Deno.kill(pid, "SIGKILL");
    await eventually(() => told.length > 0);
    assert.deepEqual(told, ["khutulun.a.web-0"]);
    const record = await Deno.readTextFile(`${directory}/khutulun.a.web-0.pid`);
    assert.match(record, /\nsignal SIGKILL\n$/);
  } finally {
    await stop();
    await Deno.remove(directory, { recursive: true });
  }
});

function start(processes: SystemProcesses, directory: string, unit: string) {
  return processes.spawnDetached({
    argv: ["sleep", "60"],
    env: {},
    logPath: `${directory}/log`,
    record: { path: `${directory}/${unit}.pid`, note: "r1" },
  });
}
