import { sha256 } from "../files/sha256.ts";

const checksumLine = /^digest: (sha256:[0-9a-f]{64})\n/m;

/** The maximum length of a document's envelope. */
const envelopeLengthMax = 2_000;

/**
 * Adds a checksum to a document's envelope, so that later manual edits can be detected. This is not tamper protection:
 * anyone who can write the state can also write a checksum.
 */
export function withChecksum(text: string): string {
  const at = text.search(/^spec:/m);
  return `${text.slice(0, at)}digest: ${sha256(text)}\n${text.slice(at)}`;
}

/** Verifies a document's checksum. Returns `undefined` if an older version wrote the document without a checksum. */
export function hasValidChecksum(text: string): boolean | undefined {
  const match = checksumLine.exec(text.slice(0, envelopeLengthMax));
  if (match === null) return undefined;
  const rest = text.slice(0, match.index) + text.slice(match.index + match[0].length);
  return sha256(rest) === match[1];
}
