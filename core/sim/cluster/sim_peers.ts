import { type Problem, problem, ProblemError, toProblem } from "../../base/mod.ts";
import type { PeerAddress, PeerHandlers, Peers } from "../../agent/mod.ts";
import type { Clock, Connection, Transport } from "../../ports/mod.ts";

/** Timeouts for connecting to another agent and for receiving its response. */
const dialMs = 5_000;
const answerMs = 60_000;

type Answer =
  | { readonly value: unknown }
  | { readonly problem: Problem }
  | { readonly isBytes: true };

/**
 * Peer API client over the simulated network. Each request uses its own connection and is one line of JSON, as is the
 * response. A binary response follows a line with `isBytes` and ends when either side closes the connection.
 */
export function simPeers(transport: () => Transport | undefined, clock: Clock): Peers {
  return {
    of: (address) =>
      new Proxy({} as PeerHandlers, {
        // The proxy must have no `then` method, or an async function that returns it would treat it as a promise.
        get: (_target, name) =>
          name === "then"
            ? undefined
            : (...request: unknown[]) => callPeer(transport, clock, address, String(name), request),
      }),
  };
}

async function callPeer(
  transport: () => Transport | undefined,
  clock: Clock,
  { id, api }: PeerAddress,
  name: string,
  request: readonly unknown[],
): Promise<unknown> {
  let answer: Answer;
  try {
    const connection = await transport()!.dial(api, dialMs);
    let isKept = false;
    try {
      await connection.write(encoder.encode(`${JSON.stringify({ name, request })}\n`));
      const { line, rest } = await withTimeout(clock, readLine(connection));
      answer = JSON.parse(line);
      isKept = "isBytes" in answer;
      if (isKept) return bytesOf(connection, rest);
    } finally {
      if (!isKept) connection.close();
    }
  } catch (error) {
    throw new ProblemError(problem("AGENT_PEER_UNREACHABLE", {
      what: `Cannot ask the agent of host "${id}"`,
      where: { host: id },
      why: error instanceof Error ? error.message : String(error),
    }));
  }
  if ("problem" in answer) throw new ProblemError(answer.problem);
  return "value" in answer ? answer.value : undefined;
}

/** Handles one peer API request on a connection. */
export async function servePeer(connection: Connection, peer: PeerHandlers): Promise<void> {
  try {
    const { name, request } = JSON.parse((await readLine(connection)).line);
    const method = peer[name as keyof PeerHandlers] as (...request: unknown[]) => Promise<unknown>;
    let bytes: ReadableStream<Uint8Array> | undefined;
    const answer: Answer = await method.apply(peer, request).then(
      (value) => {
        if (!(value instanceof ReadableStream)) return { value };
        bytes = value;
        return { isBytes: true };
      },
      (error) => ({ problem: toProblem(error, `answer "${name}"`) }),
    );
    await connection.write(encoder.encode(`${JSON.stringify(answer)}\n`));
    if (bytes) await sendBytes(connection, bytes);
  } catch {
    // The client disconnected and will retry.
  } finally {
    connection.close();
  }
}

/** Applies the response timeout, because the peer may be frozen or partitioned. */
async function withTimeout<T>(clock: Clock, work: Promise<T>): Promise<T> {
  const done = new AbortController();
  const late = clock.sleep(answerMs, done.signal).then(() => {
    throw new Error(`no answer within ${answerMs} ms`);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    late.catch(() => {});
    work.catch(() => {});
    done.abort();
  }
}

/** Reads one line. Also returns the bytes that were already received after the line. */
async function readLine(
  connection: Connection,
): Promise<{ readonly line: string; readonly rest: Uint8Array }> {
  const decoder = new TextDecoder();
  let line = "";
  for (let bytes = await connection.read(); bytes; bytes = await connection.read()) {
    const end = bytes.indexOf(lineEnd);
    line += decoder.decode(end < 0 ? bytes : bytes.subarray(0, end), { stream: end < 0 });
    if (end >= 0) return { line, rest: bytes.slice(end + 1) };
  }
  throw new Error("the connection ended before the message did");
}

const lineEnd = "\n".charCodeAt(0);

/**
 * Sends a byte stream until it ends or the client disconnects. The client sends no further data, so any completed read
 * means a disconnect.
 */
async function sendBytes(connection: Connection, bytes: ReadableStream<Uint8Array>): Promise<void> {
  const reader = bytes.getReader();
  const leave = () => reader.cancel().catch(() => {});
  connection.read().then(leave, leave);
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    await connection.write(next.value);
  }
}

/** Returns a stream of the bytes received on a connection, until either side closes it. */
function bytesOf(connection: Connection, first: Uint8Array): ReadableStream<Uint8Array> {
  return new ReadableStream({
    start: (controller) => {
      if (first.length > 0) controller.enqueue(first);
    },
    async pull(controller) {
      const bytes = await connection.read();
      if (bytes) return controller.enqueue(bytes);
      controller.close();
      connection.close();
    },
    cancel: () => connection.close(),
  });
}

const encoder = new TextEncoder();
