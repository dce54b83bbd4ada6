import { formatBytes, formatDurationMs } from "../../base/mod.ts";
import type { Download, DownloadLimits, LargeDownload } from "../../ports/mod.ts";
import { describeNetworkError } from "./network_error.ts";

const redirectsMax = 5;

/** Downloads a file into memory, with a timeout and a size limit. Redirects from https to http are rejected. */
export async function download(
  url: string,
  { timeoutMs, bytesMax }: DownloadLimits,
): Promise<Download> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const answer = await open(url, signal);
    return "failure" in answer ? answer : await readBounded(answer, bytesMax);
  } catch (error) {
    return failureOf(error, signal, timeoutMs);
  }
}

/** Downloads a large file to a temporary file. `timeoutMs` is an idle timeout, not a limit on the total time. */
export async function downloadLarge(
  url: string,
  { timeoutMs, bytesMax }: DownloadLimits,
): Promise<LargeDownload | { readonly failure: string }> {
  const silent = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const wait = () => {
    clearTimeout(timer);
    timer = setTimeout(() => silent.abort(), timeoutMs);
  };
  try {
    wait();
    const answer = await open(url, silent.signal);
    return "failure" in answer ? answer : await writeBounded(answer, bytesMax, wait);
  } catch (error) {
    return failureOf(error, silent.signal, timeoutMs);
  } finally {
    clearTimeout(timer);
  }
}

/** Requests a URL and follows redirects. */
async function open(
  url: string,
  signal: AbortSignal,
): Promise<Response | { readonly failure: string }> {
  let at = new URL(url);
  for (let redirects = 0; redirects <= redirectsMax; redirects++) {
    const answer = await fetch(at, { redirect: "manual", signal });
    const location = answer.headers.get("location");
    if (answer.status >= 300 && answer.status < 400 && location !== null) {
      await answer.body?.cancel();
      const next = new URL(location, at);
      if (
        !/^https?:$/.test(next.protocol) || at.protocol === "https:" && next.protocol === "http:"
      ) {
        return { failure: `the server redirects to ${next.protocol}//${next.host}` };
      }
      at = next;
      continue;
    }
    if (answer.status === 200) return answer;
    await answer.body?.cancel();
    return { failure: `the server answers ${answer.status} ${answer.statusText}`.trim() };
  }
  return { failure: `the server redirects more than ${redirectsMax} times` };
}

function failureOf(error: unknown, signal: AbortSignal, timeoutMs: number) {
  if (signal.aborted) return { failure: `no answer within ${formatDurationMs(timeoutMs)}` };
  return { failure: describeNetworkError(error) };
}

async function readBounded(answer: Response, bytesMax: number): Promise<Download> {
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let length = 0;
  for await (const chunk of answer.body ?? []) {
    length += chunk.length;
    // Leaving the loop cancels the stream, so the rest is not downloaded.
    if (length > bytesMax) return { failure: `the file is longer than ${bytesMax} bytes` };
    chunks.push(chunk);
  }
  return { bytes: await new Blob(chunks).bytes() };
}

/** Writes the body to an unlinked temporary file, so that no file is left behind however the program exits. */
async function writeBounded(
  answer: Response,
  bytesMax: number,
  onChunk: () => void,
): Promise<LargeDownload | { readonly failure: string }> {
  const path = await Deno.makeTempFile({ prefix: "khutulun-" });
  const file = await Deno.open(path, { read: true, write: true });
  await Deno.remove(path);
  let sizeBytes = 0;
  try {
    for await (const chunk of answer.body ?? []) {
      onChunk();
      sizeBytes += chunk.length;
      if (sizeBytes > bytesMax) {
        file.close();
        return { failure: `the file is longer than ${formatBytes(bytesMax)}` };
      }
      for (let written = 0; written < chunk.length;) {
        written += await file.write(chunk.subarray(written));
      }
    }
  } catch (error) {
    file.close();
    throw error;
  }
  return { sizeBytes, readPart: (offset, length) => readPart(file, offset, length) };
}

async function readPart(file: Deno.FsFile, offset: number, length: number): Promise<Uint8Array> {
  await file.seek(offset, Deno.SeekMode.Start);
  const bytes = new Uint8Array(length);
  let count = 0;
  while (count < length) {
    const step = await file.read(bytes.subarray(count));
    if (step === null) break;
    count += step;
  }
  return bytes.subarray(0, count);
}
