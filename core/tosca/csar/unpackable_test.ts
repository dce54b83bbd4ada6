import { equal, match } from "node:assert/strict";
import { gzipSync, zipSync } from "fflate";
import { packTar } from "modern-tar";
import { whyNotUnpackable } from "./unpackable.ts";

const file = (name: string, size = 3) => ({
  header: { name, size, type: "file" as const },
  body: "x".repeat(size),
});

/** Splits bytes into chunks, like a file that is streamed from disk. */
function piecesOf(bytes: Uint8Array, length = 700): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += length) pieces.push(bytes.slice(at, at + length));
  return pieces;
}

const tarOf = async (...names: string[]) => await packTar(names.map((name) => file(name, 2_000)));
const why = (bytes: Uint8Array) => whyNotUnpackable(piecesOf(bytes));

Deno.test("whyNotUnpackable() accepts plain tar, compressed tar and zip archives", async () => {
  const tar = await tarOf("app/run", `app/${"long/".repeat(40)}name`);
  equal(await why(tar), undefined);
  equal(await why(gzipSync(tar)), undefined);
  equal(await why(zipSync({ "app/run": new Uint8Array(9) })), undefined);
  equal(await why(Uint8Array.fromHex("fd377a585a000004")), undefined);
});

Deno.test("whyNotUnpackable() rejects non-archives, truncated archives and entries that escape the folder", async () => {
  const tar = await tarOf("app/run", "app/more");
  const neither = "It is neither a tar nor a zip archive";
  const page = new TextEncoder().encode("<html>".repeat(300));
  for (const bytes of [page, gzipSync(page)]) equal(await why(bytes), neither);
  equal(await why(new Uint8Array()), "It has no files");
  for (const end of [1_500, 3_000, 4_000]) {
    match(await why(tar.slice(0, end)) ?? "", /^It is cut off/);
  }
  const zip = zipSync({ a: new Uint8Array(9) });
  match(await why(zip.slice(0, -30)) ?? "", /^It has no end of a central directory: it is cut off/);
  for (const pack of [tarOf, (name: string) => zipSync({ [name]: new Uint8Array(9) })]) {
    equal(await why(await pack("../run")), 'An entry leaves the folder ("../run")');
    equal(await why(await pack("/etc/run")), 'An entry has an absolute path ("/etc/run")');
  }
});

Deno.test("whyNotUnpackable() finds an unsafe entry that follows a large file", async () => {
  const large = new Uint8Array(18 * 1024 * 1024);
  const zip = zipSync({ large, "../run": new Uint8Array(9) }, { level: 0 });
  const tar = await packTar([
    { header: { name: "large", size: large.length, type: "file" }, body: large },
    file("../run"),
  ]);
  for (const bytes of [zip, tar]) {
    const why = await whyNotUnpackable(piecesOf(bytes, 10_000));
    equal(why, 'An entry leaves the folder ("../run")');
  }
});

/** Returns a tar archive with a modified first header, followed by extra blocks. */
async function changedTar(change: (header: Uint8Array) => void, blocks = new Uint8Array()) {
  const tar = await tarOf("app/disk", "app/run");
  const [header, rest] = [tar.slice(0, 512), tar.slice(512)];
  change(header);
  const sum = header.reduce((all, each, at) => all + (at < 148 || at >= 156 ? each : 0x20), 0);
  header.set(new TextEncoder().encode(`${sum.toString(8).padStart(6, "0")}\0 `), 148);
  return new Uint8Array(await new Blob([header, blocks, rest]).arrayBuffer());
}

Deno.test("whyNotUnpackable() accepts sparse files with many holes, as created by tar --sparse", async () => {
  // Two extension blocks continue the sparse map.
  const sparse = await changedTar((header) => {
    header[156] = "S".charCodeAt(0);
    header[482] = 1;
  }, new Uint8Array(1024).fill(1, 504, 505));
  equal(await why(sparse), undefined);
});

Deno.test("whyNotUnpackable() accepts tar archives without a magic field, as created by Automake", async () => {
  equal(await why(await changedTar((header) => header.fill(0, 257))), undefined);
});
