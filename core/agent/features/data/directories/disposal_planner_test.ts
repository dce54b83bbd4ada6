import { deepEqual, match } from "node:assert/strict";
import { stepWithEffect } from "../../../../../tests/support/fixtures/plain_step.ts";
import type { DirectoryDisposal, Effect } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import {
  MemoryDisk,
  MemoryFiles,
  MemoryLocks,
  SeededRandom,
  VirtualClock,
} from "../../../../sim/mod.ts";
import { openLocalStore } from "../../../../store/mod.ts";
import { DisposalPlanner, removalsOfKept } from "./disposal_planner.ts";

const ref = { namespace: "default", service: "shop" };
const own = "/var/lib/khutulun/data/khutulun.shop.data-0";

function item(parts: Partial<Item> = {}): Item {
  return {
    id: "data-0",
    name: "khutulun.shop.data-0",
    want: "absent",
    properties: { mode: "0755" },
    attributes: {},
    owned: [`directory:${own}`],
    ...parts,
  } as Item;
}

async function host(mounts: readonly string[] = []) {
  const clock = new VirtualClock();
  const files = new MemoryFiles(new MemoryDisk(() => clock.nowMs()));
  const store = openLocalStore({
    clock,
    random: new SeededRandom("ends"),
    files,
    locks: new MemoryLocks(files),
    configDirectory: "/etc/khutulun",
    directory: "/var/lib/khutulun",
    writer: { host: "alpha", boot: "b1" },
  });
  for (const each of [own, "/srv/db", "/proc/self"]) {
    await files.makeDirectory(each, { parents: true });
  }
  const lines = ["ext4 /", ...mounts].map((each, at) => {
    const [type, path] = each.split(" ");
    return `${at + 20} 1 8:1 / ${path} rw,relatime - ${type} source rw`;
  });
  await files.writeNew("/proc/self/mountinfo", `${lines.join("\n")}\n`);
  const ends = new DisposalPlanner({
    keptStore: { otherOwner: () => Promise.resolve(undefined) },
    host: "alpha",
    files,
    own: store,
    dataDirectory: "/var/lib/khutulun/data",
  });
  const of = async (
    items: readonly Item[],
    path = own,
    purged: readonly string[] = [],
  ): Promise<DirectoryDisposal | undefined> => {
    const remove: Effect = { remove: { path, recursive: true } };
    const steps = [{ ...stepWithEffect(remove), item: "data-0" }];
    const planned = { ref, steps, items, moved: new Set<string>(), purged: new Set(purged) };
    return (await ends.of(planned)).get(path);
  };
  return { files, store, of };
}

const at = (path: string, parts: Partial<Item> = {}) =>
  item({ properties: { path }, owned: [`directory:${path}`], ...parts });

Deno.test("a directory in the ledger is set aside next to its path", async () => {
  const { of, files } = await host();
  const end = await of([item()]) as { aside: string; brought: readonly string[] };
  match(end.aside, /^\/var\/lib\/khutulun\/data\/khutulun\.shop\.data-0\.aside-[0-9a-f]{10}$/);
  deepEqual(end.brought, []);
  deepEqual(await of([item({ properties: { content: ["scratch"] } })]), end);
  deepEqual(await of([item()]), end, "the same directory has the same name each time");
  await files.removeDirectory(own);
  await files.makeDirectory("/other"); // Occupies the inode that became free.
  await files.makeDirectory(own);
  const next = await of([item()]) as { aside: string };
  deepEqual(next.aside === end.aside, false, "another directory has another name");
});

Deno.test("a directory that the ledger does not list gets no disposal", async () => {
  const { of } = await host();
  deepEqual(await of([item({ owned: [] })]), undefined);
  deepEqual(await of([item({ owned: ["file:/srv/db"] })], "/srv/db"), undefined);
});

Deno.test("scratch directories, purged data and directories in memory are removed", async () => {
  const { of } = await host(["tmpfs /run"]);
  deepEqual(await of([item({ properties: { content: "scratch" } })]), "removed");
  deepEqual(await of([item()], own, ["data-0"]), "removed");
  deepEqual(await of([at("/run/x")], "/run/x"), "removed");
});

Deno.test("data in memory is kept if the host's data directory is in memory too", async () => {
  const { of } = await host(["tmpfs /"]);
  match((await of([item()]) as { aside: string }).aside, /aside/);
});

Deno.test("the last applied content property is used for a node that has left the template", async () => {
  const { of, store } = await host();
  const made = { item: item({ properties: { content: "scratch" } }) };
  await store.placements(ref).write({
    generation: 1,
    pins: {},
    items: [made as unknown as { [key: string]: string }],
  });
  deepEqual(await of([item({ properties: {} })]), "removed");
});

Deno.test("network shares, mount points and shared content stay in place", async () => {
  const { of } = await host(["nfs4 /srv", "ext4 /mnt/disk", "ext4 /data/a/b"]);
  deepEqual(await of([at("/srv/db")], "/srv/db"), { stays: "it is on a share (nfs4)" });
  deepEqual(await of([at("/mnt/disk")], "/mnt/disk"), {
    stays: 'a file system is mounted on "/mnt/disk"',
  });
  deepEqual(await of([at("/data/a")], "/data/a"), {
    stays: 'a file system is mounted on "/data/a/b"',
  });
  deepEqual(await of([item({ properties: { content: "shared" } })]), {
    stays: "it has the same content on all hosts",
  });
});

Deno.test("a directory that another item uses stays in place, even if it is purged", async () => {
  const { of, store } = await host();
  const other = at("/srv/db/sub", { id: "data-1", want: "running", owned: [] });
  deepEqual(await of([at("/srv/db"), other], "/srv/db", ["data-0"]), { stays: "data-1 uses it" });
  const wiki = { namespace: "default", service: "wiki" };
  await store.ledger.add(wiki, [{ item: "web-0", resources: ["unit:x"] }]);
  const made = { item: at("/srv/db", { id: "files-0", want: "running" }) };
  await store.placements(wiki).write({
    generation: 1,
    pins: {},
    items: [made as unknown as { [key: string]: string }],
  });
  deepEqual(await of([at("/srv/db")], "/srv/db"), { stays: 'files-0 of service "wiki" uses it' });
});

Deno.test("a directory stays in place if another service's records are unreadable", async () => {
  const { of, files, store } = await host();
  const wiki = { namespace: "default", service: "wiki" };
  await store.ledger.add(wiki, [{ item: "web-0", resources: ["unit:x"] }]);
  await store.placements(wiki).write({ generation: 1, pins: {}, items: [] });
  const folder = "/var/lib/khutulun/placements/default";
  const [name] = await files.list(folder);
  await files.remove(`${folder}/${name}`);
  await files.writeNew(`${folder}/${name}`, "spec: [");
  deepEqual(await of([at("/srv/db")], "/srv/db"), {
    stays: 'service "wiki" may use it: its records on this host cannot be read',
  });
});

Deno.test("files that the agent wrote into a directory are listed as not being data", async () => {
  const { of } = await host();
  const end = await of([item({ owned: [`directory:${own}`, `file:${own}/a.py`, "file:/x/b"] })]);
  deepEqual((end as { brought: readonly string[] }).brought, [`${own}/a.py`]);
});

Deno.test("removalsOfKept() removes a kept directory only if its instance has moved", () => {
  const kept = item({ owned: ["other:kept-directory:/srv/db"] });
  const planned = { ref, steps: [], items: [kept], purged: new Set<string>() };
  deepEqual(removalsOfKept({ ...planned, moved: new Set() }), []);
  const [step] = removalsOfKept({ ...planned, moved: new Set(["data-0"]) });
  deepEqual([step.gate, step.do], ["stop", { remove: { path: "/srv/db", recursive: true } }]);
});
