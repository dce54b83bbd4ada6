/**
 * The version of a build is `VERSION+COMMIT.DIGEST`. The digest of the bundle distinguishes builds with uncommitted changes,
 * which Git cannot report for a source archive. No part depends on the time or the machine, so builds are reproducible.
 */
import { existsSync } from "node:fs";
import { sourceVersion } from "../../core/base/mod.ts";

export interface Commit {
  /** The abbreviated hash. */
  readonly hash: string;
  /** The commit time, in Unix seconds. */
  readonly time: number;
}

/** `git archive` writes the commit into this file, because `.gitattributes` gives the file the attribute `export-subst`. */
export const commitFile = ".git-commit";

/** Returns the commit of a checkout or a source archive, or `undefined` for a plain copy of the sources. */
export async function readCommit(root: string): Promise<Commit | undefined> {
  const path = `${root}/${commitFile}`;
  const archived = existsSync(path) ? parseCommit(await Deno.readTextFile(path)) : undefined;
  if (archived || !existsSync(`${root}/.git`)) return archived;
  try {
    // With --git-dir, Git also reads the checkout of another user, as in a build under sudo.
    const { success, stdout, stderr } = await new Deno.Command("git", {
      args: [`--git-dir=${root}/.git`, "log", "-1", "--no-show-signature", "--format=%H %ct"],
    }).output();
    if (!success) throw new Error(new TextDecoder().decode(stderr).trim());
    return parseCommit(new TextDecoder().decode(stdout));
  } catch (error) {
    console.error(
      `warning: the version names no commit, because Git failed: ${(error as Error).message}`,
    );
    return undefined;
  }
}

export function buildVersion(commit: Commit | undefined, digest: string): string {
  return `${sourceVersion}+${commit?.hash ?? "unknown"}.${digest.slice(0, 8)}`;
}

function parseCommit(text: string): Commit | undefined {
  const [, hash, time] = text.trim().match(/^([0-9a-f]{8})[0-9a-f]* (\d+)$/) ?? [];
  return hash ? { hash, time: Number(time) } : undefined;
}
