import assert from "node:assert/strict";
import { shareTypeIn } from "./_share_types.ts";
import { statOpened } from "./_sync_files.ts";

Deno.test("statOpened() opens the directory, so that an NFS client revalidates its attributes", async () => {
  const directory = await Deno.makeTempDir();
  try {
    await Deno.mkdir(`${directory}/a`);
    await Deno.symlink("a", `${directory}/link`);
    const { ino, mtime } = await Deno.lstat(`${directory}/a`);
    for (const name of ["a", "link"]) {
      const found = statOpened(`${directory}/${name}`);
      assert.deepEqual([found.ino, found.mtime], [ino, mtime], name);
    }
    assert.throws(() => statOpened(`${directory}/none`), { code: "ENOENT" });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("shareTypeIn() recognizes NFS and GlusterFS devices, including those with a large minor number", () => {
  const mounts = `22 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw
36 22 0:45 / /mnt/a\\040b rw shared:2 master:3 - nfs4 nas:/a rw,vers=4.2
37 22 0:300 / /mnt/old rw - nfs nas:/old rw
38 22 0:44 / /tmp rw - tmpfs nfs4 rw
39 22 0:46 / /mnt/state rw - fuse.glusterfs h1:/state rw
`;
  const found = [0xfe00, 45, 0x10002c, 44, 30, 46].map((device) => shareTypeIn(mounts, device));
  assert.deepEqual(found, [undefined, "nfs", "nfs", undefined, undefined, "gluster"]);
});

Deno.test("the file worker imports no Node modules, which would add 5 MB", async () => {
  const worker = new URL("./files_worker.ts", import.meta.url).pathname;
  const args = ["info", "--json", worker];
  const { stdout } = await new Deno.Command(Deno.execPath(), { args }).output();
  const { modules } = JSON.parse(new TextDecoder().decode(stdout)) as {
    readonly modules: readonly { readonly specifier: string }[];
  };
  const specifiers = modules.map(({ specifier }) => specifier);
  assert.ok(specifiers.some((each) => each.endsWith("/_sync_files.ts")));
  assert.deepEqual(specifiers.filter((each) => !each.startsWith("file:")), []);
});
