import assert from "node:assert/strict";
import { IsolatedFiles, LocalFiles, LocalLocks } from "../../core/platform/mod.ts";
import { MemoryDisk, MemoryFiles, MemoryLocks } from "../../core/sim/mod.ts";
import { FileError, type Files, type Locks } from "../../core/ports/mod.ts";

interface Subject {
  readonly files: Files;
  readonly locks: Locks;
  close?(): void;
}

/** The real and simulated file systems, which must all behave the same. */
const subjects: Readonly<Record<string, (directory: string) => Subject>> = {
  LocalFiles: () => ({ files: new LocalFiles(), locks: new LocalLocks() }),
  IsolatedFiles: () => new IsolatedFiles(),
  MemoryFiles: (directory) => {
    const disk = new MemoryDisk();
    disk.makeDirectory(directory, 0o755, true);
    disk.symlink(`${directory}/x`, `${directory}/link`);
    const files = new MemoryFiles(disk);
    return { files, locks: new MemoryLocks(files) };
  },
};

function check(
  name: string,
  work: (subject: Subject, directory: string) => Promise<void>,
): void {
  for (const [kind, make] of Object.entries(subjects)) {
    Deno.test(`${kind} ${name}`, async () => {
      const directory = await Deno.makeTempDir();
      await Deno.symlink(`${directory}/x`, `${directory}/link`);
      const subject = make(directory);
      try {
        await work(subject, directory);
      } finally {
        subject.close?.();
        await Deno.remove(directory, { recursive: true });
      }
    });
  }
}

async function codeOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
    return "no error";
  } catch (error) {
    assert.ok(error instanceof FileError, String(error));
    return error.code;
  }
}

check("reads back written text and bytes", async ({ files }, directory) => {
  const path = `${directory}/a`;
  await files.writeNew(path, "grüße\n", { mode: 0o600 });
  assert.equal(await files.readText(path), "grüße\n");
  assert.deepEqual(await files.readBytes(path), new TextEncoder().encode("grüße\n"));
  assert.equal((await files.stat(path))?.mode, 0o600);
  assert.deepEqual(await files.readPart(path, 1, 3), new TextEncoder().encode("rü"));
  assert.deepEqual(await files.readPart(path, 7, 100), new TextEncoder().encode("\n"));
  assert.equal((await files.readPart(path, 100, 1)).length, 0);
  await files.append(path, new TextEncoder().encode("mehr\n"), { sync: true });
  assert.equal(await files.readText(path), "grüße\nmehr\n");
  assert.deepEqual(await files.list(directory), ["a", "link"]);
});

check("reports failures with their POSIX error codes", async ({ files }, directory) => {
  const path = `${directory}/a`;
  await files.writeNew(path, "");
  assert.equal(await codeOf(files.writeNew(path, "")), "EEXIST");
  assert.equal(await codeOf(files.readText(`${directory}/none`)), "ENOENT");
  assert.equal(await codeOf(files.readText(directory)), "EISDIR");
  assert.equal(await codeOf(files.readText(`${path}/under`)), "ENOTDIR");
  assert.equal(await codeOf(files.removeDirectory(directory)), "ENOTEMPTY");
  assert.equal(await codeOf(files.link(path, path)), "EEXIST");
  assert.equal(await codeOf(files.link(`${directory}/none`, `${directory}/b`)), "ENOENT");
  assert.equal(await codeOf(files.rename(`${directory}/none`, `${directory}/b`)), "ENOENT");
  assert.equal(await codeOf(files.remove(`${directory}/none`)), "ENOENT");
  await files.makeDirectory(`${directory}/empty`);
  assert.equal(await codeOf(files.remove(`${directory}/empty`)), "EISDIR");
  assert.equal(await codeOf(files.removeDirectory(path)), "ENOTDIR");
  assert.equal(await codeOf(files.list(path)), "ENOTDIR");
  assert.equal(await codeOf(files.list(`${directory}/none`)), "ENOENT");
  assert.equal(await codeOf(files.append(`${directory}/none/a`, "x")), "ENOENT");
  assert.equal(await codeOf(files.append(directory, "x")), "EISDIR");
  assert.equal(await codeOf(files.makeDirectory(`${directory}/none/a`)), "ENOENT");
  assert.equal(await codeOf(files.makeDirectory(path, { parents: true })), "EEXIST");
  assert.equal(await files.stat(`${path}/under`), undefined);
  assert.equal(await codeOf(files.realPath(`${directory}/none`)), "ENOENT");
  assert.equal(await codeOf(files.makeDirectory(directory)), "EEXIST");
});

check(
  "replaces a file only if the witness file is unchanged",
  async ({ files }, directory) => {
    const [path, other] = [`${directory}/a`, `${directory}/other`];
    const temporary = `${directory}/.a.tmp`;
    await files.writeNew(other, "1");
    const witness = { path: other, info: (await files.stat(other))! };
    for (const text of ["one", "two"]) {
      await files.replace(path, text, { temporary, witness });
      assert.equal(await files.readText(path), text);
    }
    await files.append(other, "2");
    assert.equal(await codeOf(files.replace(path, "three", { temporary, witness })), "ESTALE");
    await files.remove(other);
    assert.equal(await codeOf(files.replace(path, "three", { temporary, witness })), "ESTALE");
    assert.equal(await files.readText(path), "two");
    assert.deepEqual(await files.list(directory), ["a", "link"]);
    const missing = { temporary: `${directory}/none/b` };
    assert.equal(await codeOf(files.replace(path, "three", missing)), "ENOENT");
  },
);

check(
  "renames over a file and onto an empty directory, but not onto a non-empty directory",
  async ({ files }, directory) => {
    await files.writeNew(`${directory}/a`, "a");
    await files.writeNew(`${directory}/b`, "b");
    await files.rename(`${directory}/a`, `${directory}/b`);
    assert.equal(await files.readText(`${directory}/b`), "a");
    assert.equal(await files.stat(`${directory}/a`), undefined);
    for (const name of ["from", "empty", "full"]) await files.makeDirectory(`${directory}/${name}`);
    await files.writeNew(`${directory}/from/x`, "x");
    await files.writeNew(`${directory}/full/y`, "y");
    assert.equal(await codeOf(files.rename(`${directory}/from`, `${directory}/full`)), "ENOTEMPTY");
    await files.rename(`${directory}/from`, `${directory}/empty`);
    assert.equal(await files.readText(`${directory}/empty/x`), "x");
  },
);

check(
  "overwrites the start of a file, and does not create a missing file",
  async ({ files }, directory) => {
    const path = `${directory}/a`;
    assert.equal(await codeOf(files.overwrite(path, "new")), "ENOENT");
    assert.equal(await codeOf(files.recall(path)), "ENOENT");
    await files.writeNew(path, "old text");
    await files.recall(path);
    await files.overwrite(path, "new");
    assert.equal(await files.readText(path), "new text");
  },
);

check("reports the link count and the shared inode of hard links", async ({ files }, directory) => {
  await files.writeNew(`${directory}/a`, "x");
  await files.link(`${directory}/a`, `${directory}/b`);
  const [a, b] = [await files.stat(`${directory}/a`), await files.stat(`${directory}/b`)];
  assert.equal(a?.links, 2);
  assert.equal(a?.inode, b?.inode);
  await files.remove(`${directory}/a`);
  assert.equal((await files.stat(`${directory}/b`))?.links, 1);
  assert.equal(await files.stat(`${directory}/a`), undefined);
  await files.syncDirectory(directory);
});

check("stats many paths in one call, including missing paths", async ({ files }, directory) => {
  await files.writeNew(`${directory}/a`, "x");
  const found = await files.statMany([
    `${directory}/none`,
    `${directory}/a`,
    `${directory}/a/under`,
  ]);
  const { inode, modifiedMs } = (await files.stat(`${directory}/a`))!;
  assert.deepEqual([...found], [NaN, NaN, inode, modifiedMs, NaN, NaN]);
});

check("does not follow a symbolic link in stat(), and resolves it in realPath()", async (
  { files },
  directory,
) => {
  await files.makeDirectory(`${directory}/x/y`, { parents: true });
  await files.makeDirectory(`${directory}/x/y`, { parents: true });
  assert.equal((await files.stat(`${directory}/link`))?.kind, "symlink");
  assert.equal(
    await files.realPath(`${directory}/link/y`),
    `${await Deno.realPath(directory)}/x/y`,
  );
});

check("keeps a lock exclusive until it is released", async ({ locks }, directory) => {
  const path = `${directory}/lock`;
  const held = await locks.tryLock(path);
  assert.ok(held);
  assert.equal(await locks.tryLock(path), undefined);
  await held.release();
  await held.release();
  const again = await locks.tryLock(path);
  assert.ok(again);
  await again.release();
});

check("includes the path in errors, and runs operations in order", async ({ files }, directory) => {
  const names = Array.from({ length: 50 }, (_, index) => `${directory}/${index}`);
  await Promise.all(names.map((name, index) => files.writeNew(name, String(index))));
  const texts = await Promise.all(names.map((name) => files.readText(name)));
  assert.deepEqual(texts, names.map((_, index) => String(index)));
  await assert.rejects(
    files.readText("/nowhere/at/all"),
    /^FileError: ENOENT: .*"\/nowhere\/at\/all"/,
  );
});

for (const kind of ["LocalFiles", "IsolatedFiles"]) {
  Deno.test(`${kind} uses lock files that other users cannot open, and so cannot lock`, async () => {
    const directory = await Deno.makeTempDir({ prefix: "khutulun-locks-" });
    const subject = subjects[kind](directory);
    try {
      const old = `${directory}/old`;
      await Deno.writeTextFile(old, "");
      await Deno.chmod(old, 0o644);
      for (const path of [old, `${directory}/new`]) {
        await (await subject.locks.tryLock(path))!.release();
        assert.equal((await Deno.stat(path)).mode! & 0o777, 0o600, path);
      }
    } finally {
      subject.close?.();
      await Deno.remove(directory, { recursive: true });
    }
  });

  Deno.test(`${kind} reports ENOSPC and ENAMETOOLONG from a real file system`, async () => {
    const subject = subjects[kind]("");
    try {
      assert.equal(await codeOf(subject.files.append("/dev/full", "x")), "ENOSPC");
      const long = `/tmp/${"l".repeat(300)}`;
      assert.equal(await codeOf(subject.files.readText(long)), "ENAMETOOLONG");
    } finally {
      subject.close?.();
    }
  });
}
