/** Plays one case per message in a new simulated cluster, and replies with its result. */
/// <reference lib="deno.worker" />
import type { Case } from "../cases/model.ts";
import { playCase } from "../checks/play_case.ts";
import { SimWorld } from "./sim_world.ts";

// The stack traces of the many expected file errors would cost a tenth of the time.
Error.stackTraceLimit = 0;

self.onmessage = async ({ data }: MessageEvent<Case>) => {
  self.postMessage(await SimWorld.with((world) => playCase(world, data)));
};
