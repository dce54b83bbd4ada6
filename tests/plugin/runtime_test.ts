import assert from "node:assert/strict";
import { Worker } from "node:worker_threads";
import { ExtismRuntime } from "../../core/platform/extism/mod.ts";
import type { HostFunction } from "../../core/ports/mod.ts";
import { compileGuest, loadedPlugin } from "../support/plugins/plugins.ts";

const limits = { deadlineMs: 10_000, memoryBytesMax: 1 << 24, outputBytesMax: 1 << 20 };
const silent: HostFunction = () => Promise.resolve(new TextEncoder().encode("{}"));
const none = new Uint8Array();

async function moduleOf(source: string) {
  return (await loadedPlugin({ name: "guest" }, await compileGuest(source))).module;
}

/** A plugin that passes its input to `log`, and returns how often this WebAssembly instance has been called. */
const counting = `
import { log } from "../kit/host";
import { readInput, writeOutput } from "../kit/kernel";
let calls = 0;
export function call(): i32 {
  calls++;
  log("info", readInput());
  writeOutput(calls.toString());
  return 0;
}`;

Deno.test("ExtismRuntime runs many calls concurrently on few threads while they wait for host functions", async () => {
  const runtime = new ExtismRuntime({ threadsMax: 2 });
  const module = await moduleOf(counting);
  let waiting = 0;
  let open = () => {};
  const gate = new Promise<void>((resolve) => open = resolve);
  const host: HostFunction = async () => {
    if (++waiting === 8) open();
    await gate;
    return new TextEncoder().encode("{}");
  };
  try {
    const calls = Array.from({ length: 8 }, () => runtime.call(module, none, host, limits));
    const outputs = (await Promise.all(calls)).map((bytes) => new TextDecoder().decode(bytes));
    assert.deepEqual(outputs, Array(8).fill("1"), "each call has an instance of its own");
    assert.equal(runtime.threads, 2);
  } finally {
    await runtime.close();
  }
});

Deno.test("ExtismRuntime passes only the given slice of a buffer to a plugin", async () => {
  const runtime = new ExtismRuntime();
  const module = await moduleOf(counting);
  const bytes = new TextEncoder().encode("before hello after").subarray(7, 12);
  let heard = "";
  const host: HostFunction = (_, input) => {
    heard = new TextDecoder().decode(input);
    return Promise.resolve(new TextEncoder().encode(" {} ").subarray(1, 3));
  };
  try {
    await runtime.call(module, bytes, host, limits);
    assert.match(heard, /"hello"/);
  } finally {
    await runtime.close();
  }
});

Deno.test("ExtismRuntime starts threads lazily, and stops idle threads to free their memory", async () => {
  let returns = 0;
  const runtime = new ExtismRuntime({ idleMs: 30, returnMemory: () => void returns++ });
  const module = await moduleOf(counting);
  assert.equal(runtime.threads, 0);
  try {
    await runtime.call(module, none, silent, limits);
    assert.equal(runtime.threads, 1);
    assert.equal(returns, 0);
    for (let tries = 0; tries < 400 && returns === 0; tries++) {
      await new Promise((resolve) => setTimeout(resolve, 25));
    }
    assert.deepEqual([runtime.threads, returns], [0, 1]);
    await runtime.call(module, none, silent, limits);
  } finally {
    await runtime.close();
  }
});

Deno.test("ExtismRuntime runs a plugin's _initialize before the call, with WASI available", async () => {
  const runtime = new ExtismRuntime();
  const module = await moduleOf(`
import { writeOutput } from "../kit/kernel";
import { panic } from "../kit/panic";
@external("wasi_snapshot_preview1", "random_get")
declare function randomGet(at: usize, length: i32): i32;
let drawn: u64 = 0;
export function _initialize(): void {
  const at = memory.data(8);
  if (randomGet(at, 8) != 0) panic("there is no randomness");
  drawn = load<u64>(at);
}
export function call(): i32 {
  writeOutput(drawn.toString());
  return 0;
}`);
  try {
    const draw = async () =>
      new TextDecoder().decode(await runtime.call(module, none, silent, limits));
    const [first, second] = [await draw(), await draw()];
    assert.notEqual(first, "0");
    assert.notEqual(first, second);
  } finally {
    await runtime.close();
  }
});

Deno.test("ExtismRuntime does not count time in host functions against a plugin's deadline", async () => {
  const runtime = new ExtismRuntime();
  const module = await moduleOf(counting);
  const slow: HostFunction = async () => {
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    return new TextEncoder().encode("{}");
  };
  try {
    await runtime.call(module, none, silent, limits);
    const output = await runtime.call(module, none, slow, { ...limits, deadlineMs: 2_000 });
    assert.equal(new TextDecoder().decode(output), "1");
  } finally {
    await runtime.close();
  }
});

Deno.test("ExtismRuntime does not count another plugin's time on a shared thread against a plugin's deadline", async () => {
  const runtime = new ExtismRuntime({ threadsMax: 1 });
  const busy = await moduleOf(`
import { writeOutput } from "../kit/kernel";
import { panic } from "../kit/panic";
@external("wasi_snapshot_preview1", "clock_time_get")
declare function clockTimeGet(clock: i32, precision: i64, at: usize): i32;
function nowNs(): u64 {
  const at = memory.data(8);
  if (clockTimeGet(1, 0, at) != 0) panic("there is no clock");
  return load<u64>(at);
}
export function call(): i32 {
  const end = nowNs() + 2000000000;
  while (nowNs() < end) {}
  return 0;
}`);
  const quick = await moduleOf(counting);
  try {
    const first = runtime.call(busy, none, silent, limits);
    await runtime.call(quick, none, silent, { ...limits, deadlineMs: 1_000 });
    await first;
    await assert.rejects(
      runtime.call(busy, none, silent, { ...limits, deadlineMs: 300 }),
      /PLUGIN_DEADLINE/,
    );
  } finally {
    await runtime.close();
  }
});

Deno.test("closing ExtismRuntime fails running calls and rejects new calls", async () => {
  const runtime = new ExtismRuntime();
  const module = await moduleOf(counting);
  let asked = () => {};
  const isAsked = new Promise<void>((resolve) => asked = resolve);
  const never: HostFunction = () => {
    asked();
    return new Promise(() => {});
  };
  const call = assert.rejects(
    runtime.call(module, none, never, limits),
    /PLUGIN_WORKER/,
  );
  await isAsked;
  await runtime.close();
  await call;
  await assert.rejects(runtime.call(module, none, silent, limits), /PLUGIN_WORKER/);
});

/**
 * A plugin that appends 500 steps and then calls one more host function. It traps afterwards if its input is not empty.
 */
const appending = `
import { log } from "../kit/host";
import { readInput, writeOutput } from "../kit/kernel";
import { Step } from "../kit/step";
export function call(): i32 {
  for (let i = 0; i < 500; i++) new Step("s" + i.toString(), "web-0", "write").write("/x", "0644", "");
  log("info", "asked");
  new Step("last", "web-0", "run").exec(["true"]);
  if (readInput().length > 0) unreachable();
  writeOutput("done");
  return 0;
}`;

Deno.test("ExtismRuntime delivers steps in order without a round trip for each step", async () => {
  const runtime = new ExtismRuntime();
  const module = await moduleOf(appending);
  const answers: string[] = [];
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message, ...rest) {
    answers.push(message.type);
    return postMessage.call(this, message, ...rest);
  };
  try {
    const heard: string[] = [];
    const host: HostFunction = (name, input) => {
      heard.push(JSON.parse(new TextDecoder().decode(input)).step?.key ?? name);
      return silent(name, input);
    };
    const output = await runtime.call(module, none, host, limits);
    assert.equal(new TextDecoder().decode(output), "done");
    const keys = Array.from({ length: 500 }, (_, index) => `s${index}`);
    assert.deepEqual(heard, [...keys, "log", "last"]);
    assert.deepEqual(answers, ["call", "answer", "answer"]);
  } finally {
    Worker.prototype.postMessage = postMessage;
    await runtime.close();
  }
});

Deno.test("ExtismRuntime reports a rejected step, even if the plugin traps afterwards", async () => {
  const runtime = new ExtismRuntime();
  const module = await moduleOf(appending);
  const host: HostFunction = (name, input) =>
    name === "exec" ? Promise.reject(new Error("refused")) : silent(name, input);
  try {
    for (const input of [none, new TextEncoder().encode("trap")]) {
      await assert.rejects(runtime.call(module, input, host, limits), /refused/);
    }
  } finally {
    await runtime.close();
  }
});
