import assert from "node:assert/strict";
import { differences, type DiffRules, type EntryList } from "./differences.ts";
import { encodeLatin1, type Entry, formatEntry, parseEntry, readLines } from "./entry.ts";

const rules: DiffRules = {
  syncedMs: 100_000,
  owners: { users: [[105, 110]], groups: [] },
  canChown: true,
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
  lists: { previous?: readonly Entry[]; source: readonly Entry[]; dest: readonly Entry[] },
  changed: Partial<DiffRules> = {},
): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  const { previous, source, dest } = lists;
  const rows = differences(
    { previous: previous && listOf(previous, 3), source: listOf(source), dest: listOf(dest, 1) },
    { ...rules, ...changed },
  );
  for await (const some of rows) {
    for (const { action, source, dest } of some) found[(source ?? dest)!.name] = action;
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
  assert.deepEqual(await fatesOf({ previous: all, source: all, dest: all }), {});
  for (const [at, each] of all.entries()) {
    const others = all.toSpliced(at, 1);
    const { name } = each;
    assert.deepEqual(await fatesOf({ previous: all, source: others, dest: all }), {
      [name]: "gone",
    });
    assert.deepEqual(await fatesOf({ previous: others, source: all, dest: others }), {
      [name]: "sent",
    });
    const changed = others.concat(entry(name, { sizeBytes: 6 }));
    assert.deepEqual(await fatesOf({ previous: all, source: changed, dest: all }), {
      [name]: "sent",
    });
  }
});

/** The expected action for a file, given its previous source, current source and target entries. */
const cases: readonly (readonly [
  why: string,
  facts: { previous?: Partial<Entry>; source?: Partial<Entry>; dest?: Partial<Entry> },
  action: string | undefined,
])[] = [
  ["inode numbers that differ between the hosts are ignored", {
    dest: { inode: "8", changed: "99" },
  }, undefined],
  ["a change just before the flush is sent, because mmap writes may follow", {
    previous: { changed: "99.5" },
    source: { changed: "99.5" },
  }, "sent"],
  ["a change long before the flush is not sent again", {
    previous: { changed: "98.5" },
    source: { changed: "98.5" },
  }, undefined],
  ["a new ctime with an unchanged mtime triggers a digest comparison", {
    source: { changed: "200.5" },
  }, "compared"],
  [
    "a new inode at the source triggers a digest comparison",
    { source: { inode: "9" } },
    "compared",
  ],
  ["a truncated copy is sent again", { dest: { sizeBytes: 3 } }, "sent"],
  ["the owner's uid is mapped to the target host's uid", {
    previous: { uid: 105 },
    source: { uid: 105 },
    dest: { uid: 110 },
  }, undefined],
  ["a copy with the wrong owner is sent again", { dest: { uid: 110 } }, "sent"],
  ["an mtime that the target rounds to whole seconds counts as equal", {
    dest: { modified: "50.0000000000" },
  }, undefined],
  [
    "a file that is no longer hard-linked at the source is sent again",
    { dest: { links: 2 } },
    "sent",
  ],
  [
    "a socket is removed instead of copied",
    { previous: { kind: "s" }, source: { kind: "s" }, dest: { kind: "s" } },
    "gone",
  ],
  ["a directory with a new ctime is sent again", {
    previous: { kind: "d" },
    source: { kind: "d", changed: "200" },
    dest: { kind: "d" },
  }, "sent"],
  ["a symbolic link with a different target is sent again", {
    previous: { kind: "l", target: "a" },
    source: { kind: "l", target: "a" },
    dest: { kind: "l", target: "b" },
  }, "sent"],
];

for (const [why, { previous, source, dest }, action] of cases) {
  Deno.test(`differences() chooses the action for a file: ${why}`, async () => {
    const lists = {
      previous: [entry("./f", previous)],
      source: [entry("./f", source)],
      dest: [entry("./f", dest)],
    };
    assert.equal((await fatesOf(lists))["./f"], action);
  });
}

Deno.test("differences() compares the digests of files with equal metadata if there is no previous listing", async () => {
  const both = [entry("./d", { kind: "d" }), entry("./f")];
  const fates = await fatesOf({ source: both, dest: both });
  assert.deepEqual(fates, { "./d": "sent", "./f": "compared" });
});

Deno.test("readLines() reassembles lines that are split across chunks", async () => {
  const line = formatEntry(entry("./\xc3\xa9\n", { kind: "l", target: "a//b c" }));
  const bytes = encodeLatin1(`${line}\0${line}\0`);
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
