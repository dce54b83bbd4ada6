import { FileError, type FileErrorCode } from "../../ports/mod.ts";

const codes: ReadonlySet<string> = new Set<FileErrorCode>([
  "ENOENT",
  "EEXIST",
  "ENOTDIR",
  "EISDIR",
  "ENOTEMPTY",
  "EACCES",
  "EPERM",
  "EROFS",
  "ENOSPC",
  "EDQUOT",
  "EIO",
  "ESTALE",
  "EXDEV",
  "ELOOP",
  "ENAMETOOLONG",
  "EMFILE",
  "ENOTCONN",
  "ETIMEDOUT",
]);

/** Linux errno values that Deno reports without a code, or as `UNKNOWN`. */
const numbers: Readonly<Record<number, FileErrorCode>> = {
  5: "EIO",
  18: "EXDEV",
  24: "EMFILE",
  28: "ENOSPC",
  30: "EROFS",
  36: "ENAMETOOLONG",
  40: "ELOOP",
  107: "ENOTCONN",
  110: "ETIMEDOUT",
  116: "ESTALE",
  122: "EDQUOT",
};

/** The files of a process that has exited but has not been reaped fail with `ESRCH` or `EINVAL`. */
const exitedErrors = [3, 22];

/**
 * Converts an operating system error to a `FileError`. An unrecognized error becomes `EIO` with the original message.
 */
export function toFileError(error: unknown, operation: string, path: string): FileError {
  if (error instanceof FileError) return error;
  const { code, errno, message = String(error) } = error as {
    code?: unknown;
    errno?: unknown;
    message?: string;
  };
  if (typeof code === "string" && codes.has(code)) {
    return new FileError(code as FileErrorCode, operation, path);
  }
  const number = typeof errno === "number"
    ? Math.abs(errno)
    : Number(/os error (\d+)/.exec(message)?.[1]);
  if (exitedErrors.includes(number) && /^\/proc\/\d+\//.test(path)) {
    return new FileError("ENOENT", operation, path, message);
  }
  return new FileError(numbers[number] ?? "EIO", operation, path, message);
}

/** Returns the path to name in an operation's error: the first argument, or its first element if it is a list. */
export function pathOf([first]: readonly unknown[]): string {
  return String(Array.isArray(first) ? first[0] : first);
}
