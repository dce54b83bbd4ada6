/** The worker thread of `JinjaRenderer`. It renders files sequentially. */
import { parentPort } from "node:worker_threads";
import type { JsonObject } from "../../base/mod.ts";
import { makeStoppable } from "../stoppable_thread.ts";
import { render } from "./render.ts";

/** A request to the worker, which replies with the result of `render()`. */
export interface RenderRequest {
  readonly text: string;
  readonly values: JsonObject;
}

const port = parentPort!;
makeStoppable();
port.on("message", ({ text, values }: RenderRequest) => port.postMessage(render(text, values)));
