/** Tests the backup repository classes with the real restic, borg and tar. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { openRepository, type Repository } from "../../../core/backup/mod.ts";
import type { ProblemError } from "../../../core/base/mod.ts";
import type { BackupRule, BackupTool } from "../../../core/plan/mod.ts";
import { systemClock } from "../../../core/platform/clock.ts";
import { SystemProcesses } from "../../../core/platform/processes/system_processes.ts";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";

const processes = new SystemProcesses(systemClock);
const stored = { series: "lab.default.shop.data-0", backup: "20270101T013000Z", cluster: "real" };

async function createFolder(tool: BackupTool) {
  const folder = await Deno.makeTempDir();
  const to = `${folder}/backups`;
  const env = { RESTIC_PASSWORD: "sesame", RESTIC_CACHE_DIR: `${folder}/cache` };
  const shell = async (line: string): Promise<string> => {
    const argv = ["sh", "-ec", line];
    const result = await processes.run({ argv, env, cwd: folder, timeoutMs: 120_000 });
    equal(result.exit, 0, `${line}: ${result.stderr}`);
    return result.stdout;
  };
  await shell("mkdir backups data restored; echo kept >data/rows");
  const open = (rule: Partial<BackupRule> = {}): Promise<Repository> => {
    const password = tool === "tar" ? undefined : "key";
    const whole = { to, tool, password, environment: {}, secretValues: {}, ...rule };
    return openRepository(whole as BackupRule, {
      hostName: "h1",
      processes,
      caches: `${folder}/caches`,
      openSecret: () => Promise.resolve(new TextEncoder().encode("sesame")),
      signal: new AbortController().signal,
    });
  };
  const remove = () => Deno.remove(folder, { recursive: true });
  return { folder, to, env, shell, open, [Symbol.asyncDispose]: remove };
}

/** Gives user 1 read access to the folder "data", and by default to new files in it. */
const setAcls = `python3 -c '
import os, struct
entries = [(1, 7, -1), (2, 5, 1), (4, 5, -1), (16, 5, -1), (32, 0, -1)]
acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in entries)
for kind in "access", "default": os.setxattr("data", "system.posix_acl_" + kind, acl)'`;

const printAcls = (path: string): string =>
  `python3 -c '
import os
for kind in "access", "default": print(os.getxattr("${path}", "system.posix_acl_" + kind))'`;

for (const tool of ["tar", "restic", "borg"] as const) {
  testWith(
    tool === "tar" ? ["python3"] : ["python3", tool],
    `${tool} restores holes and the top folder's ACLs, and deletes only the named cluster's backups`,
    async () => {
      await using setup = await createFolder(tool);
      const { folder, shell } = setup;
      await shell(`truncate --size=32M data/disk; ${setAcls}`);
      const repository = await setup.open();
      equal(await repository.open(), false);
      await repository.create();
      const rehearsal = { ...stored, backup: "20270102T013000Z", cluster: "rehearsal" };
      const wal = { ...stored, series: "lab.default.shop.wal-0" };
      for (const each of [stored, rehearsal, wal]) {
        await repository.add(each, `${folder}/data`, false);
      }
      deepEqual(await repository.list(stored.series), [stored, rehearsal]);

      await repository.extract(stored, `${folder}/restored`);
      equal(await shell(printAcls("restored")), await shell(printAcls("data")));
      const hasSparse = tool !== "restic" || !(await shell("restic version")).includes(" 0.14.");
      const { size, blocks } = await Deno.stat(`${folder}/restored/disk`);
      deepEqual([size, blocks! * 512 < size / 2], [32 * 1024 * 1024, hasSparse]);

      const sameName = [{ ...rehearsal, cluster: "real" }, { ...rehearsal, cluster: undefined }];
      await repository.remove([stored, wal, ...sameName]);
      deepEqual(await repository.list(stored.series), [rehearsal]);
      deepEqual(await repository.list(wal.series), []);
    },
  );
}

testWith(["borg"], "borg uses a subfolder of a folder that has other files", async () => {
  await using setup = await createFolder("borg");
  await setup.shell("mkdir backups/lost+found");
  const repository = await setup.open();
  equal(await repository.open(), false);
  await repository.create();
  await repository.add(stored, `${setup.folder}/data`, false);
  const detected = await setup.open({ tool: undefined });
  deepEqual([detected.tool, await detected.list(stored.series)], ["borg", [stored]]);
  equal(await setup.shell("ls backups"), "borg\nlost+found\n");
});

Deno.test("a folder on a file system that fstab lists is refused until it is mounted", async () => {
  await using setup = await createFolder("tar");
  const { folder, to, shell, open } = setup;
  await Deno.writeTextFile(
    `${folder}/fstab`,
    `nas:/backups ${to} nfs defaults 0 0\nproc /proc proc defaults 0 0\n/dev/sda2 none swap sw 0 0\n`,
  );
  await shell("ln -s backups link; mkdir backups/shop backups2");
  const environment = { LIBMOUNT_FSTAB: `${folder}/fstab` };
  for (const path of [to, `${to}/shop`, `${to}/missing`, `${folder}/link`]) {
    await rejects(open({ to: path, environment }), ({ problem }: ProblemError) => {
      equal(problem.fix, `Mount the file system: mount ${to}`);
      return true;
    });
  }
  for (const path of [`${to}2`, "/proc"]) await open({ to: path, environment });
});

testWith(
  ["restic"],
  "a stray restic key is bypassed and reported, and the fix removes it",
  async () => {
    await using setup = await createFolder("restic");
    const { to, shell } = setup;
    await shell("restic -r backups init; restic -r other init");
    const [good, stray] = (await shell("ls backups/keys; ls other/keys")).trim().split("\n");
    await shell("cp other/keys/* backups/keys");
    // The order of the keys depends on the file system. The variable makes restic try either key first.
    let fix = "";
    for (const first of [good, stray]) {
      const repository = await setup.open({ environment: { RESTIC_KEY_HINT: first } });
      equal(await repository.open(), true);
      fix = (await repository.findDamage!())!.fix.replace("Remove the stray key: ", "");
      match(fix, RegExp(`key remove ${stray.slice(0, 12)}$`));
    }
    await shell(fix);
    deepEqual([...Deno.readDirSync(`${to}/keys`)].map(({ name }) => name), [good]);
    equal(await (await setup.open()).findDamage!(), undefined);
  },
);

testWith(
  ["restic"],
  "the holder of an exclusive restic lock is named, and the fix removes the lock",
  async () => {
    await using setup = await createFolder("restic");
    const { folder, to, env, shell } = setup;
    await shell("restic -r backups init; mkfifo never");
    // This command takes the exclusive lock, then blocks on the pipe.
    const args = ["-r", to, "key", "passwd", `--new-password-file=${folder}/never`];
    const holder = new Deno.Command("restic", { args, env, stdout: "null", stderr: "null" })
      .spawn();
    // restic 0.18 does not exit on SIGTERM while it blocks.
    await using _ = {
      [Symbol.asyncDispose]: async () => {
        holder.kill("SIGKILL");
        await holder.status;
      },
    };
    await eventually(async () => /^[0-9a-f]{64}$/m.test(await shell("ls backups/locks")));
    const repository = await setup.open();
    ok(await repository.open());
    const lock = (await repository.findLock())!;
    match(lock.holder, RegExp(`^PID ${holder.pid} on `));
    await shell(lock.unlock);
    equal(await repository.findLock(), undefined);
  },
);
