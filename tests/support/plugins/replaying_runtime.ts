/**
 * Memoises plugin calls, because simulations repeat most calls exactly, and each real call needs a new instance in a thread.
 *
 * A plugin's output depends only on its input and the host's answers. A replay still makes all host calls, so their faults
 * and delays apply. If an answer is new, the real plugin runs, and first receives the answers that the replay already has.
 */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import type { HostFunction, PluginRuntime } from "../../../core/ports/mod.ts";

type HostCall = readonly [name: string, input: Uint8Array];

/** The plugin's next action: concurrent host calls, or its output. */
type Action = { readonly calls: readonly HostCall[] } | { readonly output: Uint8Array };

interface Exchange {
  readonly call: HostCall;
  readonly answer: Promise<Uint8Array>;
}

export function replayingRuntime(runtime: PluginRuntime): PluginRuntime {
  /** Actions by a digest of everything that the plugin has received so far. */
  const actions = new Map<string, Action>();
  return {
    async call(module, input, host, limits) {
      const start = extend(`${module.digest} ${JSON.stringify(limits)}`, [input]);
      const replayed: Exchange[] = [];
      for (let key: string | undefined = start; key && actions.has(key);) {
        const action: Action = actions.get(key)!;
        if ("output" in action) return action.output.slice();
        const round = action.calls.map((call) => ({ call, answer: host(...call) }));
        replayed.push(...round);
        key = await keyAfter(key, round);
      }
      const rounds: Exchange[][] = [];
      const output = await runtime.call(module, input, recording(host, replayed, rounds), limits);
      let key: string | undefined = start;
      for (const round of rounds) {
        actions.set(key, { calls: round.map(({ call }) => call) });
        key = await keyAfter(key, round);
        if (!key) return output;
      }
      actions.set(key, { output: output.slice() });
      return output;
    },
    close: () => runtime.close(),
  };
}

/** Answers the first calls from `replayed`, and appends all calls to `rounds`. Calls that overlap form one round. */
function recording(host: HostFunction, replayed: Exchange[], rounds: Exchange[][]): HostFunction {
  let pending = 0;
  return (name, input) => {
    const call: HostCall = [name, input.slice()];
    const known = replayed.shift();
    if (known) assert.deepEqual(call, known.call, "the plugin is not deterministic");
    const answer = known?.answer ?? host(name, input);
    if (pending++ === 0) rounds.push([]);
    rounds.at(-1)!.push({ call, answer });
    return answer.finally(() => pending--);
  };
}

/** Returns `undefined` if a host call failed, because only the real runtime decides whether that ends the call. */
async function keyAfter(key: string, round: readonly Exchange[]): Promise<string | undefined> {
  const results = await Promise.allSettled(round.map(({ answer }) => answer));
  const answers = results.filter((each) => each.status === "fulfilled").map(({ value }) => value);
  return answers.length === round.length ? extend(key, answers) : undefined;
}

function extend(key: string, parts: readonly Uint8Array[]): string {
  return hash("sha256", key + parts.map((part) => hash("sha256", part)).join());
}
