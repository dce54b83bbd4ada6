/** Sends a deploy with the facts that the service's history shows: the user's message, and the Git commit of the files. */
import type { Client, DeployAnswer, InputOf } from "../../api/mod.ts";
import { joinPath, normalPath, parentOf, type ServiceRef } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { isReachable } from "../files/user_files.ts";
import { explainOldAgent, isUnknownField } from "./with_agent.ts";

type Body = InputOf<"deploy">["body"];
export type GitState = Pick<NonNullable<Body["note"]>, "commit" | "isModified">;

/** The headers and the first changed file fit in this many bytes of `git status`. */
const statusBytesMax = 16_384;

/** Returns the state of the work tree that contains a file or folder. Empty if there is none, or if Git cannot read it. */
export async function gitStateOf(env: CliEnvironment, path: string): Promise<GitState> {
  let folder = normalPath(path.startsWith("/") ? path : joinPath(env.directory(), path));
  if (!await isReachable(env, folder)) return {};
  while (!await isReachable(env, joinPath(folder, ".git"))) {
    if (folder.lastIndexOf("/") <= 0) return {};
    folder = parentOf(folder);
  }
  const git = ["git", "-C", folder, "-c", "core.fsmonitor=false", "--no-optional-locks"];
  const run = await env.runProgram([
    ...git,
    "status",
    "--porcelain=v2",
    "--branch",
    "--no-ahead-behind",
  ], () => {});
  if (run?.exit !== 0) return {};
  const status = new TextDecoder().decode(await run.readPart(0, statusBytesMax));
  const commit = /^# branch\.oid ([0-9a-f]{40,64})$/m.exec(status)?.[1];
  return commit === undefined ? {} : { commit, isModified: /^[^#\n]/m.test(status) };
}

export async function deployWithNote(
  client: Client,
  { ref, git }: { readonly ref: ServiceRef; readonly git?: GitState },
  body: Body,
  message?: string,
): Promise<DeployAnswer> {
  const path = { namespace: ref.namespace, name: ref.service };
  const note = { ...git, ...(message && { message }) };
  if (Object.keys(note).length === 0) return await client.call("deploy", { path, body });
  try {
    return await client.call("deploy", { path, body: { ...body, note } });
  } catch (error) {
    if (!isUnknownField(error)) throw error;
    if (message) explainOldAgent("store the message of a deploy")(error);
    return await client.call("deploy", { path, body });
  }
}
