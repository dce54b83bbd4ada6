/** Runs one batch of test files in a `deno test` process with its own temporary directory. */
import { pathToFileURL } from "node:url";
import { formatDurationMs } from "../../core/base/mod.ts";
import { mountsBelow, unmountBelow } from "../../tests/lab/reap.ts";
import type { Batch } from "./batches.ts";
import { parseJunit, type TestResult } from "./junit.ts";
import { inPrivateNetwork, usesBrowser } from "./private_network.ts";
import { processesWith, stopProcesses, waitForExit } from "./processes.ts";
import { root } from "./tiers.ts";

export interface BatchOptions {
  /** Stops the batch, which then fails. */
  readonly signal?: AbortSignal;
  readonly env?: Readonly<Record<string, string>>;
  /** The directory for Deno's coverage profiles. */
  readonly coverage?: string;
  readonly timeoutMs?: number;
}

export interface BatchResult {
  readonly batch: Batch;
  /** Includes a failed entry for each fault of the batch itself: a crash, a timeout or leftovers. */
  readonly tests: readonly TestResult[];
  readonly seconds: number;
  /** The stdout and stderr of `deno test`. */
  readonly output: string;
}

/** A batch that runs this long is hanging. The longest batch, in the release tier, takes a few minutes. */
const defaultTimeoutMs = 20 * 60_000;

export async function runBatch(batch: Batch, options: BatchOptions = {}): Promise<BatchResult> {
  const start = performance.now();
  // Short names, because tests create Unix sockets below the directory, and their paths are limited to 107 bytes.
  const folder = await Deno.makeTempDir({ prefix: "kt" });
  const tmp = `${folder}/t`;
  try {
    await Deno.mkdir(tmp);
    // Tests also run programs as other users.
    await Promise.all([Deno.chmod(folder, 0o755), Deno.chmod(tmp, 0o1777)]);
    const { code, stopReason } = await runDeno(batch, folder, tmp, options);
    const seconds = (performance.now() - start) / 1_000;
    const output = await Deno.readTextFile(`${folder}/output`);
    const tests = parseJunit(await Deno.readTextFile(`${folder}/junit.xml`));
    const fail = (name: string, message: string) =>
      tests.push({ name, file: batch.name, seconds: 0, outcome: "failed", message });
    if (stopReason) fail(stopReason, output);
    else if (tests.every(({ outcome }) => outcome !== "failed")) {
      const leftovers = await leftoversIn(tmp);
      if (code !== 0) fail(`deno test exited with code ${code}`, output);
      else if (tests.length === 0) fail("no test was registered", batch.files.join("\n"));
      else if (leftovers.length > 0) fail("the tests did not clean up", leftovers.join("\n"));
    }
    // The report names the module that called `Deno.test`, which can be a helper.
    const attributed = tests.map((test) =>
      batch.files.length === 1 ? { ...test, file: batch.files[0] } : test
    );
    return { batch, tests: attributed, seconds, output };
  } finally {
    await stopProcesses(processesWith(`TMPDIR=${tmp}`));
    await removeFolder(folder);
  }
}

async function runDeno(
  batch: Batch,
  folder: string,
  tmp: string,
  { signal, env, coverage, timeoutMs = defaultTimeoutMs }: BatchOptions,
): Promise<{ readonly code: number; readonly stopReason?: string }> {
  const imports = batch.files.map((path) => new URL(path, pathToFileURL(root)))
    .map((url) => `await import(${JSON.stringify(url)});\n`);
  await Deno.writeTextFile(`${folder}/batch.js`, imports.join(""));
  // A process that crashes or is killed early does not create these files.
  for (const name of ["junit.xml", "output"]) await Deno.writeTextFile(`${folder}/${name}`, "");
  const test = [
    ...[Deno.execPath(), "test", "-A", "--no-check", `--junit-path=${folder}/junit.xml`],
    ...coverage === undefined ? [] : [`--coverage=${coverage}`, "--coverage-raw-data-only"],
    `${folder}/batch.js`,
  ];
  const argv = usesBrowser(batch) ? inPrivateNetwork(test, `${folder}/batch.js`) : test;
  // Output goes to a file: a pipe would stay open as long as any process that a test has left behind.
  const child = new Deno.Command("/bin/sh", {
    args: ["-c", 'exec "$@" >"$0" 2>&1', `${folder}/output`, ...argv],
    cwd: root,
    env: { ...env, TMPDIR: tmp, NO_COLOR: "1" },
    stdin: "null",
  }).spawn();
  let stopReason: string | undefined;
  const stop = (reason: string) => {
    stopReason = reason;
    child.kill("SIGKILL");
  };
  const interrupt = () => stop("interrupted");
  const timer = setTimeout(() => stop(`timed out after ${formatDurationMs(timeoutMs)}`), timeoutMs);
  if (signal?.aborted) interrupt();
  signal?.addEventListener("abort", interrupt);
  const { code } = await child.status;
  clearTimeout(timer);
  signal?.removeEventListener("abort", interrupt);
  return { code, stopReason };
}

async function leftoversIn(tmp: string): Promise<string[]> {
  const processes = await waitForExit(processesWith(`TMPDIR=${tmp}`));
  return [
    ...processes.map(({ pid, command }) => `process ${pid}: ${command}`),
    ...[...Deno.readDirSync(tmp)].map(({ name }) => `temporary file ${name}`),
  ];
}

/** Refuses to delete through a mount that a test has left behind. */
async function removeFolder(folder: string): Promise<void> {
  await unmountBelow(folder);
  const [mount] = await mountsBelow(folder);
  if (mount !== undefined) throw new Error(`Cannot remove "${folder}": "${mount}" is mounted`);
  await Deno.remove(folder, { recursive: true });
}
