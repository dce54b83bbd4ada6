/**
 * Copies a directory, and kills itself once FILE is larger than BYTES: copying_program.ts FROM TO NOTES FILE BYTES.
 *
 * The check shares the event loop with the copy, so the copy cannot finish unnoticed on a busy machine.
 */
import { statSync } from "node:fs";
import { CopySource, IncomingCopy } from "../../../core/copy/mod.ts";
import { localParts } from "../../support/system/copied_directory.ts";

const [from, path, notes, watched, bytes] = Deno.args;
const parts = localParts(`${notes}.run`);
const source = new CopySource(parts, () => Promise.resolve({ path: from }));
const ask = (request: Parameters<CopySource["answer"]>[1]) => source.answer("7f3c", request);
const copy = new IncomingCopy({ ...parts, ask }, { id: "7f3c", path, notes });
const timer = setInterval(() => {
  const size = statSync(watched, { throwIfNoEntry: false })?.size ?? 0;
  if (size > Number(bytes)) Deno.kill(Deno.pid, "SIGKILL");
}, 1);
await copy.round(new AbortController().signal, { bytesPerSecondMax: 100_000_000 });
clearInterval(timer);
