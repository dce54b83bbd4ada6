import assert from "node:assert/strict";
import { IsolatedFiles } from "../../core/platform/mod.ts";
import { FileError } from "../../core/ports/mod.ts";
import { eventually } from "../support/eventually.ts";

/** The deadline includes the start of a worker, which is slow on a busy machine. */
const deadlineMs = 4_000;

/** A FIFO simulates a hung mount: opening it for reading blocks in the kernel until a writer opens it. */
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

/** Unblocks all readers of the FIFO. */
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

Deno.test("IsolatedFiles serves other files while one operation hangs", () =>
  withFifo(async (fifo, directory) => {
    const isolated = new IsolatedFiles({ deadlineMs: 60_000 });
    try {
      const order = [];
      const [before, hung, behind, same] = [
        isolated.files.list(directory),
        isolated.files.readText(fifo),
        isolated.files.list(directory),
        isolated.files.remove(fifo),
      ].map((work, index) => codeOf(work).finally(() => order.push(index)));
      assert.deepEqual([await before, await behind], ["answered", "answered"]);
      assert.deepEqual(order, [0, 2]);
      await unblock(fifo);
      assert.deepEqual([await hung, await same], ["answered", "answered"]);
      assert.deepEqual(order, [0, 2, 1, 3]);
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles fails a hanging operation at the deadline, and those that wait for it", () =>
  withFifo(async (fifo, directory) => {
    const isolated = new IsolatedFiles({ deadlineMs: 1_500 });
    try {
      const [hung, same] = [isolated.files.readText(fifo), isolated.files.remove(fifo)].map(codeOf);
      assert.deepEqual([await hung, await same], ["ETIMEDOUT", "ETIMEDOUT"]);
      assert.equal(await codeOf(isolated.files.stat(fifo)), "ETIMEDOUT");
      await unblock(fifo);
      await eventually(async () => await codeOf(isolated.files.stat(fifo)) === "answered");
      assert.deepEqual(await isolated.files.list(directory), ["fifo"], "the removal never ran");
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles limits the number of blocked workers, and reserves one for the heartbeat", () =>
  withFifo(async (_, directory) => {
    const paths = Array.from({ length: 8 }, (_, index) => `${directory}/hung${index}`);
    await new Deno.Command("mkfifo", { args: paths }).output();
    await Deno.writeTextFile(`${directory}/heartbeat`, "old");
    const isolated = new IsolatedFiles({ deadlineMs: 1_500 });
    try {
      const reads = await Promise.all(paths.map((path) => codeOf(isolated.files.readText(path))));
      assert.deepEqual(reads, paths.map(() => "ETIMEDOUT"));
      assert.equal(await codeOf(isolated.files.list(directory)), "ETIMEDOUT");
      await isolated.files.overwrite(`${directory}/heartbeat`, "new");
      assert.equal(await Deno.readTextFile(`${directory}/heartbeat`), "new");
      for (const path of paths.slice(0, 6)) await unblock(path);
      await eventually(async () => await codeOf(isolated.files.list(directory)) === "answered");
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles does not time out on a series of slow reads that each meet the deadline", () =>
  withFifo(async (_, directory) => {
    const paths = Array.from({ length: 10 }, (_, index) => `${directory}/slow${index}`);
    await new Deno.Command("mkfifo", { args: paths }).output();
    const isolated = new IsolatedFiles({ deadlineMs });
    try {
      const read = Promise.all(paths.map((path) => codeOf(isolated.files.readText(path))));
      for (const path of paths) {
        const file = await Deno.open(path, { write: true }); // waits for the reader
        await new Promise((resolve) => setTimeout(resolve, deadlineMs / 8));
        file.close();
      }
      assert.deepEqual(await read, paths.map(() => "answered"));
    } finally {
      isolated.close();
    }
  }));

Deno.test("IsolatedFiles splits large read results across several worker messages", async () => {
  const directory = await Deno.makeTempDir();
  const text = "x".repeat(1_024 * 1_024);
  await Deno.writeTextFile(`${directory}/large`, text);
  const lengths: number[] = [];
  const isolated = new IsolatedFiles({
    startWorker: () => {
      const url = new URL("../../core/platform/files/files_worker.ts", import.meta.url);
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

Deno.test("IsolatedFiles prefetches a stat after a miss or a creation, and never from before the last operation", async () => {
  const directory = await Deno.makeTempDir();
  const [marker, missing] = [`${directory}/marker`, `${directory}/missing`];
  let messages = 0;
  const isolated = new IsolatedFiles({
    startWorker: () => {
      const url = new URL("../../core/platform/files/files_worker.ts", import.meta.url);
      const worker = new Worker(url, { type: "module" });
      worker.addEventListener("message", () => messages++);
      return worker;
    },
  });
  const { files } = isolated;
  files.prefetchStat!(marker);
  try {
    for (
      const operation of [
        () => files.stat(missing),
        () => codeOf(files.readText(missing)),
        () => Promise.all([files.stat(missing), files.list(directory)]),
        () => files.append(`${directory}/log`, "line"),
      ]
    ) {
      await Deno.writeTextFile(marker, "first");
      // On a busy machine, a prefetched result may expire before it is used.
      await eventually(async () => {
        await operation();
        const before = messages;
        assert.equal((await files.stat(marker))?.sizeBytes, 5);
        return messages === before;
      });
      Deno.removeSync(marker);
      await operation();
      assert.equal(await files.stat(marker), undefined);
    }
    await Deno.writeTextFile(marker, "");
    await files.stat(missing);
    await files.remove(marker);
    assert.equal(await files.stat(marker), undefined);
  } finally {
    isolated.close();
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("IsolatedFiles releases the locks of a hung worker", () =>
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

Deno.test("IsolatedFiles rejects operations after close()", async () => {
  const isolated = new IsolatedFiles();
  isolated.close();
  assert.equal(await codeOf(isolated.files.list("/")), "ETIMEDOUT");
});

Deno.test("IsolatedFiles replaces crashed workers any number of times", async () => {
  let deaths = 0;
  const isolated = new IsolatedFiles({
    startWorker: () => {
      const dying = "data:text/javascript,throw new Error('dead')";
      const sound = new URL("../../core/platform/files/files_worker.ts", import.meta.url);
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

for (const [deadlineMs, outcome] of [[10_000, "answered"], [1_000, "ETIMEDOUT"]] as const) {
  Deno.test(`IsolatedFiles waits for a worker that begins late, within a deadline of ${deadlineMs} ms`, async () => {
    let workers = 0;
    const timers: ReturnType<typeof setTimeout>[] = [];
    const isolated = new IsolatedFiles({
      deadlineMs,
      startWorker: () => {
        workers++;
        const url = new URL("../../core/platform/files/files_worker.ts", import.meta.url);
        const worker = new Worker(url, { type: "module" });
        const post = worker.postMessage.bind(worker);
        worker.postMessage = (data: unknown) => {
          if (outcome === "answered") timers.push(setTimeout(() => post(data), 750));
        };
        return worker;
      },
    });
    try {
      const paths = outcome === "answered" ? ["/", "/proc"] : ["/"];
      const codes = await Promise.all(paths.map((path) => codeOf(isolated.files.stat(path))));
      assert.deepEqual([codes, workers], [paths.map(() => outcome), 1]);
    } finally {
      timers.forEach(clearTimeout);
      isolated.close();
    }
  });
}
