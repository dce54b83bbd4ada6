/**
 * The WebSocket frames of `exec`: one byte for the kind, then the payload.
 *
 * The client sends `stdin`, `stdinEnd` and, for a terminal, `resize` (JSON: rows and columns). The server sends
 * `stdout`, `stderr`, and finally `exit` (decimal code) or `problem` (JSON). Both sides send `taken` to acknowledge the
 * bytes consumed since the last acknowledgement (decimal, initially 0). See `FlowWindow`.
 */
const frameKinds = {
  stdin: 0,
  stdout: 1,
  stderr: 2,
  exit: 3,
  stdinEnd: 4,
  problem: 5,
  resize: 6,
  taken: 7,
} as const;

export type FrameKind = keyof typeof frameKinds;

const names = Object.fromEntries(
  Object.entries(frameKinds).map(([name, number]) => [number, name as FrameKind]),
);

export function encodeFrame(
  kind: FrameKind,
  payload: Uint8Array | string = "",
): Uint8Array<ArrayBuffer> {
  const bytes = typeof payload === "string" ? new TextEncoder().encode(payload) : payload;
  const frame = new Uint8Array(bytes.length + 1);
  frame[0] = frameKinds[kind];
  frame.set(bytes, 1);
  return frame;
}

/** Parses the byte count of a `taken` frame. */
export function readTaken(payload: Uint8Array): number {
  return Number(new TextDecoder().decode(payload));
}

/** Decodes a frame. Returns `undefined` if the data is not a valid frame. */
export function decodeFrame(data: unknown): { kind: FrameKind; payload: Uint8Array } | undefined {
  if (!(data instanceof ArrayBuffer) || data.byteLength === 0) return undefined;
  const bytes = new Uint8Array(data);
  const kind = names[bytes[0]];
  return kind === undefined ? undefined : { kind, payload: bytes.subarray(1) };
}
