import { type Problem, problem, ProblemError } from "../../base/mod.ts";
import { FileError, type FileErrorCode } from "../../ports/mod.ts";
import type { StoreContext } from "./context.ts";

type Explanation = Pick<Problem, "code" | "why" | "fix">;

const full: Explanation = {
  code: "STATE_FULL",
  why: "The file system is full, or the quota is used up",
  fix: "Free space on it; no completed change is lost",
};
const denied: Explanation = {
  code: "STATE_DENIED",
  why: "This user has no permission",
  fix: "Run as the user that owns the state, or fix its owner and permissions",
};
const unreachable: Explanation = {
  code: "STATE_UNREACHABLE",
  why: "The file system does not answer; the change may or may not be written",
  fix:
    "Check the mount and its server; an NFS server may refuse access for 90 s after it starts. " +
    "A running agent continues automatically once the server answers",
};

const delegated: Explanation = {
  code: "STATE_UNREACHABLE",
  why: "The NFS server does not answer, or waits for a dead client that has read this file",
  fix: "Check the server. A dead client delays the file until its lease expires, 90 s by default",
};

const explanations: Partial<Record<FileErrorCode, Explanation>> = {
  ENOSPC: full,
  EDQUOT: full,
  EACCES: denied,
  EPERM: denied,
  EROFS: {
    code: "STATE_READ_ONLY",
    why: "The file system is mounted read-only",
    fix: "Mount it read-write (a disk with errors is turned read-only by the kernel: see dmesg)",
  },
  ENOENT: {
    code: "STATE_MISSING",
    why: "The file or directory does not exist",
    fix: "Check that the state directory is mounted and complete",
  },
  ENOTDIR: {
    code: "STATE_MISSING",
    why: "The path contains a file where a directory is expected",
    fix: "Move the file away",
  },
  ETIMEDOUT: unreachable,
  ENOTCONN: unreachable,
  ESTALE: {
    code: "STATE_IO",
    why: "The file server no longer knows the file (deleted, or the export has changed)",
    fix: "Try again; if that does not help, mount the file system again",
  },
};

/** Converts a failed file operation to a problem. The state is unchanged unless `why` states otherwise. */
export function fileProblem(error: FileError, doing: string, host: string): Problem {
  const { code, why, fix } = (isRecallTimeout(error) ? delegated : explanations[error.code]) ?? {
    code: "STATE_IO" as const,
    why: error.message,
    fix: "Check the disk or the mount (dmesg); no completed change is lost",
  };
  return problem(code, { what: `Cannot ${doing}`, why, fix, where: { host, subject: error.path } });
}

/** Runs `work` and converts file errors to problems. `doing` completes the sentence "Cannot …". */
export async function guarded<T>(
  context: Pick<StoreContext, "writer">,
  doing: string,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new ProblemError(fileProblem(error, doing, context.writer.host));
  }
}

/** Whether an error is a file error with one of the given codes. */
export function isFileError(error: unknown, ...codes: readonly FileErrorCode[]): boolean {
  return error instanceof FileError && codes.includes(error.code);
}

/** Whether a change was not attempted because recalling the file's NFS delegations timed out. */
export function isRecallTimeout(error: unknown): boolean {
  return error instanceof FileError && error.code === "ETIMEDOUT" && error.operation === "recall";
}
