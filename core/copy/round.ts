import { fail, formatBytes } from "../base/mod.ts";
import { type Difference, differences, type DiffRules, isHardLinked } from "./differences.ts";
import { type Entry, parseEntry, readableName, readLines } from "./entry.ts";
import { groupHardLinks } from "./hard_links.ts";
import type { BaselineListing } from "./copy_state.ts";
import type { ListEnd } from "./source.ts";
import { runTogether } from "./run_together.ts";
import { contentBytes, Transfer, type TransferParts } from "./transfer.ts";
import type { Complaints, OwnerIds, OwnerMap } from "./trees.ts";
import { StreamWithResult } from "./stream_with_result.ts";

/** Safety margin on the required disk space, so that a copy does not fill the disk completely. */
const spaceMargin = 1.1;
/**
 * If the offset between the source's wall clock and monotonic clock changes by more than this, the wall clock was set.
 */
const clockJumpMsMax = 500;
/** The maximum number of file names in a message. */
const namedMax = 5;

export interface RoundParts extends Omit<TransferParts, "owners"> {
  /** The directory for listing files. */
  readonly notes: string;
  /** The local ids of the users and groups that are mapped by name. */
  readonly numbers: OwnerIds;
}

/** Lists the source and the target. The listings are stored in files, because they can have millions of entries. */
export async function takeListings(parts: RoundParts, file: string): Promise<CurrentListings> {
  const { ask, notes, numbers, root, stop, trees } = parts;
  const users = Object.keys(numbers.users);
  const groups = Object.keys(numbers.groups);
  const answer = new StreamWithResult<ListEnd>(ask({ ask: "list", users, groups }));
  const dest = `${notes}/here`;
  await runTogether(stop, trees.sort(answer, file), trees.sort(trees.list(root), dest));
  return new CurrentListings(parts, { source: file, dest }, answer.end!);
}

/** The current listings of the source and the target. */
export class CurrentListings {
  readonly end: ListEnd;
  readonly owners: OwnerMap;
  readonly #parts: RoundParts;
  readonly #files: { readonly source: string; readonly dest: string };

  constructor(
    parts: RoundParts,
    files: { readonly source: string; readonly dest: string },
    end: ListEnd,
  ) {
    this.#parts = parts;
    this.#files = files;
    this.end = end;
    this.owners = {
      users: idPairs(end.numbers.users, parts.numbers.users),
      groups: idPairs(end.numbers.groups, parts.numbers.groups),
    };
  }

  /** Yields the differences. `known` is the source listing with which the target was last in sync. */
  differences(known?: BaselineListing): AsyncIterable<readonly Difference[]> {
    const { canChown } = this.#parts;
    const rules: DiffRules = { owners: this.owners, canChown, syncedMs: known?.syncedMs ?? 0 };
    const previous = known && this.#entries(known.file);
    const { source, dest } = this.#files;
    return differences(
      { previous, source: this.#entries(source), dest: this.#entries(dest) },
      rules,
    );
  }

  /** Yields the differences that show in the metadata alone. */
  metadataDifferences(): AsyncIterable<readonly Difference[]> {
    return this.differences({ file: this.#files.source, syncedMs: Infinity, clockMs: 0 });
  }

  /** Yields all entries of the source. */
  source(): AsyncIterable<readonly Entry[]> {
    return this.#entries(this.#files.source);
  }

  async *#entries(file: string): AsyncGenerator<readonly Entry[]> {
    for await (const lines of readLines(this.#parts.trees.read(file))) yield lines.map(parseEntry);
  }
}

export interface RoundResult {
  /**
   * Warnings about files that could not be read or written. These are expected while a program writes to the source.
   */
  readonly complaints: Complaints;
  /** The baseline listing for the next round. Absent if the source's timestamps do not reliably show changes. */
  readonly known?: BaselineListing;
}

/**
 * Runs one round: updates the target to match the source. Files that change during the round may remain out of date.
 */
export async function runRound(
  parts: RoundParts,
  file: string,
  known: BaselineListing | undefined,
): Promise<RoundResult> {
  const { flow, notes, root, trees } = parts;
  const lists = await takeListings(parts, file);
  const { clockMs, complaints, syncedMs, tellsChanges } = lists.end;
  const isClockSet = known !== undefined && Math.abs(known.clockMs - clockMs) > clockJumpMsMax;
  const previous = tellsChanges && !isClockSet ? known : undefined;
  const { diskBytes, entries, isAnyLinked } = await removeDeleted(parts, lists, previous);
  await checkFreeSpace(parts, diskBytes, entries);
  const transfer = new Transfer({ ...parts, owners: lists.owners });
  for await (const rows of lists.differences(previous)) {
    for (const row of rows) {
      if (row.source && row.action !== "gone" && !isHardLinked(row.source)) await transfer.add(row);
    }
  }
  if (isAnyLinked) {
    const files = groupHardLinks(trees, lists.differences(previous), `${notes}/linked`);
    for await (const { names, bytes, isSame } of files) {
      if (isSame) flow.finish(names.length, bytes);
      else await transfer.send(names, bytes);
    }
  }
  await transfer.end();
  await trees.flush(root);
  return {
    complaints: [...complaints, ...transfer.complaints],
    ...(tellsChanges && { known: { file, syncedMs, clockMs } }),
  };
}

/**
 * Removes target entries that the source does not have, and returns the size of the remaining work. This runs before
 * the transfer: a database would replay stale journals, and a symbolic link that became a directory would redirect
 * writes out of the copy.
 */
async function removeDeleted(
  parts: RoundParts,
  lists: CurrentListings,
  known: BaselineListing | undefined,
) {
  const { flow, root, trees } = parts;
  const left = { diskBytes: 0, entries: 0, isAnyLinked: false };
  const gone = async function* (): AsyncGenerator<readonly string[]> {
    for await (const rows of lists.differences(known)) {
      const names: string[] = [];
      for (const { action, source, dest } of rows) {
        if (dest && (action === "gone" || dest.kind !== source!.kind)) names.push(dest.name);
        if (action === "gone" || source === undefined) continue;
        flow.expect(1, contentBytes(source));
        left.entries += dest === undefined ? 1 : 0;
        left.diskBytes += Math.max(0, source.diskBytes - (dest?.diskBytes ?? 0));
        left.isAnyLinked ||= isHardLinked(source);
      }
      if (names.length > 0) yield names;
    }
  };
  const complaints = await trees.remove(root, gone());
  if (complaints.length === 0) return left;
  return fail("COPY_INCOMPLETE", {
    what: `Cannot remove files from "${root}" that were deleted at the source`,
    why: complaints.join("; "),
  });
}

/** Throws `COPY_NO_ROOM` if the target disk lacks the bytes or inodes. */
export async function checkFreeSpace(
  { root, trees }: Pick<RoundParts, "root" | "trees">,
  diskBytes: number,
  entries: number,
): Promise<void> {
  const room = await trees.freeSpace(root);
  if (diskBytes * spaceMargin <= room.bytes && entries <= room.files) return;
  const isNames = entries > room.files;
  fail("COPY_NO_ROOM", {
    what: `Cannot copy to "${root}": not enough free space`,
    why: isNames
      ? `The copy needs ${entries} inodes, and ${room.files} are free`
      : `The copy needs ${formatBytes(diskBytes * spaceMargin)}, and ${
        formatBytes(room.bytes)
      } are free`,
    fix: "Free space on this disk, or choose another host",
  });
}

/** Returns `[source id, local id]` pairs for the names whose ids differ between the hosts. */
function idPairs(
  there: Readonly<Record<string, number>>,
  dest: Readonly<Record<string, number>>,
): [number, number][] {
  return Object.entries(there)
    .map(([name, number]): [number, number] => [number, dest[name]])
    .filter(([from, to]) => to !== undefined && from !== to);
}

/** Formats the first few file names for a message. */
export function formatNames(names: readonly string[]): string {
  const shown = names.slice(0, namedMax).map((each) => `"${readableName(each) ?? each}"`);
  return names.length > namedMax ? `${shown.join(", ")}, …` : shown.join(", ");
}
