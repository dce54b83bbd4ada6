import { deepEqual, equal, rejects } from "node:assert/strict";
import { MemoryDisk, MemoryFiles } from "../../sim/mod.ts";
import { StateCopier } from "./state_copier.ts";

Deno.test("the second pass copies only changes, and keeps hard links, modes and large files", async () => {
  const [from, to] = [new MemoryDisk(), new MemoryDisk()];
  const files = new MemoryFiles(new MemoryDisk(), undefined, [{ at: "/a", disk: from }, {
    at: "/b",
    disk: to,
  }]);
  const copier = new StateCopier(
    { files, root: "/a" },
    { files, root: "/b" },
    new AbortController().signal,
  );
  for (const name of ["one", "two", "gone"]) await files.makeDirectory(`/a/${name}`);
  await files.writeNew("/a/one/layer", "0123456".repeat(700_000), { mode: 0o500 });
  for (const name of ["log", "status", "gone/file", "one/.env"]) {
    await files.writeNew(`/a/${name}`, "1");
  }
  await copier.pass();
  const { copiedBytes } = copier;

  await files.link("/a/one/layer", "/a/two/layer");
  await files.append("/a/log", "2");
  await files.overwrite("/a/status", "2");
  from.removeAll("/gone");
  await copier.pass();
  to.powerLoss();

  deepEqual(to.texts(), from.texts());
  equal(copier.copiedBytes - copiedBytes, 3);
  const { links, mode } = to.stat("/two/layer");
  deepEqual([links, mode], [2, 0o500]);

  to.removeAll("/two");
  await files.writeNew("/a/two/new", "1");
  await rejects(copier.pass(), /ENOENT/);
});
