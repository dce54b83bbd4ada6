/** Entry point of the worker thread that validates whole files while the user types. */
import type { CheckCommand } from "./check_messages.ts";
import { createCheckHandler } from "./check_thread.ts";

const worker = self as unknown as {
  postMessage(message: unknown): void;
  onmessage: (event: { readonly data: CheckCommand }) => void;
};
const answer = createCheckHandler((each) => worker.postMessage(each));
worker.onmessage = ({ data }) => answer(data);
