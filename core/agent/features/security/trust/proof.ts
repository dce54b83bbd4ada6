/**
 * A file that a host writes into the state before it asks to join, so that the host that answers can see that both have the
 * same state, and not one a copy of the other. It says what the agent there knows.
 */
import { contractVersions } from "../../../../plugin/mod.ts";
import type { Files } from "../../../../ports/mod.ts";

const proofBytesMax = 4_096;

/** Returns where the file is; nothing where the name is none of ours. It is swept with other temporary files. */
export function proofPath(state: string, nonce: string): string | undefined {
  return /^[0-9a-f]{32}$/.test(nonce) ? `${state}/.join-${nonce}.tmp` : undefined;
}

/** What is in the file: the versions of the contract with plugins that this agent knows. */
export const proofText = `contracts: ${contractVersions.join(" ")}\n`;

/** Returns which versions of that contract the host knows. An agent that knows the first alone leaves the file empty. */
export async function contractsOf(
  files: Pick<Files, "readPart">,
  path: string,
): Promise<readonly number[]> {
  const text = new TextDecoder().decode(await files.readPart(path, 0, proofBytesMax));
  const [, known] = text.match(/^contracts: ([\d ]+)$/m) ?? [];
  return known?.split(" ").map(Number) ?? [1];
}
