import * as fs from "node:fs";

/** A command's path, or the reason why it cannot be run. */
export type FoundCommand =
  | { readonly path: string }
  | { readonly failure: "not-found" | "not-executable" };

/**
 * Resolves a command like execvp(3): a bare name is looked up in `searchPath`, and a name with a slash is relative to
 * `cwd`.
 */
export function findCommand(name: string, searchPath: string, cwd?: string): FoundCommand {
  const candidates = name.includes("/")
    ? [name.startsWith("/") ? name : `${cwd ?? Deno.cwd()}/${name}`]
    : searchPath.split(":").filter(Boolean).map((folder) => `${folder}/${name}`);
  let failure: "not-found" | "not-executable" = "not-found";
  for (const path of name === "" ? [] : candidates) {
    if (!isFile(path)) continue;
    if (isExecutable(path)) return { path };
    failure = "not-executable";
  }
  return { failure };
}

function isFile(path: string): boolean {
  try {
    return fs.existsSync(path) && Deno.statSync(path).isFile; // a thrown error costs more than a second call
  } catch {
    return false;
  }
}

function isExecutable(path: string): boolean {
  try {
    fs.accessSync(path, fs.constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
