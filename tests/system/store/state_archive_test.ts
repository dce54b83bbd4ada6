/** Tests the archives of the state with the real gzip and tar. */
import { deepEqual, equal, match, rejects } from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { dirname } from "node:path";
import { StateArchives } from "../../../core/agent/features/recovery/state_archive.ts";
import { LocalFiles, systemClock, SystemProcesses } from "../../../core/platform/mod.ts";

const mebibyte = 1024 * 1024;
const longName = `packages/${"ä long näme ".repeat(15)}/${"x".repeat(120)}`;

async function withState(files, test) {
  const root = await Deno.makeTempDir();
  const [state, to] = [`${root}/state`, `${root}/back ups`];
  const system = new SystemProcesses(systemClock);
  const it = { state, to, freeBytes: 1e12, nowMs: Date.UTC(2027, 0, 1) };
  const context = {
    ...{ cluster: { name: "home" }, host: "h1", options: { own: root, state } },
    clock: { nowMs: () => it.nowMs += 1_000 },
    shutdown: new AbortController(),
    files: new LocalFiles(),
    stateFiles: new LocalFiles(),
    processes: {
      run: (command, signal) =>
        command.argv[0] === "df"
          ? Promise.resolve({ exit: 0, stdout: `Avail\n${it.freeBytes}\n` })
          : system.run(command, signal),
    },
  };
  const sh = async (script, ...args) => {
    const { exit, stderr, stdout } = await system.run({
      argv: ["sh", "-ec", script, ...args],
      cwd: root,
      timeoutMs: 60_000,
    });
    equal(exit, 0, stdout + stderr);
    return stdout;
  };
  try {
    await Deno.mkdir(to);
    for (const [path, content] of Object.entries({ "cluster.yaml": "id: 1", ...files })) {
      await Deno.mkdir(dirname(`${state}/${path}`), { recursive: true });
      await new LocalFiles().writeNew(`${state}/${path}`, content, { mode: 0o640 });
    }
    await test(Object.assign(it, { context, sh }));
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

const kinds = {
  "an automatic backup": ({ context, to }) => StateArchives.openAutomatic(context, to),
  "a backup in a user's directory": ({ context, to }) => StateArchives.open(context, to),
};

for (const [kind, open] of Object.entries(kinds)) {
  Deno.test(`${kind} has the state's files, modes and hard links, and no file that a restore does not need`, () =>
    withState({
      "packages/1/large": randomBytes(9 * mebibyte + 1),
      [longName]: "text",
      "chunks/a/empty": "",
      "hosts/h1/heartbeat": "1",
      "namespaces/default/service/shop/images/layer": "1",
      "sent/1": "1",
      ".snapshot/1": "1",
    }, async (it) => {
      await it.sh("mkdir state/packages/2; ln state/packages/1/large state/packages/2/large");
      const { omitsFolders, path } = await (await open(it)).create();
      equal(omitsFolders, false);
      equal(
        await it.sh('stat -c %a "$0"; tar -tf "$0" ./cluster.yaml', path),
        "600\n./cluster.yaml\n",
      );
      await it.sh('mkdir out; tar -xpf "$0" -C out', path);
      await it.sh("cd state; rm -r hosts/h1/heartbeat namespaces/*/*/*/images sent .snapshot");
      equal(await it.sh("diff -r state out; stat -c %a out"), "700\n");
      const list = (name) =>
        it.sh('cd "$0"; find . -mindepth 1 -printf "%p %m %n\\n" | sort', name);
      equal(await list("out"), await list("state"));
    }));

  Deno.test(`${kind} starts again if a large file disappears, and fails if the share does`, () =>
    withState({ "packages/large": randomBytes(5 * mebibyte), "z.yaml": "z" }, async (it) => {
      const { stateFiles } = it.context;
      const readPart = stateFiles.readPart.bind(stateFiles);
      stateFiles.readPart = (path, offset, length) =>
        readPart(path, offset, length).finally(() => offset === 0 && Deno.remove(path));
      const { path } = await (await open(it)).create();
      equal(await it.sh('tar -tf "$0"', path), "./\n./cluster.yaml\n./packages/\n./z.yaml\n");

      const stat = stateFiles.stat.bind(stateFiles);
      stateFiles.stat = async (path) => {
        if (path.endsWith("z.yaml")) await it.sh("mv state away; mkdir state");
        return stat(path);
      };
      await rejects((await open(it)).create(), /Cannot read the shared state/);
      equal(await it.sh('find "$0" -type f', it.to), `${path}\n`);
    }));

  Deno.test(`${kind} is pruned by age, and a backup from a wrong clock goes first`, () =>
    withState({}, async (it) => {
      const archives = await open(it);
      const create = async () => (await archives.create()).path;
      const [old, recent] = [await create(), await create()];
      it.nowMs += 1e9;
      const future = await create();
      it.nowMs -= 1e9;
      const newest = await create();
      const left = async () => (await it.sh('find "$0" -type f | sort', it.to)).trim().split("\n");
      await archives.prune(newest, 4);
      deepEqual(await left(), [old, recent, newest, ...kind.includes("user") ? [future] : []]);
      await archives.prune(newest, 2);
      deepEqual(await left(), [recent, newest]);
    }));
}

Deno.test("automatic backups stay within a tenth of the free space", () =>
  withState({ "packages/a": randomBytes(40_000), "chunks/a": randomBytes(70_000) }, async (it) => {
    it.freeBytes = 1_000_000;
    const archives = await StateArchives.openAutomatic(it.context, it.to);
    const made = [await archives.create(), await archives.create(), await archives.create()];
    deepEqual(made.map((each) => each.omitsFolders), [true, true, true]);
    match(await it.sh('tar -tf "$0"', made[0].path), /^(?![^]*chunks)[^]*packages\/a/);
    await archives.prune(made[2].path, 12);
    equal(await it.sh('find "$0" -type f | sort', it.to), `${made[1].path}\n${made[2].path}\n`);

    it.freeBytes = 100_000;
    await rejects(
      (await StateArchives.openAutomatic(it.context, it.to)).create(),
      ({ problem }) => /larger than/.test(problem.why),
    );
    equal((await (await StateArchives.open(it.context, it.to)).create()).omitsFolders, false);
  }));
