import assert from "node:assert/strict";
import {
  IsolatedFiles,
  LocalFiles,
  systemClock,
  SystemProcesses,
} from "../../../core/platform/mod.ts";
import { createCluster, openStore, probeMount, type Store } from "../../../core/store/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { codeOf, must, serviceSpec, shop, storeOptions } from "./_real_store.ts";

async function withDirectory(work: (directory: string) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "khutulun-mount-" });
  try {
    await work(directory);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** Mounts a tmpfs of the given size while `work` runs. */
function withTmpfs(size: string, work: (directory: string) => Promise<void>): Promise<void> {
  return withDirectory(async (directory) => {
    await must("mount", "-t", "tmpfs", "-o", `size=${size}`, "tmpfs", directory);
    try {
      await work(directory);
    } finally {
      await must("umount", "--lazy", directory);
    }
  });
}

/** Whether a promise is still unsettled after one turn of the event loop. */
function isPending(promise: Promise<unknown>): Promise<boolean> {
  return Promise.race([promise.then(() => false), systemClock.sleep(1).then(() => true)]);
}

async function latestGeneration(store: Store): Promise<number | undefined> {
  return (await store.asked(shop).listed())?.generation;
}

testWith(
  ["root"],
  "on a full disk the store reports STATE_FULL, keeps acknowledged writes, and recovers when space is freed",
  () =>
    withTmpfs("1m", async (root) => {
      const store = await createCluster(storeOptions(root), { name: "t", mode: "user" });
      let acknowledged = 0;
      let code = "none";
      for (let tries = 0; code === "none" && tries < 100; tries++) {
        code = await codeOf(store.asked(shop).write(serviceSpec(60_000), acknowledged));
        if (code === "none") acknowledged++;
      }
      assert.equal(code, "STATE_FULL");
      assert.ok(acknowledged > 2);
      const reader = await openStore(storeOptions(root)).catch(() => store);
      assert.equal(await latestGeneration(reader), acknowledged);
      assert.equal((await reader.asked(shop).listed())?.spec.inputs.text, "x".repeat(60_000));
      await must("mount", "-o", "remount,size=4m", root);
      await store.asked(shop).write(serviceSpec(), acknowledged);
      assert.equal(await latestGeneration(store), acknowledged + 1);
    }),
);

testWith(
  ["root"],
  "on a read-only file system the store reports STATE_READ_ONLY and can still be read",
  () =>
    withTmpfs("1m", async (root) => {
      const store = await createCluster(storeOptions(root), { name: "t", mode: "user" });
      await store.asked(shop).write(serviceSpec(), 0);
      await must("mount", "-o", "remount,ro", root);
      assert.equal(await codeOf(store.asked(shop).write(serviceSpec(), 1)), "STATE_READ_ONLY");
      assert.equal(await codeOf(openStore(storeOptions(root))), "STATE_READ_ONLY");
      assert.equal(await latestGeneration(store), 1);
      const probe = { ...storeOptions(root), local: new LocalFiles() };
      const failed = (await probeMount(probe)).find(({ check }) => check === "state: mount");
      assert.match(`${failed?.status} ${failed?.message}`, /^failed .*read-only$/);
      await must("mount", "-o", "remount,rw", root);
      await store.asked(shop).write(serviceSpec(), 1);
    }),
);

testWith(
  ["root", "fuse", "bindfs"],
  "store operations on a hung mount time out, and succeed again once the mount responds",
  () =>
    withDirectory(async (directory) => {
      const [behind, root] = [`${directory}/behind`, `${directory}/mount`];
      for (const each of [behind, root]) await Deno.mkdir(each);
      const server = new Deno.Command("bindfs", {
        args: ["-f", behind, root],
        stdin: "null",
        stdout: "null",
        stderr: "null",
      }).spawn();
      const isolated = new IsolatedFiles({ deadlineMs: 5_000 });
      try {
        await eventually(() => Deno.readTextFileSync("/proc/self/mountinfo").includes(` ${root} `));
        const store = await createCluster(storeOptions(root, isolated), {
          name: "t",
          mode: "user",
        });
        await store.asked(shop).write(serviceSpec(), 0);
        Deno.kill(server.pid, "SIGSTOP");
        const waiting = Promise.all([
          codeOf(store.asked(shop).write(serviceSpec(), 1)),
          codeOf(store.hosts()),
          codeOf(store.beat("a", 1)),
        ]);
        assert.ok(await isPending(waiting), "the event loop runs while the calls hang");
        assert.deepEqual(await waiting, Array(3).fill("STATE_UNREACHABLE"));
        const refused = codeOf(store.hosts());
        assert.ok(!await isPending(refused), "a file that is overdue fails at once");
        assert.equal(await refused, "STATE_UNREACHABLE");
        Deno.kill(server.pid, "SIGCONT");
        await eventually(async () => await codeOf(store.hosts()) === "none");
        const generation = await latestGeneration(store);
        assert.ok(generation === 1 || generation === 2, "what timed out has happened or has not");
        await store.asked(shop).write(serviceSpec(), generation);
        assert.equal(await latestGeneration(store), generation + 1);
      } finally {
        Deno.kill(server.pid, "SIGCONT");
        isolated.close();
        await must("umount", "--lazy", root);
        await server.status;
      }
    }),
);

testWith(
  ["root", "fuse", "bindfs"],
  "an operation that hangs on a replaced mount does not block the new mount at the same path",
  () =>
    withDirectory(async (directory) => {
      const [behind, root] = [`${directory}/behind`, `${directory}/my mount`];
      for (const each of [behind, root]) await Deno.mkdir(each);
      const server = new Deno.Command("bindfs", { args: ["-f", behind, root], stdin: "null" })
        .spawn();
      const isolated = new IsolatedFiles({ deadlineMs: 1_000 });
      const isMounted = () =>
        Deno.readTextFileSync("/proc/self/mountinfo").includes(`${directory}/my`);
      try {
        await eventually(isMounted);
        Deno.kill(server.pid, "SIGSTOP");
        for (let attempt = 0; attempt < 2; attempt++) {
          await assert.rejects(isolated.files.list(root), { code: "ETIMEDOUT" });
        }
        await must("umount", "--lazy", "--no-canonicalize", root);
        assert.deepEqual(await isolated.files.list(root), []);
      } finally {
        Deno.kill(server.pid, "SIGCONT");
        isolated.close();
        if (isMounted()) await must("umount", "--lazy", root);
        await server.status;
      }
    }),
);

Deno.test("probeMount() accepts a local disk and verifies that locks work between processes", () =>
  withDirectory(async (root) => {
    await createCluster(storeOptions(root), { name: "t", mode: "user" });
    const before = [...Deno.readDirSync(root)].map(({ name }) => name).sort();
    const processes = new SystemProcesses(systemClock);
    const options = {
      ...storeOptions(root),
      local: new LocalFiles(),
      uid: Deno.uid() ?? undefined,
    };
    const findings = await probeMount({ ...options, processes });
    const wrong = findings.filter(({ status }) => status === "failed" || status === "warning");
    assert.deepEqual(wrong, []);
    const locks = findings.find(({ check }) => check === "state: locks")?.message;
    const expected = await processes.which("flock") ? /between processes/ : /flock\(1\) is missing/;
    assert.match(locks ?? "", expected);
    assert.deepEqual([...Deno.readDirSync(root)].map(({ name }) => name).sort(), before);
  }));
