/**
 * Join proof: a file that a joining host writes to shared storage, to prove that it uses the same storage as the
 * cluster and not a copy. The file also lists the plugin contracts that the joining agent supports.
 */
import { contractVersions } from "../../../../plugin/mod.ts";
import type { Files } from "../../../../ports/mod.ts";

const proofBytesMax = 4_096;

/** Returns the proof file's path, or `undefined` for an invalid nonce. The file is swept with other temporary files. */
export function proofPath(state: string, nonce: string): string | undefined {
  return /^[0-9a-f]{32}$/.test(nonce) ? `${state}/.join-${nonce}.tmp` : undefined;
}

export const proofText = `contracts: ${contractVersions.join(" ")}\n`;

/** Returns the plugin contract versions in a proof file. Agents that support only contract 1 leave the file empty. */
export async function contractsOf(
  files: Pick<Files, "readPart">,
  path: string,
): Promise<readonly number[]> {
  const text = new TextDecoder().decode(await files.readPart(path, 0, proofBytesMax));
  const [, known] = text.match(/^contracts: ([\d ]+)$/m) ?? [];
  return known?.split(" ").map(Number) ?? [1];
}
