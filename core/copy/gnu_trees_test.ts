import assert from "node:assert/strict";
import { ProblemError } from "../base/mod.ts";
import type { CommandResult, Processes } from "../ports/mod.ts";
import { FakeMachine, FakeProcesses, MemoryFiles, SeededRandom, VirtualClock } from "../sim/mod.ts";
import { GnuTrees } from "./mod.ts";

/** Returns `GnuTrees` on a fake host whose commands return the given results. */
function hostWith(versions: Readonly<Record<string, Partial<CommandResult>>>): GnuTrees {
  const machine = new FakeMachine({ clock: new VirtualClock() });
  const commands = Object.fromEntries(
    Object.entries(versions).map(([name, result]) => [name, () => result]),
  );
  const processes: Processes = new FakeProcesses(machine, undefined, commands);
  const files = new MemoryFiles(machine.disk);
  const parts = { random: new SeededRandom(1), files, processes, temporary: "/run" };
  return new GnuTrees(parts, new AbortController().signal);
}

const tar = { stdout: "tar (GNU tar) 1.34\nCopyright …\n" };
const find = { stdout: "find (GNU findutils) 4.9.0\n" };
const busybox = { stderr: "BusyBox v1.36.1 (2024-01-01) multi-call binary.\n", exit: 1 };

Deno.test("GnuTrees.check() rejects a host without GNU tar or find, and names the packages to install", async () => {
  const root = { stdout: "0\n" };
  assert.deepEqual(await hostWith({ tar, find, id: root }).check(), { canChown: true });
  const person = { stdout: "1000\n" };
  assert.deepEqual(await hostWith({ tar, find, id: person }).check(), { canChown: false });
  const others: readonly Parameters<typeof hostWith>[0][] = [
    { tar: busybox, find },
    { tar, find: busybox },
    { find },
  ];
  for (const lacking of others) {
    await assert.rejects(hostWith(lacking).check(), (error) => {
      assert.ok(error instanceof ProblemError);
      const { code, fix, why } = error.problem;
      assert.equal(code, "COPY_TOOLS");
      assert.match(why!, "tar" in lacking ? /BusyBox/ : /Command "tar" not found/);
      assert.match(fix!, /tar findutils/);
      return true;
    });
  }
});

Deno.test("GnuTrees fails on a disk read error, even if tar produces a complete archive", async () => {
  const vanished = "tar: ./a: Cannot stat: No such file or directory\n";
  const unread = "tar: ./b: Read error at byte 0, while reading 512 bytes: Input/output error\n";
  const read = async (stderr: string) => {
    const trees = hostWith({ tar: { stdout: "\0".repeat(1024), stderr, exit: 2 } });
    const archive = trees.pack("/", ["./a", "./b"]);
    await archive.next();
    const { value } = await archive.next();
    for await (const _ of trees.digests("/", ["./a", "./b"]));
    return value;
  };
  assert.deepEqual(await read(vanished), [vanished.trim()]);
  await assert.rejects(read(vanished.repeat(30) + unread), (error) => {
    assert.ok(error instanceof ProblemError);
    assert.equal(error.problem.code, "COPY_INCOMPLETE");
    return error.problem.why!.startsWith(unread.trim());
  });
});
