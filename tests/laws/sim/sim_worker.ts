/** Plays one case per message in a new simulated cluster, and replies with its result. */
/// <reference lib="deno.worker" />
import { type AnyCase, playAnyCase } from "../families.ts";
import { SimWorld } from "./sim_world.ts";

// The stack traces of the many expected file errors would cost a tenth of the time.
Error.stackTraceLimit = 0;

self.onmessage = async ({ data }: MessageEvent<AnyCase>) => {
  self.postMessage(await SimWorld.with((world) => playAnyCase(world, data)));
};
