import { formatDurationMs } from "../base/mod.ts";
import type { HttpAnswer, HttpClient, HttpRequest } from "../ports/mod.ts";
import { describeNetworkError } from "./network_error.ts";

/** Implements the `HttpClient` port with `fetch`. */
export const networkHttp: HttpClient = {
  async request(asked: HttpRequest): Promise<HttpAnswer> {
    const signal = AbortSignal.timeout(asked.timeoutMs);
    try {
      const { method, headers, body } = asked;
      const answer = await fetch(asked.url, { method, headers, body, redirect: "manual", signal });
      const read = await readBounded(answer, asked.bodyBytesMax);
      if ("failure" in read || asked.answerHeaders === undefined) return read;
      const told = asked.answerHeaders.map((name) => [name, answer.headers.get(name) ?? undefined]);
      return { ...read, headers: Object.fromEntries(told) };
    } catch (error) {
      if (signal.aborted) {
        return { failure: `no answer within ${formatDurationMs(asked.timeoutMs)}` };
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
