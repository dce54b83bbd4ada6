/** Tests copies between simulated hosts, with a crash or a full disk injected at each step. */
import assert from "node:assert/strict";
import { ProblemError } from "../base/mod.ts";
import {
  Faults,
  MemoryDisk,
  MemoryFiles,
  MemoryTrees,
  type StopMoment,
  VirtualClock,
} from "../sim/mod.ts";
import { type CopyRequest, CopySource, type CopyTarget, IncomingCopy } from "./mod.ts";

const signal = new AbortController().signal;
const target: CopyTarget = { id: "7f3c", path: "/srv/db", notes: "/own/copies/7f3c" };

/** Two simulated hosts: a source with a directory, and a target that copies it and can be restarted. */
class Scene {
  readonly clock = new VirtualClock();
  readonly source = new MemoryDisk(() => this.clock.nowMs());
  readonly copy = new MemoryDisk(() => this.clock.nowMs());
  readonly asked: CopyRequest["ask"][] = [];
  /** The mount point of the file system that holds the copy. */
  mountedAt = "/srv";

  constructor() {
    this.source.makeDirectory("/data/journal", 0o750, true);
    this.copy.makeDirectory("/srv", 0o755, true);
    this.write("base", "one");
    this.write("journal/1", "old");
    this.write("journal/2", "new");
    this.source.link("/data/base", "/data/base.link");
    this.source.symlink("/etc", "/data/etc");
    this.source.syncAll();
    this.copy.syncAll();
  }

  write(name: string, text: string): void {
    this.source.removeAll(`/data/${name}`);
    this.source.writeNew(`/data/${name}`, new TextEncoder().encode(text), 0o640);
  }

  /** Simulates a program that modifies the source between two rounds. */
  goOn(): void {
    this.source.remove("/data/journal/1");
    this.write("journal/3", "newest");
    this.source.remove("/data/etc");
    this.source.makeDirectory("/data/etc", 0o755, false);
    this.write("etc/passwd", "of the service");
  }

  live(faults = new Faults({ clock: this.clock })): IncomingCopy {
    const far = partsOf(this.source, this.clock, new Faults({ clock: this.clock }));
    const source = new CopySource(
      far,
      (id) => Promise.resolve(id === "7f3c" ? { path: "/data" } : undefined),
    );
    const ask = (request: CopyRequest) => {
      this.asked.push(request.ask);
      return source.answer("7f3c", request);
    };
    const mountsAt = () =>
      Promise.resolve({ at: this.mountedAt, isMount: false, isInMemory: false, below: [] });
    return new IncomingCopy({ ...partsOf(this.copy, this.clock, faults), mountsAt, ask }, target);
  }

  texts(): readonly unknown[] {
    return [withFacts(this.source, "/data"), withFacts(this.copy, "/srv/db")];
  }
}

function partsOf(disk: MemoryDisk, clock: VirtualClock, faults: Faults) {
  const files = new MemoryFiles(disk, faults);
  return {
    clock,
    files,
    openTrees: (signal: AbortSignal) => new MemoryTrees(files, faults, signal),
    mountsAt: () => Promise.resolve({ isMount: false, isInMemory: false, below: [] }),
  };
}

/** Returns the content and metadata of all files, for comparing a copy with its source. */
function withFacts(disk: MemoryDisk, path: string): unknown {
  return Object.entries(disk.texts(path)).map(([at, text]) => {
    const { kind, mode, modifiedMs, links } = disk.stat(at)!;
    return [at.slice(path.length), text, kind, mode, modifiedMs, links];
  });
}

/** Runs all copy steps of a move, resuming an earlier attempt if one was interrupted. */
async function move({ clock }: Scene, copy: IncomingCopy): Promise<void> {
  await copy.check(signal);
  await copy.unplace();
  await copy.round(signal);
  await clock.sleep(10_000); // lets the copied files age, so that they are not sent again
  await copy.round(signal, { isLast: true });
  await copy.compare(signal);
  await copy.place();
  await copy.forget();
}

Deno.test("IncomingCopy creates an identical copy and renames it to the destination", async () => {
  const scene = new Scene();
  await scene.clock.run(move(scene, scene.live()));
  const [source, copy] = scene.texts();
  assert.deepEqual(copy, source);
  assert.deepEqual(scene.copy.list("/srv"), ["db"]);
  assert.deepEqual(scene.copy.list("/own/copies"), []);
});

for (const moment of ["before", "torn", "after", "power"] as const) {
  Deno.test(`IncomingCopy resumes after a crash at any file operation (crash mode: ${moment})`, async () => {
    let effect = 1;
    while (await surviveCut(effect, moment)) effect++;
    assert.ok(effect > 40, `only ${effect} effects`);
  });
}

/**
 * Crashes the target host at the given operation, then restarts it to finish the copy. Returns `false` if the copy has
 * fewer operations.
 */
async function surviveCut(effect: number, moment: StopMoment | "power"): Promise<boolean> {
  const scene = new Scene();
  const { clock, copy } = scene;
  const stopAt = { effect, moment: moment === "power" ? "after" as const : moment };
  const faults = new Faults({ clock, stopAt });
  await clock.run(Promise.race([move(scene, scene.live(faults)), faults.stopped()]));
  if (!faults.isStopped) return false;
  if (moment === "power") copy.powerLoss();
  const isForgotten = copy.find(`${target.notes}/copy.json`) === undefined;
  const isOver = isForgotten && copy.find(target.path) !== undefined;
  const where = `${moment} ${faults.effects.at(-1)}`;
  if (!isOver) {
    scene.goOn();
    await clock.run(move(scene, scene.live()));
    assert.deepEqual(copy.list("/srv"), ["db"], where);
  }
  const [wanted, made] = scene.texts();
  assert.deepEqual(made, wanted, where);
  return true;
}

Deno.test("IncomingCopy starts no second copy while its disk is unmounted, and resumes after the disk is mounted again", async () => {
  const scene = new Scene();
  const { clock, copy } = scene;
  const copying = scene.live();
  const unmount = () => {
    scene.mountedAt = "/";
    copy.rename("/srv", "/hidden");
    copy.makeDirectory("/srv", 0o755, false);
  };
  const mount = () => {
    scene.mountedAt = "/srv";
    assert.deepEqual(copy.list("/srv"), []);
    copy.removeDirectory("/srv");
    copy.rename("/hidden", "/srv");
  };
  const refused = async () => {
    unmount();
    const steps = [() => copying.round(signal), () => copying.place(), () => copying.discard()];
    for (const step of steps) {
      await clock.run(assert.rejects(
        step,
        (error) => error instanceof ProblemError && error.problem.code === "COPY_UNMOUNTED",
      ));
    }
    mount();
  };
  await clock.run(copying.round(signal));
  await refused();
  await clock.run(copying.round(signal, { isLast: true }));
  await clock.run(copying.place());
  await refused();
  const [source, copied] = scene.texts();
  assert.deepEqual(copied, source);
});

Deno.test("IncomingCopy removes the partial copy if the disk fills up at any step", async () => {
  for (let skip = 0;; skip++) {
    const scene = new Scene();
    const faults = new Faults({ clock: scene.clock });
    const operations = ["unpack", "sort", "writeNew", "makeDirectory"];
    faults.add({ operations, skip, times: 1, fault: { fail: "ENOSPC" } });
    const error = await scene.clock.run(
      move(scene, scene.live(faults)).then(() => undefined, (it) => it),
    );
    if (error === undefined) return assert.ok(skip > 10);
    assert.ok(error instanceof ProblemError, String(error?.stack));
    assert.equal(error.problem.code, "COPY_DISK_FULL");
    assert.deepEqual(scene.copy.list("/srv"), []);
    assert.deepEqual(scene.copy.texts("/own"), {});
  }
});
