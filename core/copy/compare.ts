import { fail } from "../base/mod.ts";
import { isHardLinked } from "./differences.ts";
import { groupHardLinks } from "./hard_links.ts";
import { type CurrentListings, formatNames, type RoundParts, takeListings } from "./round.ts";
import { Transfer } from "./transfer.ts";

/** File contents are verified by default if the directory is no larger than this. */
const verifyBytesMax = 2_000_000_000;
const batchEntries = 8_192;
const batchBytes = 256 * 1024 * 1024;
const mismatchesMax = 100;

/**
 * Verifies a copy against its source. Neither directory may be written to meanwhile. Always compares the listings, and
 * also compares file contents if the directory is small or `isThorough` is set. On a mismatch, removes the differing
 * files so that the next round copies them again, and throws `COPY_DIFFERS`.
 */
export async function compareCopy(parts: RoundParts, isThorough: boolean): Promise<void> {
  const { notes, root, trees } = parts;
  const lists = await takeListings(parts, `${notes}/compared`);
  const found = await metadataMismatches(parts, lists);
  if (found.length === 0) found.push(...await contentMismatches(parts, lists, isThorough));
  if (found.length === 0) return;
  const removed = found.filter((each) => each !== ".");
  await trees.remove(
    root,
    (async function* () {
      yield removed;
    })(),
  );
  fail("COPY_DIFFERS", {
    what: `The copy in "${root}" differs from its source`,
    why: `Different files: ${formatNames(found)}`,
    fix: "Stop other programs that write to these files on either host, then copy again",
  });
}

/** Returns the paths whose metadata differs between the source listing and the target listing. */
async function metadataMismatches(parts: RoundParts, lists: CurrentListings): Promise<string[]> {
  const { notes, trees } = parts;
  const found: string[] = [];
  let isAnyLinked = false;
  for await (const rows of lists.metadataDifferences()) {
    for (const { action, source, dest } of rows) {
      if (action !== "same") found.push((source ?? dest)!.name);
      isAnyLinked ||= source !== undefined && isHardLinked(source);
    }
    if (found.length >= mismatchesMax) return found;
  }
  if (!isAnyLinked || found.length > 0) return found;
  for await (const file of groupHardLinks(trees, lists.metadataDifferences(), `${notes}/linked`)) {
    if (!file.isSame) found.push(...file.names);
    if (found.length >= mismatchesMax) break;
  }
  return found;
}

/** Returns the paths whose content or extended attributes differ between the source and the target. */
async function contentMismatches(
  parts: RoundParts,
  lists: CurrentListings,
  isThorough: boolean,
): Promise<string[]> {
  let totalBytes = 0;
  let count = 0;
  for await (const entries of lists.source()) {
    count += entries.length;
    for (const { kind, sizeBytes } of entries) totalBytes += kind === "f" ? sizeBytes : 0;
  }
  if (totalBytes > verifyBytesMax && !isThorough) return [];
  parts.flow.expect(count, totalBytes);
  const transfer = new Transfer({ ...parts, owners: lists.owners });
  const found: string[] = [];
  let names: string[] = [];
  let bytes = 0;
  const compare = async () => {
    found.push(...await transfer.differing(names));
    parts.flow.finish(names.length, bytes);
    names = [];
    bytes = 0;
  };
  for await (const entries of lists.source()) {
    for (const { kind, name, sizeBytes } of entries) {
      if (kind === "s") continue;
      names.push(name);
      bytes += kind === "f" ? sizeBytes : 0;
      if (names.length >= batchEntries || bytes >= batchBytes) await compare();
    }
    if (found.length >= mismatchesMax) return found;
  }
  await compare();
  return found;
}
