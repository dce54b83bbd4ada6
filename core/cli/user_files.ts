import { fail } from "../base/mod.ts";
import type { Surroundings } from "./surroundings.ts";

/** Overrides for the error message about a file that cannot be read or written. */
interface FileMessage {
  /** For example, `Cannot read the plan "x"`. The default names only the path. */
  readonly what?: string;
  readonly fix?: string;
}

/** Reads a file that the user named. A failure becomes a `CLI_FILE` problem. */
export async function readFile(
  env: Surroundings,
  path: string,
  words: FileMessage = {},
): Promise<Uint8Array> {
  return await env.files.read(path).catch((error) =>
    failFile(error, { what: `Cannot read "${path}"`, fix: "Check the path", ...words }, "read")
  );
}

/** Awaits a write to a file that the user named. A failure becomes a `CLI_FILE` problem. */
export async function awaitWrite<T>(path: string, writing: Promise<T>): Promise<T> {
  return await writing.catch((error) =>
    failFile(error, { what: `Cannot write "${path}"`, fix: "Name another file" }, "write")
  );
}

/** Throws a `CLI_FILE` problem, translating common system error codes into plain messages. */
function failFile(
  error: Error,
  words: FileMessage & { readonly what: string },
  verb: string,
): never {
  const { code = "" } = error as Error & { readonly code?: string };
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: verb === "read" ? "There is no such file" : "There is no such folder",
    ENOTDIR: "A part of the path is not a folder",
    EISDIR: "It is a folder",
    EACCES: `This user may not ${verb} it`,
    EPERM: `This user may not ${verb} it`,
    EEXIST: "The file exists already, and is not overwritten",
    ENOSPC: "Its file system is full",
    EROFS: "Its file system is read-only",
  };
  fail("CLI_FILE", { why: reasons[code] ?? error.message, ...words });
}
