import { assert, stableJson } from "../../base/mod.ts";
import type { ExecEffect, Step } from "./step.ts";

/** The maximum number of steps per batch, which keeps the command line far below the system's limit. */
const batchSizeMax = 256;

/** The extra timeout for each additional step in a batch. */
const moreTimeMs = 1_000;

/** Returns the batching key of a step (see `ExecEffect.joinable`), or `undefined` if the step must run alone. */
export function batchKey({ do: effect, sole }: Step): string | undefined {
  if (!("exec" in effect) || !effect.exec.joinable || effect.exec.argv.length < 2) return undefined;
  if (effect.exec.lasting) return undefined;
  const { argv, ...rest } = effect.exec;
  return stableJson([argv.slice(0, -1), rest, sole?.split(":", 2) ?? []]);
}

/** Splits steps with the same batching key into batches of limited size, preserving their order. */
export function splitIntoBatches<T>(steps: readonly T[]): T[][] {
  const parts: T[][] = [];
  for (let at = 0; at < steps.length; at += batchSizeMax) {
    parts.push(steps.slice(at, at + batchSizeMax));
  }
  return parts;
}

/** Combines steps with the same batching key into one step: `systemctl start a b c`. */
export function joinSteps(steps: readonly Step[]): Step {
  assert(steps.length > 0, "at least one step is joined");
  assert(new Set(steps.map(batchKey)).size === 1, "joined steps have the same batching key");
  const [first, ...others] = steps;
  if (others.length === 0) return first;
  const { argv, ...rest } = execOf(first);
  const lastWords = steps.map((step) => execOf(step).argv.at(-1)!);
  return {
    ...first,
    key: `${first.key} and ${others.length} more`,
    why: `${first.why} and ${others.length} more`,
    owns: [...new Set(steps.flatMap((step) => step.owns))],
    needs: [...new Set(steps.flatMap((step) => step.needs))],
    timeoutMs: Math.max(...steps.map((step) => step.timeoutMs)) + others.length * moreTimeMs,
    do: { exec: { ...rest, argv: [...argv.slice(0, -1), ...lastWords] } },
  };
}

function execOf({ do: effect }: Step): ExecEffect {
  assert("exec" in effect, "only commands are joined");
  return effect.exec;
}
