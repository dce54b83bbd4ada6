/**
 * A host that makes a copy, for tests that kill it: copying_program.ts FROM TO NOTES. It prints a line when it has begun.
 */
import { CopySource, IncomingCopy } from "../../../core/copy/mod.ts";
import { localParts } from "../../support/copied_directory.ts";

const [from, path, notes] = Deno.args;
const parts = localParts(`${notes}.run`);
const source = new CopySource(parts, () => Promise.resolve({ path: from }));
const ask = (request: Parameters<CopySource["answer"]>[1]) => source.answer("7f3c", request);
const copy = new IncomingCopy({ ...parts, ask }, { id: "7f3c", path, notes });
console.log("begun");
await copy.round(new AbortController().signal, { bytesPerSecondMax: 100_000_000 });
