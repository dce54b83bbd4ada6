/** Helpers for the codec tests. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { ProblemError } from "../../base/mod.ts";
import { noBytes } from "./bytes.ts";

/** Codec options without a label or encryption. */
export const plain = { label: noBytes };

/** One key of each AES key length. */
export const keys = [16, 24, 32].map((length) => new Uint8Array(length).fill(length));

export const bytes = (maxLength: number) => fc.uint8Array({ maxLength });

/** Parses hexadecimal text, ignoring whitespace. */
export function hex(text: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(Buffer.from(text.replaceAll(/\s/g, ""), "hex"));
}

/** Returns the code of the problem that `act` throws. */
export function problemCode(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    assert.ok(error instanceof ProblemError, `a problem, not ${error}`);
    return error.problem.code;
  }
  return "none";
}
