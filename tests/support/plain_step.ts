import type { Effect, Step } from "../../core/plan/mod.ts";

/** Returns a plan step with the given effect, and defaults for all fields not in `parts`. */
export function stepWithEffect(effect: Effect, parts: Partial<Step> = {}): Step {
  return {
    key: "k",
    item: "web-0",
    why: "do it",
    needs: [],
    owns: [],
    timeoutMs: 1_000,
    do: effect,
    ...parts,
  };
}
