import { type CopyRequest, copyRequest, type PeerHandlers } from "../../agent/mod.ts";
import { fail } from "../../base/mod.ts";
import type { AttachedProcess } from "../../ports/mod.ts";

/** The maximum request size, enough for thousands of file names. */
const requestBytesMax = 64 * 1024 * 1024;

/** Adapts a peer's copy request to a process: the request is stdin, and the data is stdout. */
export function copyProcess(peer: PeerHandlers, id: string): AttachedProcess {
  const input = new TransformStream<Uint8Array, Uint8Array>();
  const ended = Promise.withResolvers<number>();
  let reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
  let isOver = false;
  const end = () => {
    isOver = true;
    ended.resolve(0);
    reader?.cancel().catch(() => {});
  };
  const stdout = new ReadableStream<Uint8Array>({
    async pull(controller) {
      reader ??= (await peer.copyData(id, await readRequest(input.readable))).getReader();
      if (isOver) return end(); // the client disconnected while the response was prepared
      const next = await reader.read();
      if (!next.done) return controller.enqueue(next.value);
      controller.close();
      end();
    },
    cancel: end,
  });
  return {
    stdin: input.writable,
    stdout,
    stderr: new ReadableStream({ start: (controller) => controller.close() }),
    exit: ended.promise,
    kill: end,
  };
}

async function readRequest(input: ReadableStream<Uint8Array>): Promise<CopyRequest> {
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let length = 0;
  for await (const chunk of input) {
    length += chunk.length;
    if (length > requestBytesMax) {
      fail("API_BODY_TOO_LARGE", {
        what: `The request is too large: it has more than ${requestBytesMax} bytes`,
      });
    }
    chunks.push(chunk as Uint8Array<ArrayBuffer>);
  }
  const result = copyRequest.safeParse(parse(await new Blob(chunks).text()));
  if (result.success) return result.data;
  return fail("API_BAD_REQUEST", {
    what: `Invalid request: ${result.error.issues[0].message}`,
    why: "The agents of both hosts may have different versions",
  });
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
