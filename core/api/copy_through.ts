import { ProblemError } from "../base/mod.ts";
import type { CopyRequest } from "../agent/mod.ts";
import type { Client } from "./client.ts";
import { Output } from "./output.ts";
import { ProblemsError } from "./problems_error.ts";

/**
 * Streams a directory copy from another agent. Uses a WebSocket with flow control, because a plain TLS response is
 * buffered without backpressure.
 */
export function copyThrough(
  client: Client,
  id: string,
  request: CopyRequest,
): ReadableStream<Uint8Array> {
  const stop = new AbortController();
  const answer = new Output(() => stop.abort(new Error("The copy was canceled")));
  const streams = {
    stdin: new Blob([JSON.stringify(request)]).stream(),
    stdout: (bytes: Uint8Array) => answer.write(bytes),
    stderr: () => {},
  };
  client.attach("copyData", { path: { id } }, streams, stop.signal).then(
    () => answer.close(),
    (error) =>
      answer.fail(error instanceof ProblemsError ? new ProblemError(error.problems[0]) : error),
  );
  return answer.stream;
}
