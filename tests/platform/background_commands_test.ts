import assert from "node:assert/strict";
import { SystemBackgroundCommands, systemClock, SystemProcesses } from "../../core/platform/mod.ts";
import type { BackgroundCommandSpec, BackgroundWaitOptions } from "../../core/ports/mod.ts";
import { eventually } from "../support/eventually.ts";

const never = new AbortController().signal;
const toTheEnd: BackgroundWaitOptions = { onLine: () => {}, stop: never, detach: never };

function spec(script: string, more: Partial<BackgroundCommandSpec> = {}): BackgroundCommandSpec {
  const limits = { timeoutMs: 600_000, graceMs: 600_000 };
  return { argv: ["sh", "-c", script], description: "test", note: "note", ...limits, ...more };
}

/** `open()` returns the commands as a newly started agent sees them. No record may be left at the end. */
async function withHost(
  work: (open: () => SystemBackgroundCommands, cwd: string) => Promise<void>,
): Promise<void> {
  const directory = await Deno.makeTempDir();
  const options = { runtime: `${directory}/run`, systemd: "none", environment: {} } as const;
  try {
    await work(
      () => new SystemBackgroundCommands(systemClock, new SystemProcesses(systemClock), options),
      directory,
    );
    assert.deepEqual([...Deno.readDirSync(options.runtime)], []);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("a background command gets its arguments, variables, directory and input unchanged", () =>
  withHost(async (open, cwd) => {
    const value = 'it\'s "$HOME" `id`\n100% \\';
    const script = 'printf "%s|" "$0" "$VALUE" "$PS1" "$(pwd)"; cat; echo oops >&2; exit 3';
    const command = await open().start(spec(script, {
      argv: ["sh", "-c", script, value],
      env: { VALUE: value, PS1: "prompt" },
      stdin: "input",
      cwd,
    }));
    assert.deepEqual(await command.wait(toTheEnd), {
      exit: 3,
      stdout: `${value}|${value}|prompt|${cwd}|input`,
      stderr: "oops\n",
      truncated: false,
    });
    const interrupted = await open().start(spec("kill -INT $$"));
    assert.equal((await interrupted.wait(toTheEnd))?.exit, 130);
    const missing = await open().start(spec("", { argv: ["no-such-command"] }));
    assert.equal((await missing.wait(toTheEnd))?.failure, "not-found");
  }));

Deno.test("a restarted agent reattaches to a background command and gets its result", () =>
  withHost(async (open, cwd) => {
    const script = "printf '10%%\\r20%%\\r3'; until [ -e go ]; do sleep 0.02; done; exit 7";
    const first = await open().start(spec(script, { cwd }));
    const detach = new AbortController();
    const onLine = (line: string) => line === "20%" && detach.abort();
    assert.equal(await first.wait({ ...toTheEnd, onLine, detach: detach.signal }), undefined);
    const [found, ...others] = await open().list();
    assert.deepEqual([found.note, others], ["note", []]);
    await Deno.writeTextFile(`${cwd}/go`, "");
    const result = await found.wait(toTheEnd);
    assert.deepEqual([result?.exit, result?.stdout], [7, "10%\r20%\r3"]);
  }));

Deno.test("a stopped background command gets one SIGTERM and the time to save its work", () =>
  withHost(async (open) => {
    const command = await open().start(spec(
      "trap 'echo TERM' TERM; sleep 600 & echo up; wait; sleep 0.3; echo saved",
    ));
    const stop = new AbortController();
    const result = await command.wait({
      ...toTheEnd,
      onLine: () => stop.abort(),
      stop: stop.signal,
    });
    assert.deepEqual([result?.failure, result?.stdout], ["aborted", "up\nTERM\nsaved\n"]);
  }));

Deno.test("a background command that ignores SIGTERM after its timeout is killed, but a child in its own session is not", () =>
  withHost(async (open, cwd) => {
    const child = "touch up; until [ -e go ]; do sleep 0.02; done; echo writes; touch done";
    const command = await open().start(spec(`trap : TERM; setsid sh -c '${child}'`, {
      cwd,
      timeoutMs: 1,
      graceMs: 100,
    }));
    const exists = (name: string) => [...Deno.readDirSync(cwd)].some((each) => each.name === name);
    await eventually(() => exists("up"));
    assert.equal((await command.wait(toTheEnd))?.failure, "timeout");
    await Deno.writeTextFile(`${cwd}/go`, "");
    await eventually(() => exists("done"));
  }));

Deno.test("a background command does not wait for a daemon that it has started", () =>
  withHost(async (open) => {
    const command = await open().start(spec("sleep 600 & echo $!"));
    const result = await command.wait(toTheEnd);
    assert.equal(result?.exit, 0);
    Deno.kill(Number(result.stdout), "SIGKILL");
  }));
