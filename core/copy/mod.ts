/**
 * Copies a directory from one host to another, whole or not at all: while a program goes on writing to it, and then once more
 * while nobody does.
 *
 * `CopySource` answers on the host that has it, `IncomingCopy` asks on the one that gets it. Neither knows what is in the
 * directory, or why it is copied. Lists are compared in streams (`differences.ts`), so that ten million files need no more memory
 * than ten; what differs comes as archives of GNU tar, or piece by piece where a file is large.
 *
 *     const copy = new IncomingCopy(parts, { id: "7f3c", path: "/srv/db", notes: "/var/lib/khutulun/copies/7f3c" });
 *     await copy.check(signal);
 *     while ((await copy.round(signal)).durationMs > 5_000);
 *     // The program stops here.
 *     await copy.round(signal, { isLast: true });
 *     await copy.compare(signal);
 *     await copy.place();
 */
export { receiveAnswer } from "./answer.ts";
export {
  type CompareOptions,
  IncomingCopy,
  type IncomingParts,
  type RoundOptions,
  type RoundReport,
} from "./incoming.ts";
export type { CopyTarget } from "./places.ts";
export type { CopyProgress } from "./progress.ts";
export {
  type CopiedDirectory,
  type CopyParts,
  type CopyRequest,
  CopySource,
  type MountsAt,
} from "./source.ts";
export { GnuTrees, type GnuTreesParts, keepAll as tarKeepsAll } from "./gnu_trees.ts";
export { diskFull } from "./run_command.ts";
export { WithEnd } from "./with_end.ts";
export { formatEntry } from "./entry.ts";
export {
  type Chunks,
  type Complaints,
  type Digest,
  type Facts,
  type Numbers,
  type OpenTrees,
  type Output,
  type OwnerMap,
  pieceBytes,
  type Run,
  type Trees,
} from "./trees.ts";
