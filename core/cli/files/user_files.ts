import { fail, type Message, ProblemError } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { CliEnvironment } from "../environment.ts";

/** Overrides for the error message about a file that cannot be read or written. */
interface FileMessage {
  /** For example, `Cannot read the plan "x"`. The default names only the path. */
  readonly what?: string;
  readonly fix?: Message;
}

/** Reads a file that the user named. A failure becomes a `CLI_FILE` problem. */
export async function readFile(
  env: CliEnvironment,
  path: string,
  words: FileMessage = {},
): Promise<Uint8Array> {
  return await awaitRead(path, env.files.read(path), words);
}

/** Awaits a read of a user's file or directory. A failure becomes a `CLI_FILE` problem. */
export async function awaitRead<T>(
  path: string,
  reading: Promise<T>,
  words: FileMessage = {},
): Promise<T> {
  return await reading.catch((error) =>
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

/**
 * Parses a YAML file that the user named. Returns `undefined` if the file is empty. `words` is the message for a read
 * error.
 */
export async function readYamlFile(
  env: CliEnvironment,
  path: string,
  words: { readonly what: string },
): Promise<YamlNode | undefined> {
  const bytes = await readFile(env, path, words);
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    const [first, second] = bytes;
    const isWide = first === 0xff && second === 0xfe || first === 0xfe && second === 0xff;
    const why = isWide ? "It is UTF-16, not UTF-8" : "It is not UTF-8";
    fail("CLI_FILE", { ...words, why, fix: "Save it as UTF-8" });
  }
  const { parseYaml } = await import("../../yaml/mod.ts");
  const { value, problems } = parseYaml(text, path);
  if (problems.length > 0) throw new ProblemError(problems[0]);
  return value?.kind === "scalar" && value.value === null ? undefined : value;
}

/** Fails because a path is missing, or is neither a file nor a folder. */
export function noSuchPath(path: string, similar?: string): never {
  fail("CLI_FILE", {
    what: `Cannot read "${path}": there is no such file or folder`,
    fix: similar !== undefined
      ? `Did you mean "${similar}"?`
      : "Check the path; the name of a registered template has no slash and no file extension",
  });
}

/** Whether a path exists and this user can reach it. For a path that is only a guess, and whose absence changes no result silently. */
export async function isReachable(env: CliEnvironment, path: string): Promise<boolean> {
  return await env.files.stat(path).then((info) => info !== undefined, () => false);
}

/** Writes a file that only this user can read. */
export async function writePrivate(env: CliEnvironment, path: string, text: string): Promise<void> {
  const file = await env.files.begin(path);
  await file.write(new TextEncoder().encode(text));
  await file.finish();
}
