/** restic stores no metadata of the directory that it runs in. Snapshot tags hold that directory's owner, mode and ACLs. */
import type { RepositoryCommands } from "./repository.ts";

const ownerTag = /^top=(\d+:\d+):([0-7]+)$/;

/** The value is a compressed tar archive of the directory entry alone. Unlike getfacl, tar is on every host. */
const aclPrefix = "top-acl=";
const aclOptions = ["--numeric-owner", "--xattrs", "--xattrs-include=system.posix_acl_*"];

export async function readTopTags(commands: RepositoryCommands, path: string): Promise<string[]> {
  const stat = await commands.run(["stat", "--dereference", "--format=top=%u:%g:%a", path]);
  const archive = (...words: string[]) =>
    commands.run(["tar", "--create", "--no-recursion", ...aclOptions, ...words, "."], {
      cwd: path,
    });
  if (!(await archive("--file=-")).includes("system.posix_acl_")) return [stat.trim()];
  // A command's output is text, so the archive passes through a file. A host makes one backup at a time.
  const { caches } = commands.parts;
  await commands.run(["mkdir", "-p", "-m", "0700", "--", caches]);
  await archive("--gzip", `--file=${caches}/top.tar.gz`);
  const encoded = await commands.run(["base64", "--wrap=0", `${caches}/top.tar.gz`]);
  return [stat.trim(), `${aclPrefix}${encoded}`];
}

/** Call this after the restore, so that the restored files do not inherit the default ACL. */
export async function applyTopTags(
  commands: RepositoryCommands,
  path: string,
  tags: readonly string[],
): Promise<void> {
  const acl = tags.find((tag) => tag.startsWith(aclPrefix))?.slice(aclPrefix.length);
  if (acl !== undefined) {
    await commands.run(
      ["tar", "--extract", "--gzip", "--file=-", "--same-permissions", ...aclOptions],
      { cwd: path, stdin: Uint8Array.fromBase64(acl) },
    );
  }
  const [, owner, mode] = tags.map((tag) => ownerTag.exec(tag)).find(Boolean) ?? [];
  if (owner === undefined) return;
  await commands.run(["chown", owner, path]);
  await commands.run(["chmod", mode, path]);
}
