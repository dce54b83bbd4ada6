/**
 * Copies a directory from one host to another, atomically. Rounds of incremental copying run while a program still
 * writes to the directory, and a final round runs after the program has stopped.
 *
 * `CopySource` serves requests on the source host, and `IncomingCopy` sends them from the target host. Neither depends
 * on the directory's content or purpose. Listings are compared as streams (`differences.ts`), so memory use does not
 * grow with the number of files. Changed files are sent as GNU tar archives, and large files piece by piece.
 *
 *     const copy = new IncomingCopy(parts, { id: "7f3c", path: "/srv/db", notes: "/var/lib/khutulun/copies/7f3c" });
 *     await copy.check(signal);
 *     while ((await copy.round(signal)).durationMs > 5_000);
 *     // The program stops here.
 *     await copy.round(signal, { isLast: true });
 *     await copy.compare(signal);
 *     await copy.place();
 */
export { receiveResponse } from "./framing.ts";
export {
  type CompareOptions,
  IncomingCopy,
  type IncomingParts,
  type RoundOptions,
  type RoundReport,
} from "./incoming.ts";
export type { CopyTarget } from "./staging.ts";
export type { CopyProgress } from "./progress.ts";
export {
  type CopiedDirectory,
  type CopyParts,
  type CopyRequest,
  CopySource,
  type MountsAt,
} from "./source.ts";
export { GnuTrees, type GnuTreesParts, preserveOptions as tarKeepsAll } from "./gnu_trees.ts";
export { diskFull } from "./run_command.ts";
export { StreamWithResult } from "./stream_with_result.ts";
export { formatEntry } from "./entry.ts";
export {
  type Chunks,
  type Complaints,
  type Digest,
  type FileMetadata,
  type OpenTrees,
  type Output,
  type OwnerIds,
  type OwnerMap,
  pieceBytes,
  type PieceRange,
  type Trees,
} from "./trees.ts";
