import { createHash } from "node:crypto";

/** Returns the SHA-256 digest of files (paths and contents) and of `settings`. A build step is skipped if its digest is unchanged. */
export function digestOfInputs(
  root: string,
  paths: Iterable<string>,
  settings: readonly string[],
): string {
  const hash = createHash("sha256").update(JSON.stringify(settings));
  for (const path of paths) {
    const bytes = Deno.readFileSync(`${root}${path}`);
    hash.update(`${path}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest("hex");
}
