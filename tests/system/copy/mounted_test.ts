/** Tests copies to and from directories that involve mount points. */
import assert from "node:assert/strict";
import { ProblemError } from "../../../core/base/mod.ts";
import { withCopy } from "../../support/system/copied_directory.ts";
import { testWith } from "../../support/needs.ts";

const signal = new AbortController().signal;

async function run(...argv: readonly string[]): Promise<void> {
  const { stderr, success } = await new Deno.Command(argv[0], { args: argv.slice(1) }).output();
  assert.ok(success, new TextDecoder().decode(stderr));
}

/** Mounts a small tmpfs while `work` runs. */
async function withMount(path: string, size: string, work: () => Promise<void>): Promise<void> {
  await Deno.mkdir(path, { recursive: true });
  await run("mount", "-t", "tmpfs", "-o", `size=${size}`, "tmpfs", path);
  try {
    await work();
  } finally {
    await run("umount", path);
  }
}

async function problemOf(work: Promise<unknown>) {
  const error = await work.then(() => undefined, (error) => error);
  assert.ok(error instanceof ProblemError, String(error));
  return error.problem;
}

const names = (path: string) => [...Deno.readDirSync(path)].map(({ name }) => name).sort();

testWith(
  ["root"],
  "IncomingCopy copies from a tmpfs into a mount point, including changes that keep the modification time",
  async () => {
    await withCopy(async ({ from, open, to }) => {
      await withMount(from, "10m", async () => {
        await Deno.writeTextFile(`${from}/file`, "one");
        await withMount(to, "10m", async () => {
          const copy = open();
          await copy.check(signal);
          await copy.round(signal);
          // On a tmpfs, a write may leave the file's timestamps unchanged.
          const { mtime } = await Deno.stat(`${from}/file`);
          await Deno.writeTextFile(`${from}/file`, "two");
          await Deno.utime(`${from}/file`, mtime!, mtime!);
          await copy.round(signal, { isLast: true });
          await copy.compare(signal);
          await copy.place();
          assert.equal(await Deno.readTextFile(`${to}/file`), "two");
          await assert.rejects(copy.round(signal), /already in place/);
          await copy.discard();
          assert.deepEqual(names(to), ["file"], "what is in its place is used");
        });
      });
    });
  },
);

testWith(["root"], "IncomingCopy fails on a full disk and removes its partial copy", async () => {
  await withCopy(async ({ from, open, to }) => {
    const disk = `${to}.disk`;
    await Deno.writeFile(`${from}/first`, new Uint8Array(2_000_000).fill(1));
    await withMount(disk, "12m", async () => {
      const copy = open({ path: `${disk}/db` });
      await copy.round(signal);
      assert.deepEqual(names(disk), ["db.incoming-7f3c"]);

      for (let at = 0; at < 200; at++) {
        await Deno.writeFile(`${from}/${at}`, new Uint8Array(30_000).fill(1));
      }
      let isFilled = false;
      const onProgress = () => {
        if (isFilled) return;
        isFilled = true; // Another writer fills the disk after the free-space check has passed.
        try {
          Deno.writeFileSync(`${disk}/other`, new Uint8Array(12_000_000));
        } catch { /* The disk is full. */ }
      };
      const full = await problemOf(copy.round(signal, { onProgress }));
      assert.equal(full.code, "COPY_DISK_FULL", JSON.stringify(full));
      assert.match(full.why!, /No space left/);
      assert.deepEqual(names(disk), ["other"]);

      const small = await problemOf(open({ path: `${disk}/db` }).check(signal));
      assert.equal(small.code, "COPY_NO_ROOM", JSON.stringify(small));
      assert.deepEqual(names(disk), ["other"]);
    });
  });
});

testWith(
  ["root"],
  "IncomingCopy counts files on an overlayfs in its free-space check",
  async () => {
    await withCopy(async ({ from, open, to }) => {
      const [lower, upper, work] = ["lower", "upper", "work"].map((each) => `${to}.${each}`);
      for (const each of [upper, work]) await Deno.mkdir(each);
      const layers = `lowerdir=${lower},upperdir=${upper},workdir=${work}`;
      await withMount(lower, "1m", async () => {
        await run("mount", "-t", "overlay", "-o", layers, "overlay", from);
        try {
          // If the layers are on different disks, a file reports a different device than its directory.
          await Deno.writeFile(`${from}/file`, new Uint8Array(3_000_000).fill(1));
          await withMount(`${to}.disk`, "2m", async () => {
            const small = await problemOf(open({ path: `${to}.disk/db` }).check(signal));
            assert.equal(small.code, "COPY_NO_ROOM", JSON.stringify(small));
          });
        } finally {
          await run("umount", from);
        }
      });
    });
  },
);

testWith(
  ["root"],
  "CopySource refuses a directory that contains a mount point",
  async () => {
    await withCopy(async ({ from, open }) => {
      await withMount(`${from}/journal`, "1m", async () => {
        const { code, what } = await problemOf(open().round(signal));
        assert.equal(code, "COPY_MOUNT_BELOW");
        assert.ok(what.includes(`${from}/journal`), what);
      });
    });
  },
);
