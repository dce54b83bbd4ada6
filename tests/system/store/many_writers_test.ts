import assert from "node:assert/strict";
import { LocalFiles, LocalLocks, systemClock, systemRandom } from "../../../core/platform/mod.ts";
import { SeededRandom } from "../../../core/sim/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { killIfRunning } from "../../support/system/sandbox.ts";
import { counters, lastAcknowledged } from "./_counters.ts";

const writers = 8;
const changes = Number(Deno.env.get("KHUTULUN_WRITER_CHANGES") ?? 60);
const killsPerWriter = 3;
const hangGuardMs = 10 * 60_000;

for (const lockMode of ["locks", "no-locks"] as const) {
  Deno.test(`${writers} processes × ${changes} changes to one document under kill -9, with ${lockMode}: no acknowledged change is lost and no read is torn`, async () => {
    const root = await Deno.makeTempDir({ prefix: "khutulun-writers-" });
    const names = Array.from({ length: writers }, (_, index) => `w${index}`);
    const stop = new AbortController();
    const running = names.map((name) => runWriter(root, name, lockMode, stop.signal));
    try {
      let isDone = false;
      const all = Promise.all(running).finally(() => isDone = true);
      const [, reads] = await Promise.all([all, watchReads(root, () => isDone)]);
      assert.ok(reads > 10, `${reads} reads`);
      const last = (await document(root).listed())!;
      const expected = Object.fromEntries(names.map((name) => [name, changes]));
      assert.deepEqual({ ...last.spec.counters }, expected);
      assert.equal(last.generation, writers * changes);
      assert.deepEqual(await tornFiles(root), []);
      const kept = (await document(root).history()).length;
      assert.ok(kept < last.generation, "old generations were pruned meanwhile");
    } finally {
      stop.abort();
      await Promise.allSettled(running);
      await Deno.remove(root, { recursive: true });
    }
  });
}

function document(root: string) {
  return counters({
    clock: systemClock,
    random: systemRandom,
    files: new LocalFiles(),
    locks: new LocalLocks(),
    root,
    writer: { host: "reader", boot: "r" },
  });
}

/** Runs a writer to its end. Kills and restarts the writer whenever it has acknowledged one of a few seeded numbers of changes. */
async function runWriter(
  root: string,
  name: string,
  lockMode: string,
  signal: AbortSignal,
): Promise<void> {
  const script = new URL("./_writer.ts", import.meta.url).pathname;
  const acknowledgedPath = `${root}/${name}.acknowledged`;
  const random = new SeededRandom(`${name} ${lockMode}`);
  const killPoints = Array.from({ length: killsPerWriter }, () => random.integer(1, changes - 1));
  for (const killAt of [...killPoints.sort((a, b) => a - b), Infinity]) {
    signal.throwIfAborted();
    const before = lastAcknowledged(acknowledgedPath);
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "-A",
        "--no-check",
        script,
        root,
        name,
        `${changes}`,
        lockMode,
        acknowledgedPath,
      ],
      stdin: "null",
      stdout: "null",
      stderr: "piped",
    }).spawn();
    let hasExited = false;
    const output = child.output().finally(() => hasExited = true);
    const isDue = () => lastAcknowledged(acknowledgedPath) >= Math.max(killAt, before + 1);
    try {
      await eventually(() => hasExited || signal.aborted || isDue(), hangGuardMs, 10);
    } finally {
      if (!hasExited) killIfRunning(child.pid, "SIGKILL");
    }
    const { code, stderr } = await output;
    assert.ok(
      [0, 137].includes(code),
      `${name} exited with ${code}: ${new TextDecoder().decode(stderr)}`,
    );
  }
}

/**
 * Reads the document continuously, and checks that generations never go back and that each generation increments
 * exactly one counter.
 */
async function watchReads(root: string, isDone: () => boolean): Promise<number> {
  const documents = document(root);
  let highest = 0;
  let reads = 0;
  while (!isDone()) {
    const now = await documents.listed();
    if (now) {
      const sum = Object.values(now.spec.counters).reduce((a, b) => a + b, 0);
      assert.equal(sum, now.generation, "each generation raised one counter by one");
      assert.ok(now.generation >= highest, "generations go forward");
      [highest, reads] = [now.generation, reads + 1];
    }
    await systemClock.sleep(20);
  }
  return reads;
}

/** Returns the generations that cannot be read, which indicates a torn write. */
async function tornFiles(root: string): Promise<string[]> {
  const documents = document(root);
  const torn: string[] = [];
  for (const generation of await documents.history()) {
    await documents.at(generation).catch(() => torn.push(String(generation)));
  }
  return torn;
}
