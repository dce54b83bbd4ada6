/** Explains how to replace a build context that is a Git URL by a local folder with the same files. */
import { normalPath, shellQuote } from "../../base/mod.ts";

/** The URLs that Docker clones. Any other URL is an archive or a Dockerfile. */
const gitUrl = /^(?:git@|git:\/\/|ssh:\/\/|github\.com\/|https?:\/\/.+\.git$)/;

/** Returns the fix for a build context such as `URL#REF:FOLDER`, or `undefined` if the context is no Git URL. */
export function gitContextFix(context: string, service: string): string | undefined {
  const [, url, query, fragmentRef, fragmentFolder] = /^([^?#]*)(?:\?([^#]*))?(?:#([^:]*):?(.*))?$/s
    .exec(context)!;
  if (!gitUrl.test(url)) return undefined;
  const options = new URLSearchParams(query);
  const ref = ["checksum", "commit", "ref", "branch", "tag"].map((name) => options.get(name))
    .find(Boolean) ?? fragmentRef;
  const clone = `./${service}-source`;
  const folder = `./${normalPath(`${clone}/${options.get("subdir") ?? fragmentFolder ?? ""}`)}`;
  // The message must not show a token. Git asks for the login instead.
  const source = url.replace(/^(https?:\/\/)[^/]*@/, "$1").replace(/^github\.com/, "https://$&");
  const commands = [
    // Docker keeps the repository's history out of the context too.
    ["git", "clone", "--separate-git-dir", `${clone}.git`, source, clone],
    ...[...checkoutArguments(ref), ["submodule", "update", "--init", "--recursive"]]
      .map((words) => ["git", "-C", clone, ...words]),
  ].map((words) => words.map(shellQuote).join(" "));
  return `Set the build's context to "${folder}", and run in the compose file's folder: ` +
    commands.join(" && ");
}

/** A clone lacks references such as `pull/42/head`, and an abbreviated commit cannot be fetched. */
function checkoutArguments(ref: string | undefined): string[][] {
  if (!ref) return [];
  if (/^[0-9a-f]{7,}$/.test(ref)) return [["checkout", ref]];
  return [["fetch", "--", "origin", ref], ["checkout", "FETCH_HEAD"]];
}
