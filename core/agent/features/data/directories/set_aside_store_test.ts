import { deepEqual, equal, match, rejects } from "node:assert/strict";
import { runController } from "../../../../../tests/support/simulation/run_controllers.ts";
import { FileError } from "../../../../ports/mod.ts";
import {
  type FakeCommand,
  FakeMachine,
  FakeProcesses,
  Faults,
  MemoryFiles,
  MemoryLocks,
  RecordingLogger,
  SeededRandom,
  VirtualClock,
} from "../../../../sim/mod.ts";
import { type HostDataSpec, openLocalStore } from "../../../../store/mod.ts";
import { formatEvent } from "../../../runtime/context/event_text.ts";
import type { AgentEvent } from "../../../runtime/context/events.ts";
import type { Recorder } from "../../../runtime/context/recorder.ts";
import { SetAsideStore } from "./set_aside_store.ts";

const ref = { namespace: "default", service: "shop" };
const hourMs = 3_600_000;

/** @param commands Additional fake commands. */
function host(commands: Readonly<Record<string, FakeCommand>> = {}) {
  const clock = new VirtualClock({ startMs: Date.parse("2026-12-18T05:00:00Z") });
  const machine = new FakeMachine({ clock, systemd: "none" });
  const files = new MemoryFiles(machine.disk);
  const processes = new FakeProcesses(machine, new Faults(), {
    du: (argv) => ({
      stdout: argv.slice(argv.indexOf("--") + 1).map((each) => `4096\t${each}\n`).join(""),
    }),
    ...commands,
  });
  const full = new Faults({
    clock,
    rules: [{ operations: ["writeNew"], subject: /\/aside\//, fault: { fail: "ENOSPC" } }],
  });
  const openOwn = (disk = files) =>
    openLocalStore({
      clock,
      random: new SeededRandom("copies"),
      files: disk,
      locks: new MemoryLocks(files),
      configDirectory: "/etc/khutulun",
      directory: "/var/lib/khutulun",
      writer: { host: "alpha", boot: "b1" },
    });
  const own = openOwn();
  let told: HostDataSpec | undefined;
  let writes = 0;
  let isStateAway = false;
  const events: string[] = [];
  const life = ({ isFull = false, disk = files } = {}) =>
    new SetAsideStore({
      clock,
      files: disk,
      processes,
      logger: new RecordingLogger(),
      own: isFull ? openOwn(new MemoryFiles(machine.disk, full)) : own,
      store: {
        data: () => ({
          read: () => Promise.resolve(told),
          write: (spec) => {
            if (isStateAway) return Promise.reject(new Error("the state is away"));
            writes++;
            told = spec;
            return Promise.resolve();
          },
          remove: () => Promise.resolve(),
        }),
      },
      recorder: {
        record: (each: AgentEvent) => (events.push(formatEvent(each)), Promise.resolve()),
      } as unknown as Recorder,
      host: "alpha",
    });
  const aside = async (copies: SetAsideStore, path: string, name: string) => {
    await copies.setAside(ref, "data-0", { path, recursive: true, aside: `${path}.aside-${name}` });
    await copies.publish();
  };
  const write = async (path: string, text = "x") => {
    await files.makeDirectory(path.slice(0, path.lastIndexOf("/")), { parents: true });
    await files.writeNew(path, text);
  };
  const mount = async (...places: readonly string[]) => {
    const lines = places.map((at, id) => `${id} 1 8:${id} / ${at} rw - ext4 /dev/sd${id} rw\n`);
    await files.makeDirectory("/proc/self", { parents: true });
    await files.remove("/proc/self/mountinfo").catch(() => {});
    await files.writeNew("/proc/self/mountinfo", lines.join(""));
  };
  return {
    mount,
    clock,
    machine,
    files,
    life,
    own,
    aside,
    write,
    events,
    told: () => told,
    setStateAway: (isAway: boolean) => void (isStateAway = isAway),
    writes: () => writes,
  };
}

Deno.test("set-aside data is published with its size and expiry date", async () => {
  const { clock, files, life, aside, write, told, writes } = host();
  await write("/srv/db/log", "rows");
  await clock.run(aside(life(), "/srv/db", "c1"));
  equal(await files.readText("/srv/db.aside-c1/log"), "rows");
  deepEqual(told()?.aside, [{
    copy: "c1",
    ...ref,
    item: "data-0",
    path: "/srv/db",
    aside: "/srv/db.aside-c1",
    at: "2026-12-18T05:00:00.000Z",
    sizeBytes: 4096,
    until: "2027-01-17",
  }]);
  const before = writes();
  await clock.run(life().publish());
  equal(writes(), before, "nothing is written where nothing is new");
});

Deno.test("publishing set-aside data is retried after shared storage was unreachable", async () => {
  const { clock, life, aside, write, told, setStateAway } = host();
  const copies = life();
  const over = new AbortController();
  const running = runController(clock, copies.controller(), over.signal);
  setStateAway(true);
  await write("/srv/db/log", "rows");
  await clock.run(aside(copies, "/srv/db", "c1"));
  await clock.advance(300_000);
  setStateAway(false);
  await clock.advance(60_000);
  deepEqual(told()?.aside.map(({ copy }) => copy), ["c1"]);
  over.abort();
  await clock.run(running);
});

Deno.test("an empty directory is removed instead of set aside, and a record without a rename is dropped", async () => {
  const { clock, files, life, own, aside, write, told } = host();
  await files.makeDirectory("/srv/db", { parents: true });
  await clock.run(aside(life(), "/srv/db", "c1"));
  equal(await files.stat("/srv/db"), undefined);
  deepEqual(told()?.aside ?? [], []);
  await write("/srv/db/log");
  // The agent is killed between writing the record and renaming the directory.
  const record = { copy: "c2", ...ref, item: "data-0", path: "/srv/db", aside: "/srv/db.aside-c2" };
  await clock.run(own.aside.write({ ...record, at: "2026-12-18T05:00:00.000Z", hours: 0 }));
  deepEqual(await clock.run(life().list()), []);
  deepEqual(await clock.run(own.aside.list()), []);
});

Deno.test("set-aside data expires by the agent's running hours, regardless of the wall clock", async () => {
  const { clock, files, life, aside, write, events } = host();
  const copies = life();
  await write("/srv/db/log");
  await clock.run(aside(copies, "/srv/db", "c1"));
  const stop = new AbortController();
  const running = runController(clock, copies.controller(), stop.signal);
  await clock.advance(100 * hourMs);
  clock.stepWall(400 * 24 * hourMs); // The wall clock jumps a year ahead.
  await clock.advance(600 * hourMs);
  equal((await files.stat("/srv/db.aside-c1"))?.kind, "directory");
  await clock.advance(25 * hourMs);
  equal(await files.stat("/srv/db.aside-c1"), undefined);
  deepEqual(events, ['Deleted the data of data-0 that was set aside: "/srv/db.aside-c1"']);
  stop.abort();
  await clock.run(running);
});

Deno.test("the published age of set-aside data counts the agent's running hours, and is never too high", async () => {
  const { clock, life, aside, write, told } = host();
  const copies = life();
  const stop = new AbortController();
  const running = runController(clock, copies.controller(), stop.signal);
  const ages = () => Object.fromEntries(told()!.aside.map((each) => [each.copy, each.ageHours]));
  await write("/srv/a/log");
  await clock.run(aside(copies, "/srv/a", "a"));
  await clock.advance(0.75 * hourMs);
  await write("/srv/b/log");
  clock.stepWall(-400 * 24 * hourMs);
  await clock.run(aside(copies, "/srv/b", "b"));
  deepEqual(ages(), { a: undefined, b: undefined });
  clock.stepWall(4_000 * 24 * hourMs);
  await clock.advance(0.5 * hourMs);
  deepEqual(ages(), { a: 1, b: 0.25 });
  await clock.advance(hourMs);
  deepEqual(ages(), { a: 2, b: 1.25 });
  stop.abort();
  await clock.run(running);
});

Deno.test("a copy on an unmounted disk stays listed, and a manually deleted copy is dropped", async () => {
  const { clock, files, life, aside, write, events, mount } = host();
  const copies = life();
  await mount("/", "/srv");
  for (const path of ["/srv/db", "/var/x"]) {
    await write(`${path}/log`);
    await clock.run(aside(copies, path, path.slice(-1)));
  }
  const names = async () => (await clock.run(copies.list())).map(({ aside }) => aside);
  await files.rename("/srv/db.aside-b", "/elsewhere"); // Simulates an unmounted disk.
  await mount("/");
  await files.rename("/var/x.aside-x", "/removed");
  deepEqual(await names(), ["/srv/db.aside-b"]);
  const { stat } = files;
  files.stat = (path) => Promise.reject(new FileError("EIO", "stat", path));
  deepEqual(await names(), ["/srv/db.aside-b"], "a dead disk");
  files.stat = stat;
  deepEqual(await clock.run(copies.purge(["b"])), ["b"]);
  const stop = new AbortController();
  const running = runController(clock, copies.controller(), stop.signal);
  await clock.advance(2 * hourMs);
  deepEqual([await names(), events], [["/srv/db.aside-b"], []]);
  await files.rename("/elsewhere", "/srv/db.aside-b");
  await mount("/", "/srv");
  await clock.advance(2 * hourMs);
  deepEqual([await names(), events.length], [[], 1]);
  stop.abort();
  await clock.run(running);
});

Deno.test("a restarted agent syncs the renames of the killed agent", async () => {
  const { files, life, aside, machine } = host();
  await files.makeDirectory("/data/rows", { parents: true });
  await files.writeNew("/data/rows/row", "1");
  machine.disk.syncAll();
  const faults = new Faults({
    rules: [{ operations: ["syncDirectory"], subject: /^\/data$/, fault: { fail: "EIO" } }],
  });
  await rejects(aside(life({ disk: new MemoryFiles(machine.disk, faults) }), "/data/rows", "one"));
  await life().setAsidePending();
  machine.disk.powerLoss();
  deepEqual(await files.list("/data"), ["rows.aside-one"]);
});

Deno.test("purge() immediately deletes only the named copies", async () => {
  const { clock, files, life, aside, write, told } = host();
  const copies = life();
  for (const name of ["a", "b"]) {
    await write(`/srv/${name}/log`);
    await clock.run(aside(copies, `/srv/${name}`, name));
  }
  deepEqual(await clock.run(copies.purge(["b", "unknown"])), ["b"]);
  deepEqual(told()?.aside.map(({ copy, purging }) => [copy, purging]), [["a", undefined], [
    "b",
    true,
  ]]);
  const stop = new AbortController();
  const running = runController(clock, life().controller(), stop.signal); // The deletion continues after the agent restarts.
  await clock.advance(1_000);
  deepEqual(await files.list("/srv"), ["a.aside-a"]);
  deepEqual(told()?.aside.map(({ copy }) => copy), ["a"]);
  stop.abort();
  await clock.run(running);
});

Deno.test("purge() deletes files of a rootless container that the agent's user cannot delete", async () => {
  const podman: FakeCommand = (argv, machine) => {
    if (argv.slice(1, 4).join(" ") === "unshare rm -rf") machine.disk.removeAll(argv.at(-1)!);
    return {};
  };
  const { clock, files, life, aside, write } = host({ rm: () => ({ exit: 1 }), podman });
  const copies = life();
  await write("/srv/a/log");
  await clock.run(aside(copies, "/srv/a", "a"));
  await clock.run(copies.purge(["a"]));
  const stop = new AbortController();
  const running = runController(clock, life().controller(), stop.signal);
  await clock.advance(1_000);
  deepEqual(await files.list("/srv"), []);
  stop.abort();
  await clock.run(running);
});

Deno.test("a nested copy stays listed when its parent directory is set aside and restored", async () => {
  const { clock, files, life, aside, write } = host();
  const copies = life();
  await write("/srv/app/db/log");
  await write("/srv/app/x");
  await clock.run(aside(copies, "/srv/app/db", "in"));
  await clock.run(aside(copies, "/srv/app", "out"));
  const [inner, outer] = await clock.run(copies.list());
  equal(inner.aside, "/srv/app.aside-out/db.aside-in");
  await clock.run(copies.restore(outer, "/srv/app"));
  equal((await clock.run(copies.list()))[0].aside, "/srv/app/db.aside-in");
  deepEqual(await files.list("/srv"), ["app"]);
});

Deno.test("on a full disk, the error explains how to free space, and purging still works", async () => {
  const { clock, files, life, aside, write } = host();
  await write("/srv/old/log");
  await write("/srv/db/log");
  await clock.run(aside(life(), "/srv/old", "c1"));
  const copies = life({ isFull: true });
  const error = await clock.run(aside(copies, "/srv/db", "c2").catch((error) => error));
  match(error.problem.fix, /khutulun service delete shop --purge/);
  equal(await files.readText("/srv/db/log"), "x");
  deepEqual(await clock.run(copies.purge(["c1"])), ["c1"]);
  const stop = new AbortController();
  const running = runController(clock, copies.controller(), stop.signal);
  await clock.advance(1_000);
  deepEqual(await files.list("/srv"), ["db"]);
  stop.abort();
  await clock.run(running);
});

Deno.test("the fix for a full disk names the namespace of the service", async () => {
  const { clock, life, write } = host();
  await write("/srv/db/log");
  const effect = { path: "/srv/db", aside: "/srv/db.aside-c1" };
  const setAside = life({ isFull: true }).setAside({ ...ref, namespace: "team" }, "data-0", effect);
  const error = await clock.run(setAside.catch((error) => error));
  match(error.problem.fix, /khutulun service delete team\/shop --purge/);
});

Deno.test("a listing keeps a copy whose creation ends while the listing reads the disk", async () => {
  const { clock, files, life, write } = host();
  const [copies, stat, makeDirectory] = [
    life(),
    files.stat.bind(files),
    files.makeDirectory.bind(files),
  ];
  let listing;
  files.makeDirectory = async (path, options) => {
    if (path.includes(".aside-") && listing === undefined) {
      files.stat = (each) =>
        each === path ? stat(each).finally(() => clock.sleep(1_000)) : stat(each);
      listing = copies.list();
      await clock.sleep(1_500);
      files.stat = stat;
    }
    await makeDirectory(path, options);
  };
  const place = { path: "/srv/db", from: "backup" };
  const { copy } = await clock.run(
    copies.create(ref, "data-0", place, (aside) => write(`${aside}/log`)),
  );
  await clock.run(listing);
  deepEqual((await copies.list()).map((each) => each.copy), [copy]);
});
