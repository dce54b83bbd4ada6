/** Plays one case per message in a new simulated cluster, and replies with its result. */
/// <reference lib="deno.worker" />
import type { CaseResult } from "../checks/play_case.ts";
import { type AnyCase, playAnyCase } from "../families.ts";
import { SimWorld } from "./sim_world.ts";

// The stack traces of the many expected file errors would cost a tenth of the time.
Error.stackTraceLimit = 0;

self.onmessage = async ({ data }: MessageEvent<AnyCase>) => {
  self.postMessage(await SimWorld.with((world) => play(world, data)));
};

/** No case blocks a packet, so a recorded fault of the packet path is a false status. */
async function play(world: SimWorld, generated: AnyCase): Promise<CaseResult> {
  const result = await playAnyCase(world, generated);
  const detail = world.pathFaults().join("\n");
  if (result.outcome === "failed" || detail === "") return result;
  return {
    ...result,
    outcome: "failed",
    failure: { law: "declared", kind: "false path fault", detail },
  };
}
