import assert from "node:assert/strict";
import { IsolatedFiles } from "../../core/platform/mod.ts";
import { FileError } from "../../core/ports/mod.ts";
import { eventually } from "../support/eventually.ts";

/** The deadline includes the start of a worker, which is slow on a busy machine. */
const deadlineMs = 4_000;

/** A FIFO stands for a mount that hangs: opening it for reading blocks in the kernel until somebody writes. */
async function withFifo(work: (fifo: string, directory: string) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir();
  const fifo = `${directory}/fifo`;
  await new Deno.Command("mkfifo", { args: [fifo] }).output();
  try {
    await work(fifo, directory);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** Lets every reader that hangs on the FIFO go on. */
async function unblock(fifo: string): Promise<void> {
  const file = await Deno.open(fifo, { write: true }); // Waits for the reader.
  file.close();
}

async function codeOf(work: Promise<unknown>): Promise<string> {
  return await work.then(
    () => "answered",
    (error) => error instanceof FileError ? error.code : "?",
  );
}

Deno.test("IsolatedFiles gives a hung operation and those behind it up at the deadline, and goes on", () =>
  withFifo(async (fifo, directory) => {
    const changes: boolean[] = [];
    const isolated = new IsolatedFiles({
      deadlineMs,
      onChange: (isIsolated) => void changes.push(isIsolated),
    });
    try {
      const hung = codeOf(isolated.files.readText(fifo));
      const behind = codeOf(isolated.files.list(directory));
      let ticks = 0;
      const ticking = setInterval(() => ticks++, 10);
      assert.equal(await hung, "ETIMEDOUT");
      assert.equal(await behind, "ETIMEDOUT");
      clearInterval(ticking);
      assert.ok(ticks > 3, "the process went on while the operation hung");
      assert.equal(isolated.isIsolated, true);
      assert.equal(await codeOf(isolated.files.list(directory)), "ETIMEDOUT");
      await unblock(fifo);
      await eventually(async () => await codeOf(isolated.files.list(directory)) === "answered");
      assert.deepEqual(changes, [true, false]);
      assert.deepEqual(await isolated.files.list(directory), ["fifo"]);
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles does not take a file system for hung that answers many looks slowly", () =>
  withFifo(async (_, directory) => {
    const paths = Array.from({ length: 10 }, (_, index) => `${directory}/slow${index}`);
    await new Deno.Command("mkfifo", { args: paths }).output();
    const isolated = new IsolatedFiles({ deadlineMs });
    try {
      const read = Promise.all(paths.map((path) => codeOf(isolated.files.readText(path))));
      for (const path of paths) {
        const file = await Deno.open(path, { write: true }); // waits for who reads it
        await new Promise((resolve) => setTimeout(resolve, deadlineMs / 8));
        file.close();
      }
      assert.deepEqual(await read, paths.map(() => "answered"));
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles gets much text in several messages", async () => {
  const directory = await Deno.makeTempDir();
  const text = "x".repeat(1_024 * 1_024);
  await Deno.writeTextFile(`${directory}/large`, text);
  const lengths: number[] = [];
  const isolated = new IsolatedFiles({
    startWorker: () => {
      const url = new URL("../../core/platform/files_worker.ts", import.meta.url);
      const worker = new Worker(url, { type: "module" });
      worker.addEventListener("message", ({ data }) => lengths.push(data.length ?? 0));
      return worker;
    },
  });
  try {
    const reads = Array.from({ length: 10 }, () => isolated.files.readText(`${directory}/large`));
    assert.ok((await Promise.all(reads)).every((each) => each === text));
    assert.equal(lengths.reduce((sum, each) => sum + each, 0), 10);
    assert.ok(Math.max(...lengths) <= 4, `files in each message: ${lengths}`);
  } finally {
    isolated.close();
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("IsolatedFiles lets go of the locks of a worker that hung", () =>
  withFifo(async (fifo, directory) => {
    const isolated = new IsolatedFiles({ deadlineMs });
    try {
      const lock = await isolated.locks.tryLock(`${directory}/lock`);
      assert.ok(lock);
      assert.equal(await codeOf(isolated.files.readText(fifo)), "ETIMEDOUT");
      await lock.release();
      await unblock(fifo);
      const other = new IsolatedFiles();
      try {
        await eventually(async () => {
          const taken = await other.locks.tryLock(`${directory}/lock`);
          await taken?.release();
          return taken !== undefined;
        });
      } finally {
        other.close();
      }
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles refuses what comes after close()", async () => {
  const isolated = new IsolatedFiles();
  isolated.close();
  assert.equal(await codeOf(isolated.files.list("/")), "ETIMEDOUT");
});

Deno.test("IsolatedFiles replaces workers that die, however many", async () => {
  let deaths = 0;
  const isolated = new IsolatedFiles({
    retryMs: 10,
    startWorker: () => {
      const dying = "data:text/javascript,throw new Error('dead')";
      const sound = new URL("../../core/platform/files_worker.ts", import.meta.url);
      return new Worker(deaths++ < 4 ? dying : sound, { type: "module" });
    },
  });
  try {
    await eventually(async () => await codeOf(isolated.files.list("/")) === "answered");
    assert.ok(deaths > 4);
  } finally {
    isolated.close();
  }
});
