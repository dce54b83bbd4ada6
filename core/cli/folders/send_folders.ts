import type { Client } from "../../api/mod.ts";
import { formatBytes } from "../../base/mod.ts";
import { explainOldAgent } from "../client/with_agent.ts";
import type { CliEnvironment } from "../environment.ts";
import { TransferProgress } from "../render/transfer_progress.ts";
import type { ChunkedFolder } from "./chunk_folder.ts";

const requestBytesMax = 4 * 1024 * 1024;

/** Sends the chunks that a namespace lacks. Each chunk is stored on its own, so a second attempt resumes an interrupted upload. */
export async function sendFolder(
  env: CliEnvironment,
  client: Client,
  namespace: string,
  { name, chunks }: ChunkedFolder,
): Promise<void> {
  const path = { namespace };
  const { missing } = await client
    .call("missingChunks", { path, body: { digests: [...chunks.keys()] } })
    .catch(explainOldAgent("store a folder or an image"));
  if (missing.length === 0) return;
  const sizeOf = (digests: Iterable<string>): number =>
    [...digests].reduce((sum, digest) => sum + chunks.get(digest)!.sizeBytes, 0);
  const [dueBytes, totalBytes] = [sizeOf(missing), sizeOf(chunks.keys())];
  const share = dueBytes < totalBytes ? ` of ${formatBytes(totalBytes)}` : "";
  const title = `send ${name} (${formatBytes(dueBytes)}${share})`;
  const progress = new TransferProgress(env, title, dueBytes);
  try {
    let batch: string[] = [];
    let batchBytes = 0;
    for (const [index, digest] of missing.entries()) {
      const bytes = await chunks.get(digest)!.read();
      batch.push(bytes.toBase64());
      batchBytes += bytes.length;
      if (batchBytes < requestBytesMax && index < missing.length - 1) continue;
      await client.call("sendChunks", { path, body: { base64: batch } });
      progress.add(batchBytes);
      [batch, batchBytes] = [[], 0];
    }
  } finally {
    progress.end();
  }
}
