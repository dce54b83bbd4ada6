import assert from "node:assert/strict";
import { VirtualClock } from "../../../../sim/mod.ts";
import { waitForConnectionsToClose } from "./idle_ports.ts";

const idleAfterMs = 1_200;
const never = new AbortController().signal;

/** Returns how long a port with the given connections takes to become idle, up to ten seconds. */
async function quietAfter(connections: (nowMs: number) => readonly string[]): Promise<number> {
  const clock = new VirtualClock();
  const begunMs = clock.monotonicMs();
  const files = {
    readText: (path: string) => {
      const now = path === "/proc/net/tcp" ? connections(clock.monotonicMs() - begunMs) : [];
      return Promise.resolve(["", ...now.map((each) => `0: ${each} 0 0`)].join("\n"));
    },
  };
  await clock.run(
    waitForConnectionsToClose({ onHost: new Set([80]) }, { clock, files }, 10_000, never),
  );
  return clock.monotonicMs() - begunMs;
}

Deno.test("waitForConnectionsToClose() returns when the port has no open or recent connections, or at the timeout", async () => {
  assert.equal(await quietAfter(() => []), idleAfterMs);
  const old = "0:0050 0:0001 01";
  assert.equal(await quietAfter((nowMs) => nowMs < 3_000 ? [old] : []), 3_000);
  // Each connection closes before the next poll, but the kernel still lists it in TIME_WAIT.
  const each = (nowMs: number) => `0:0050 0:${Math.min(Math.floor(nowMs / 500), 8)} 06`;
  assert.equal(await quietAfter((nowMs) => [each(nowMs)]), 4_000 + idleAfterMs);
  assert.equal(await quietAfter(() => [old]), 10_000);
  assert.equal(await quietAfter((nowMs) => [`0:0050 0:${nowMs} 06`]), 10_000);
});

Deno.test("waitForConnectionsToClose() sees the connections in the network namespace of a container, except its own", async () => {
  const clock = new VirtualClock();
  const texts: Record<string, string> = {
    "/proc/7/task/7/children": "9 ",
    "/proc/9/net/tcp6": "\n0: 2:0050 3:0001 01 0 0\n1: 1:0051 1:0002 01 0 0",
  };
  const files = { readText: (path: string) => Promise.resolve(texts[path] ?? "") };
  const isIdle = (inside: number) => {
    const ports = { onHost: new Set([20_000]), container: { pid: 7, ports: new Set([inside]) } };
    return clock.run(waitForConnectionsToClose(ports, { clock, files }, 2_000, never));
  };
  assert.deepEqual([await isIdle(80), await isIdle(81)], [false, true]);
});

Deno.test("waitForConnectionsToClose() covers the unpublished ports of a container on a network, but not the host's ports", async () => {
  const table = (inode: number) =>
    `\n0: 0:1F90 0:0000 0A 0 0 0 0 0 ${inode}\n1: 2:1F90 3:0001 01 0 0`;
  const isIdle = (inode: number) => {
    const clock = new VirtualClock();
    const texts: Record<string, string> = {
      "/proc/7/task/7/children": "9 ",
      "/proc/net/tcp": table(1),
      "/proc/9/net/tcp": table(inode),
    };
    const files = { readText: (path: string) => Promise.resolve(texts[path] ?? "") };
    const container = { pid: 7, ports: new Set<number>(), isOnNetwork: true };
    const ports = { onHost: new Set<number>(), container };
    return clock.run(waitForConnectionsToClose(ports, { clock, files }, 5_000, never));
  };
  assert.deepEqual([await isIdle(2), await isIdle(1)], [false, true]);
});
