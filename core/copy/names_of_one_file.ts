import { type Difference, isLinked } from "./differences.ts";
import { bytesOf, readLines } from "./entry.ts";
import { contentBytes } from "./transfer.ts";
import type { Chunks, Trees } from "./trees.ts";

/** All hard links to one file. */
export interface LinkedFile {
  readonly names: readonly string[];
  readonly bytes: number;
  /** Whether all the links exist unchanged in the target and share one inode that has no other links. */
  readonly isSame: boolean;
}

/**
 * Groups hard links by inode. The links of a file are scattered over the listing and may not fit in memory, so they are
 * sorted on disk, in `file`.
 */
export async function* namesOfOneFile(
  trees: Trees,
  rows: AsyncIterable<readonly Difference[]>,
  file: string,
): AsyncGenerator<LinkedFile> {
  await trees.sort(linkedLines(rows), file);
  let inode: string | undefined;
  let names: Name[] = [];
  for await (const lines of readLines(trees.read(file))) {
    for (const line of lines) {
      const [of, facts, name] = splitTwice(line);
      if (of !== inode && inode !== undefined) {
        yield fileOf(names);
        names = [];
      }
      inode = of;
      const [fate, bytes, inodeHere, linksHere] = facts.split(" ");
      names.push({ name, isSame: fate === "same", bytes: Number(bytes), inodeHere, linksHere });
    }
  }
  if (inode !== undefined) yield fileOf(names);
}

interface Name {
  readonly name: string;
  readonly isSame: boolean;
  readonly bytes: number;
  readonly inodeHere: string;
  readonly linksHere: string;
}

async function* linkedLines(rows: AsyncIterable<readonly Difference[]>): Chunks {
  for await (const some of rows) {
    const lines = some.flatMap(({ fate, now, here }) =>
      now !== undefined && fate !== "gone" && isLinked(now)
        ? [
          `${now.inode}//${fate} ${contentBytes(now)} ${here?.inode} ${here?.links}//${now.name}\0`,
        ]
        : []
    );
    if (lines.length > 0) yield bytesOf(lines.join(""));
  }
}

function splitTwice(line: string): [string, string, string] {
  const first = line.indexOf("//");
  const second = line.indexOf("//", first + 2);
  return [line.slice(0, first), line.slice(first + 2, second), line.slice(second + 2)];
}

function fileOf(names: readonly Name[]): LinkedFile {
  const [{ bytes, inodeHere }] = names;
  return {
    names: names.map(({ name }) => name),
    bytes,
    isSame: names.every((each) =>
      each.isSame && each.inodeHere === inodeHere && Number(each.linksHere) === names.length
    ),
  };
}
