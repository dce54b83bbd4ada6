import { deepEqual } from "node:assert/strict";
import type { Command } from "../ports/mod.ts";
import { CommandCache } from "./command_cache.ts";

/** Each run of a command prints the number of runs so far. */
function countingCache() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const cache = new CommandCache(clock);
  let runs = 0;
  const read = async (command: Partial<Command> = {}, call = {}, failure?: "timeout") => {
    const run = () =>
      Promise.resolve({ failure, stdout: `${++runs}`, stderr: "", truncated: false });
    return Number(
      (await cache.resultOf({ argv: ["ss"], timeoutMs: 1, ...command }, call, run)).stdout,
    );
  };
  return { clock, read };
}

Deno.test("plugin calls share a command's result for two seconds", async () => {
  const { clock, read } = countingCache();
  deepEqual([await read(), await read()], [1, 1]);
  clock.nowMs = 2_001;
  deepEqual([await read(), await read()], [2, 2]);
});

Deno.test("the result of a slow command is shared too", async () => {
  const { clock, read } = countingCache();
  const slow = read();
  clock.nowMs = 5_000;
  deepEqual([await slow, await read()], [1, 1]);
});

Deno.test("commands with other arguments, directories, variables or input share no result", async () => {
  const { read } = countingCache();
  const commands = [{}, { argv: ["ss", "-l"] }, { cwd: "/srv" }, { env: { A: "1" } }, {
    stdin: "a",
  }];
  deepEqual(await Array.fromAsync(commands, (each) => read(each)), [1, 2, 3, 4, 5]);
});

Deno.test("a plugin call that repeats a command gets a new result", async () => {
  const [{ read }, call] = [countingCache(), {}];
  deepEqual([await read(), await read({}, call), await read({}, call), await read()], [1, 1, 2, 2]);
});

Deno.test("a command that timed out runs again", async () => {
  const { read } = countingCache();
  deepEqual([await read({}, {}, "timeout"), await read()], [1, 2]);
});
