/** Tests directory copies with the host's real commands. */
import assert from "node:assert/strict";
import {
  GnuTrees,
  type OpenTrees,
  type OwnerIds,
  receiveResponse,
} from "../../../core/copy/mod.ts";
import { ProblemError } from "../../../core/base/mod.ts";
import {
  LocalFiles,
  systemClock,
  SystemProcesses,
  systemRandom,
} from "../../../core/platform/mod.ts";
import type { Command, Processes } from "../../../core/ports/mod.ts";
import { withCopy } from "../../support/system/copied_directory.ts";
import { testWith } from "../../support/needs.ts";

const signal = new AbortController().signal;
const mebibyte = 1024 * 1024;

/** Returns copy commands for a host with the given user and group ids. */
function hostWith(numbers: OwnerIds): OpenTrees {
  class Trees extends GnuTrees {
    override lookUpIds(): Promise<OwnerIds> {
      return Promise.resolve(numbers);
    }
  }
  const processes = new SystemProcesses(systemClock);
  const parts = { random: systemRandom, files: new LocalFiles(), processes, temporary: "/tmp" };
  return (signal) => new Trees(parts, signal);
}

function codeOf(code: string) {
  return (error: unknown) => {
    assert.ok(error instanceof ProblemError, String(error));
    assert.equal(error.problem.code, code);
    return true;
  };
}

async function writeAt(path: string, offset: number, text: string): Promise<void> {
  const file = await Deno.open(path, { write: true, create: true });
  await file.seek(offset, Deno.SeekMode.Start);
  await file.write(new TextEncoder().encode(text));
  file.close();
}

Deno.test("IncomingCopy transfers only the changed pieces of a large file, and preserves holes", async () => {
  await withCopy(async ({ asked, from, incoming, open }) => {
    const size = 300 * mebibyte;
    await writeAt(`${from}/disk`, 9 * mebibyte, "first");
    await writeAt(`${from}/disk`, size - 5, "last.");
    const copy = open();
    const first = await copy.round(signal);
    assert.ok(first.receivedBytes < mebibyte, `${first.receivedBytes}`);
    await writeAt(`${from}/disk`, 50 * mebibyte, "changed");
    asked.length = 0;
    const { receivedBytes } = await copy.round(signal, { isLast: true });
    assert.deepEqual(asked.filter(({ ask }) => ask === "pieces"), [
      { ask: "pieces", name: "./disk", run: { first: 12, count: 1 } },
    ]);
    assert.ok(receivedBytes < 5 * mebibyte, `${receivedBytes}`);
    await copy.compare(signal, { isThorough: true });
    const { blocks } = await Deno.stat(`${incoming}/disk`);
    assert.ok(blocks! * 512 < 10 * mebibyte, `${blocks}`);
  });
});

testWith(
  ["root"],
  "IncomingCopy maps the listed users and groups by name, and keeps other numeric ids",
  async () => {
    const openSource = hostWith({ users: { shop: 3001 }, groups: { shop: 3002 } });
    const openTarget = hostWith({ users: { shop: 4001 }, groups: { shop: 4002 } });
    await withCopy(async ({ from, incoming, open }) => {
      const owners: Record<string, [number, number]> = {
        shops: [3001, 3002],
        others: [3002, 3001],
        strangers: [4001, 4002],
        large: [3001, 0],
      };
      for (const [name, [uid, gid]] of Object.entries(owners)) {
        await writeAt(`${from}/${name}`, name === "large" ? 70 * mebibyte : 0, "text");
        await Deno.chown(`${from}/${name}`, uid, gid);
      }
      const copy = open({ users: ["shop"], groups: ["shop"] });
      await copy.round(signal);
      await writeAt(`${from}/large`, 0, "more");
      await copy.round(signal, { isLast: true });
      await copy.compare(signal);
      const found = Object.keys(owners).map((name) => {
        const { uid, gid } = Deno.statSync(`${incoming}/${name}`);
        return [name, uid, gid];
      });
      assert.deepEqual(found, [
        ["shops", 4001, 4002],
        ["others", 3002, 3001],
        ["strangers", 4001, 4002],
        ["large", 4001, 0],
      ]);
      await assert.rejects(open({ users: ["wiki"] }).round(signal), codeOf("COPY_OWNER_MISSING"));
    }, { openSource, openTarget });
  },
);

/** Returns copy commands that run as the non-root user `id`. */
function commandsOf(id: number): OpenTrees {
  const prefix = ["setpriv", `--reuid=${id}`, `--regid=${id}`, "--clear-groups", "--"];
  const real = new SystemProcesses(systemClock);
  const processes = Object.assign(Object.create(real), {
    run: (command: Command, signal: AbortSignal) =>
      real.run({ ...command, argv: [...prefix, ...command.argv] }, signal),
    attach: (command: Command) => real.attach({ ...command, argv: [...prefix, ...command.argv] }),
  }) as Processes;
  const parts = { random: systemRandom, files: new LocalFiles(), processes, temporary: "/tmp" };
  return (signal) => new GnuTrees(parts, signal);
}

testWith(
  ["root", "setpriv"],
  "without root, IncomingCopy creates files owned by the copying user",
  async () => {
    const [openSource, openTarget] = [commandsOf(60_001), commandsOf(60_002)];
    await withCopy(async ({ from, incoming, open, to }) => {
      await writeAt(`${from}/small`, 0, "text");
      await writeAt(`${from}/large`, 70 * mebibyte, "text");
      for (const path of [from, `${from}/small`, `${from}/large`]) {
        await Deno.chown(path, 60_001, 60_001);
      }
      const directory = to.slice(0, to.lastIndexOf("/"));
      await Deno.chmod(directory, 0o755);
      const copy = open();
      await Deno.mkdir(`${directory}/empty`);
      await copy.seedFrom(`${directory}/empty`);
      for (const path of [incoming, `${directory}/notes`]) await Deno.chown(path, 60_002, 60_002);
      await copy.round(signal);
      await writeAt(`${from}/large`, 0, "more");
      await copy.round(signal, { isLast: true });
      await copy.compare(signal);
      const owners = ["small", "large"].map((name) => Deno.statSync(`${incoming}/${name}`).uid);
      assert.deepEqual(owners, [60_002, 60_002]);
    }, { openSource, openTarget });
  },
);

Deno.test("IncomingCopy does not write through a symbolic link that the source has replaced with a directory", async () => {
  await withCopy(async ({ from, incoming, open }) => {
    const outside = await Deno.makeTempDir();
    try {
      await Deno.writeTextFile(`${outside}/file`, "outside");
      await Deno.symlink(outside, `${from}/place`);
      const copy = open();
      await copy.round(signal);
      await Deno.remove(`${from}/place`);
      await Deno.mkdir(`${from}/place`);
      await Deno.writeTextFile(`${from}/place/file`, "inside");
      await copy.round(signal, { isLast: true });
      await copy.compare(signal);
      assert.equal(await Deno.readTextFile(`${incoming}/place/file`), "inside");
      assert.equal(await Deno.readTextFile(`${outside}/file`), "outside");
    } finally {
      await Deno.remove(outside, { recursive: true });
    }
  });
});

Deno.test("IncomingCopy gives a new directory the source's mode instead of inheriting its parent's setgid bit", async () => {
  await withCopy(async ({ from, incoming, open }) => {
    await Deno.mkdir(`${from}/group`);
    await Deno.chmod(`${from}/group`, 0o2750);
    const copy = open();
    await copy.round(signal);
    await Deno.mkdir(`${from}/group/private`);
    await Deno.chmod(`${from}/group/private`, 0o700); // Unlike its parent, this directory has no setgid bit.
    await copy.round(signal, { isLast: true });
    await copy.compare(signal);
    assert.equal(Deno.statSync(`${incoming}/group/private`).mode! & 0o7777, 0o700);
  });
});

Deno.test("CopySource exports one tar archive that preserves holes and hard links", async () => {
  await withCopy(async ({ from, source, to }) => {
    await writeAt(`${from}/disk`, 100 * mebibyte, "end");
    await Deno.link(`${from}/disk`, `${from}/other name`);
    await Deno.mkdir(`${from}/lost+found`);
    const file = await Deno.open(`${to}.tar`, { write: true, create: true });
    const archive = await source.answer("7f3c", { ask: "archive" });
    for await (const chunk of receiveResponse(systemClock, archive)) await file.write(chunk);
    file.close();
    assert.ok(Deno.statSync(`${to}.tar`).size < mebibyte);
    await Deno.mkdir(to);
    const args = ["--extract", "--directory", to, "--file", `${to}.tar`];
    assert.ok((await new Deno.Command("tar", { args }).output()).success);
    assert.deepEqual([...Deno.readDirSync(to)].map(({ name }) => name).sort(), [
      "disk",
      "other name",
    ]);
    const { nlink, size } = Deno.statSync(`${to}/disk`);
    assert.deepEqual([nlink, size], [2, 100 * mebibyte + 3]);
  });
});

Deno.test("IncomingCopy refuses a target directory that contains files, and leaves them unchanged", async () => {
  await withCopy(async ({ from, open, to }) => {
    await Deno.writeTextFile(`${from}/file`, "text");
    await Deno.mkdir(to);
    await Deno.writeTextFile(`${to}/other`, "text");
    for (const work of [() => open().check(signal), () => open().round(signal)]) {
      await assert.rejects(work, codeOf("COPY_IN_THE_WAY"));
    }
    assert.deepEqual([...Deno.readDirSync(to)].map(({ name }) => name), ["other"]);
  });
});

Deno.test("IncomingCopy reuses an earlier copy and transfers only the differences", async () => {
  await withCopy(async ({ from, open, to }) => {
    await Deno.writeTextFile(`${from}/old`, "x".repeat(mebibyte));
    const first = open({ id: "one" });
    await first.round(signal);
    await first.place();
    await first.forget();
    const aside = `${to}.aside`;
    await Deno.rename(to, aside);
    await Deno.writeTextFile(`${from}/new`, "text");

    const second = open({ id: "two" });
    await second.seedFrom(aside);
    const { receivedBytes } = await second.round(signal, { isLast: true });
    assert.ok(receivedBytes < mebibyte / 10, `${receivedBytes}`);
    await second.compare(signal);
    await second.place();
    assert.deepEqual([...Deno.readDirSync(to)].map(({ name }) => name).sort(), ["new", "old"]);
  });
});

Deno.test("IncomingCopy obeys the rate limit, and stops when aborted", async () => {
  await withCopy(async ({ from, incoming, open }) => {
    await Deno.writeFile(`${from}/file`, crypto.getRandomValues(new Uint8Array(60_000)));
    for (let at = 0; at < 40; at++) await Deno.copyFile(`${from}/file`, `${from}/file${at}`);
    const copy = open();
    const stop = new AbortController();
    const startMs = performance.now();
    const rates: number[] = [];
    const round = copy.round(stop.signal, {
      bytesPerSecondMax: 1_000_000,
      onProgress: ({ bytesDone, bytesPerSecond, entriesDone }) => {
        rates.push(bytesPerSecond);
        if (bytesDone > 1_000_000) stop.abort(new Error(`enough after ${entriesDone}`));
      },
    });
    await assert.rejects(round, /enough after 0/);
    const bytesPerSecond = 1_000_000 / (performance.now() - startMs) * 1_000;
    assert.ok(bytesPerSecond < 1_100_000, "a busy machine can only lower the rate");
    assert.ok(rates.length > 1 && rates.every((each) => each < 1_500_000), String(rates));
    await copy.discard();
    assert.throws(() => Deno.statSync(incoming), Deno.errors.NotFound);
  });
});
