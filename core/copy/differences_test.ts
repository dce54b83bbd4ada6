import assert from "node:assert/strict";
import { differences, type EntryList, type Rules } from "./differences.ts";
import { bytesOf, type Entry, formatEntry, parseEntry, readLines } from "./entry.ts";

const rules: Rules = {
  syncedMs: 100_000,
  owners: { users: [[105, 110]], groups: [] },
  canGive: true,
};

/** Returns a listing entry for a file that was last changed long before the last flush. */
function entry(name: string, facts: Partial<Entry> = {}): Entry {
  return parseEntry(formatEntry({
    name,
    kind: "f",
    inode: "7",
    links: 1,
    sizeBytes: 5,
    modified: "50.1234567890",
    changed: "50.1234567890",
    mode: "644",
    uid: 0,
    gid: 0,
    diskBytes: 4096,
    target: "",
    ...facts,
  }));
}

/** Sorts entries in listing order, and yields them in batches. */
async function* listOf(entries: readonly Entry[], atOnce = 2): EntryList {
  const lines = entries.map(formatEntry).sort((a, b) => a < b ? -1 : 1);
  for (let at = 0; at < lines.length; at += atOnce) {
    yield await Promise.resolve(lines.slice(at, at + atOnce).map(parseEntry));
  }
}

async function fatesOf(
  lists: { before?: readonly Entry[]; now: readonly Entry[]; here: readonly Entry[] },
  changed: Partial<Rules> = {},
): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  const { before, now, here } = lists;
  const rows = differences(
    { before: before && listOf(before, 3), now: listOf(now), here: listOf(here, 1) },
    { ...rules, ...changed },
  );
  for await (const some of rows) {
    for (const { fate, now, here } of some) found[(now ?? here)!.name] = fate;
  }
  return found;
}

Deno.test("differences() finds new, changed and deleted entries, even with unusual file names", async () => {
  const names = [
    ".",
    "./a",
    "./a/-x",
    "./a/b",
    "./a-b",
    "./a.b",
    "./a b",
    "./a0",
    "./\xff",
    "./\n",
  ];
  const all = names.map((name) => entry(name));
  assert.deepEqual(await fatesOf({ before: all, now: all, here: all }), {});
  for (const [at, each] of all.entries()) {
    const others = all.toSpliced(at, 1);
    const { name } = each;
    assert.deepEqual(await fatesOf({ before: all, now: others, here: all }), { [name]: "gone" });
    assert.deepEqual(await fatesOf({ before: others, now: all, here: others }), { [name]: "sent" });
    const changed = others.concat(entry(name, { sizeBytes: 6 }));
    assert.deepEqual(await fatesOf({ before: all, now: changed, here: all }), { [name]: "sent" });
  }
});

/** The expected action for a file, given its previous source, current source and target entries. */
const cases: readonly (readonly [
  why: string,
  facts: { before?: Partial<Entry>; now?: Partial<Entry>; here?: Partial<Entry> },
  fate: string | undefined,
])[] = [
  ["its inode differs from host to host", { here: { inode: "8", changed: "99" } }, undefined],
  ["it changed right before the sync: a map of it may be written to", {
    before: { changed: "99.5" },
    now: { changed: "99.5" },
  }, "sent"],
  ["it changed long before the sync", {
    before: { changed: "98.5" },
    now: { changed: "98.5" },
  }, undefined],
  ["it changed, and says that it did not", { now: { changed: "200.5" } }, "compared"],
  ["another file took its name", { now: { inode: "9" } }, "compared"],
  ["the copy was cut short", { here: { sizeBytes: 3 } }, "sent"],
  ["its owner has another number here", {
    before: { uid: 105 },
    now: { uid: 105 },
    here: { uid: 110 },
  }, undefined],
  ["its owner is not who it should be", { here: { uid: 110 } }, "sent"],
  ["the disk here keeps whole seconds", { here: { modified: "50.0000000000" } }, undefined],
  ["it has only one name any more", { here: { links: 2 } }, "sent"],
  [
    "what listens makes it",
    { before: { kind: "s" }, now: { kind: "s" }, here: { kind: "s" } },
    "gone",
  ],
  ["a directory has other attributes", {
    before: { kind: "d" },
    now: { kind: "d", changed: "200" },
    here: { kind: "d" },
  }, "sent"],
  ["a link leads elsewhere", {
    before: { kind: "l", target: "a" },
    now: { kind: "l", target: "a" },
    here: { kind: "l", target: "b" },
  }, "sent"],
];

for (const [why, { before, now, here }, fate] of cases) {
  Deno.test(`differences() chooses the action for a file: ${why}`, async () => {
    const lists = {
      before: [entry("./f", before)],
      now: [entry("./f", now)],
      here: [entry("./f", here)],
    };
    assert.equal((await fatesOf(lists))["./f"], fate);
  });
}

Deno.test("differences() compares the digests of files with equal metadata if there is no previous listing", async () => {
  const both = [entry("./d", { kind: "d" }), entry("./f")];
  const fates = await fatesOf({ now: both, here: both });
  assert.deepEqual(fates, { "./d": "sent", "./f": "compared" });
});

Deno.test("readLines() reassembles lines that are split across chunks", async () => {
  const line = formatEntry(entry("./\xc3\xa9\n", { kind: "l", target: "a//b c" }));
  const bytes = bytesOf(`${line}\0${line}\0`);
  for (let size = 1; size < 40; size += 7) {
    const found: string[] = [];
    const chunks = (async function* () {
      for (let at = 0; at < bytes.length; at += size) {
        yield await Promise.resolve(bytes.subarray(at, at + size));
      }
    })();
    for await (const lines of readLines(chunks)) found.push(...lines);
    assert.deepEqual(found, [line, line]);
    assert.equal(parseEntry(found[0]).target, "a//b c");
  }
});
