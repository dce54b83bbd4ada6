import { formatDurationMs } from "../../base/mod.ts";
import type { HttpAnswer, HttpClient, HttpRequest } from "../../ports/mod.ts";
import { describeNetworkError } from "./network_error.ts";

/** Implements the `HttpClient` port with `fetch`. */
export const networkHttp: HttpClient = {
  async request(request: HttpRequest): Promise<HttpAnswer> {
    const signal = AbortSignal.timeout(request.timeoutMs);
    try {
      const { method, headers, body } = request;
      const answer = await fetch(request.url, {
        method,
        headers,
        body,
        redirect: "manual",
        signal,
      });
      const read = await readBounded(answer, request.bodyBytesMax);
      if ("failure" in read || request.answerHeaders === undefined) return read;
      const selected = request.answerHeaders.map((
        name,
      ) => [name, answer.headers.get(name) ?? undefined]);
      return { ...read, headers: Object.fromEntries(selected) };
    } catch (error) {
      if (signal.aborted) {
        return { failure: `no answer within ${formatDurationMs(request.timeoutMs)}` };
      }
      return { failure: describeNetworkError(error) };
    }
  },
};

async function readBounded(answer: Response, bytesMax: number): Promise<HttpAnswer> {
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let length = 0;
  for await (const chunk of answer.body ?? []) {
    length += chunk.length;
    // Leaving the loop cancels the stream, so the rest is not downloaded.
    if (length > bytesMax) return { failure: `the answer is longer than ${bytesMax} bytes` };
    chunks.push(chunk);
  }
  return { status: answer.status, body: await new Blob(chunks).text() };
}
