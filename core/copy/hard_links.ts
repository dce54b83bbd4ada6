import { type Difference, isHardLinked } from "./differences.ts";
import { encodeLatin1, readLines } from "./entry.ts";
import { contentBytes } from "./transfer.ts";
import type { Chunks, Trees } from "./trees.ts";

/** All hard links to one file. */
export interface HardLinkGroup {
  readonly names: readonly string[];
  readonly bytes: number;
  /** Whether all the links exist unchanged in the target and share one inode that has no other links. */
  readonly isSame: boolean;
}

/**
 * Groups hard links by inode. The links of a file are scattered over the listing and may not fit in memory, so they are
 * sorted on disk, in `file`.
 */
export async function* groupHardLinks(
  trees: Trees,
  rows: AsyncIterable<readonly Difference[]>,
  file: string,
): AsyncGenerator<HardLinkGroup> {
  await trees.sort(linkedLines(rows), file);
  let inode: string | undefined;
  let names: HardLink[] = [];
  for await (const lines of readLines(trees.read(file))) {
    for (const line of lines) {
      const [of, facts, name] = splitTwice(line);
      if (of !== inode && inode !== undefined) {
        yield toGroup(names);
        names = [];
      }
      inode = of;
      const [action, bytes, destInode, destLinks] = facts.split(" ");
      names.push({ name, isSame: action === "same", bytes: Number(bytes), destInode, destLinks });
    }
  }
  if (inode !== undefined) yield toGroup(names);
}

interface HardLink {
  readonly name: string;
  readonly isSame: boolean;
  readonly bytes: number;
  readonly destInode: string;
  readonly destLinks: string;
}

async function* linkedLines(rows: AsyncIterable<readonly Difference[]>): Chunks {
  for await (const some of rows) {
    const lines = some.flatMap(({ action, source, dest }) =>
      source !== undefined && action !== "gone" && isHardLinked(source)
        ? [
          `${source.inode}//${action} ${
            contentBytes(source)
          } ${dest?.inode} ${dest?.links}//${source.name}\0`,
        ]
        : []
    );
    if (lines.length > 0) yield encodeLatin1(lines.join(""));
  }
}

function splitTwice(line: string): [string, string, string] {
  const first = line.indexOf("//");
  const second = line.indexOf("//", first + 2);
  return [line.slice(0, first), line.slice(first + 2, second), line.slice(second + 2)];
}

function toGroup(names: readonly HardLink[]): HardLinkGroup {
  const [{ bytes, destInode }] = names;
  return {
    names: names.map(({ name }) => name),
    bytes,
    isSame: names.every((each) =>
      each.isSame && each.destInode === destInode && Number(each.destLinks) === names.length
    ),
  };
}
