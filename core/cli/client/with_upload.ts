import { fail, formatBytes } from "../../base/mod.ts";
import { type Client, ProblemsError, toProblems } from "../../api/mod.ts";
import { chunkBytes, type PreUpload } from "../files/pack_upload.ts";
import type { CliEnvironment } from "../environment.ts";
import type { SourceUpload } from "../files/upload.ts";
import { TransferProgress } from "../render/transfer_progress.ts";
import { type AgentFlags, explainOldAgent, withAgent } from "./with_agent.ts";

/**
 * Like `withAgent()`, for a request with an upload: sends large files first, and maps problems to the user's local
 * paths.
 */
export async function withSources<T>(
  env: CliEnvironment,
  flags: AgentFlags,
  request:
    | { readonly source?: SourceUpload; readonly ref: { readonly namespace: string } }
    | undefined,
  action: (client: Client) => Promise<T>,
): Promise<T> {
  const source = request?.source;
  return await withAgent(env, flags, async (client) => {
    if (source) await sendPreUploads(env, client, source, request.ref.namespace);
    try {
      return await action(client);
    } catch (error) {
      if (!source) throw error;
      throw new ProblemsError(toProblems(error, "run the command").map(source.toLocalPaths));
    }
  });
}

/** Returns an error handler that explains why an older agent rejects a request with secrets. */
export function explainRejectedSecrets(
  body: { readonly secrets?: object },
): (error: unknown) => never {
  if (body.secrets) return explainOldAgent("store the passwords of a compose file");
  return (error) => {
    throw error;
  };
}

/** Sends an upload's large files and folders, which the agent needs before a request can refer to them. */
export async function sendPreUploads(
  env: CliEnvironment,
  client: Client,
  source: SourceUpload,
  namespace: string,
): Promise<void> {
  const { ahead, buildFiles, folders = [] } = source;
  if (buildFiles) {
    await (await import("../images/check_builds.ts")).checkBuilds(env, client, source, namespace);
  }
  for (const folder of folders) {
    const { sendFolder } = await import("../folders/send_folders.ts");
    await sendFolder(env, client, namespace, folder);
  }
  for (const file of ahead) await sendFile(env, client, file);
}

/** Sends a large file in chunks, unless the agent already has the file. */
async function sendFile(
  env: CliEnvironment,
  client: Client,
  { name, digest, executable, content: { sizeBytes, readPart } }: PreUpload,
): Promise<void> {
  const attempt = crypto.randomUUID();
  const send = async (offset: number, bytes: Uint8Array) => {
    const body = { executable, sizeBytes, attempt, offset, base64: bytes.toBase64() };
    return (await client.call("sendFile", { path: { digest }, body })).receivedBytes;
  };
  let sentBytes = await send(0, new Uint8Array()).catch((error) => {
    if (error instanceof ProblemsError && error.problems[0]?.code === "API_NOT_FOUND") {
      fail("CLI_FILE", {
        what: `Cannot send "${name}", which has ${formatBytes(sizeBytes)}`,
        why: "The agent has an older version, which accepts no large files",
        fix: "Upgrade the agent first",
      });
    }
    throw error;
  });
  if (sentBytes >= sizeBytes) return;
  const progress = new TransferProgress(env, `send ${name} (${formatBytes(sizeBytes)})`, sizeBytes);
  try {
    while (sentBytes < sizeBytes) {
      const piece = await readPart(sentBytes, chunkBytes);
      if (piece.length === 0) {
        fail("CLI_FILE", {
          what: `Cannot send "${name}": the file became shorter meanwhile`,
          fix: "Retry when no program writes to the file",
        });
      }
      sentBytes = await send(sentBytes, piece);
      progress.add(piece.length);
    }
  } finally {
    progress.end();
  }
}
