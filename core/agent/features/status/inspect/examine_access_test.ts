import { deepEqual, match } from "node:assert/strict";
import { item } from "../../../../../tests/support/plugins/plugin_requests.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import { MemoryDisk, MemoryFiles } from "../../../../sim/mod.ts";
import { type AccessParts, examineAccess } from "./examine_access.ts";

/** The modes on a correct host. A path that ends in "/" is a directory. */
const modes: Readonly<Record<string, number>> = {
  "/own/trust/": 0o700,
  "/own/boot/": 0o700,
  "/own/data/": 0o710,
  "/own/data/shop.data-0/": 0o750,
  "/run/api/": 0o700,
  "/run/secrets/process/": 0o711,
  "/run/secrets/process/key": 0o400,
  "/run/secrets/container/": 0o700,
  "/run/secrets/container/key": 0o444,
  "/units/": 0o755,
  "/units/khutulun.shop.web-0.env": 0o600,
  "/units/khutulun.shop.web-0.service": 0o644,
  "/mnt/state/": 0o700,
};

/** Returns the findings that are not "ok", after `change` was applied to a correct host. */
async function problems(
  change: (disk: MemoryDisk) => void,
  services: Readonly<Record<string, Item[]>> = {},
): Promise<string[]> {
  const disk = new MemoryDisk(() => 0);
  for (const [path, mode] of Object.entries(modes)) {
    if (path.endsWith("/")) disk.makeDirectory(path.slice(0, -1), 0o755, true);
    else disk.writeNew(path, new Uint8Array(), mode);
    disk.change(path.replace(/\/$/, ""), { mode });
  }
  change(disk);
  const files = new MemoryFiles(disk);
  const refs = Object.keys(services).map((service) => ({ namespace: "default", service }));
  const findings = await examineAccess({
    files,
    stateFiles: files,
    options: {
      ...{ mode: "system", own: "/own", state: "/mnt/state", facts: { uid: 0 } },
      paths: { data: "/own/data", runtime: "/run", units: "/units" },
    },
    own: {
      ledger: { services: () => Promise.resolve(refs) },
      placements: ({ service }: { service: string }) => ({
        read: () => Promise.resolve({ items: services[service].map((each) => ({ item: each })) }),
      }),
    },
  } as unknown as AccessParts);
  return findings.filter(({ status }) => status !== "ok").map(({ check, fix, message, status }) => {
    match(fix ?? "", /\w/);
    return `${check} ${status}: ${message}`;
  });
}

Deno.test("doctor reports each path that other users can reach, and no other path", async () => {
  const types = ["org.khutulun:1.0::Directory"];
  const shop = [item({ id: "data-0", name: "shop.data-0", types })];
  const other = (version: string, run_as?: string) => [
    item({
      id: "app-0",
      types: ["1.0", version].map((each) => `org.khutulun:${each}::Process`),
      properties: { user: "www", ...run_as && { run_as } },
    }),
  ];
  const services = { shop, old: other("1.0") };
  deepEqual(await problems(() => {}, services), []);
  const widen = (disk: MemoryDisk): void => disk.change("/own/data/shop.data-0", { mode: 0o755 });
  deepEqual(await problems(widen, { shop, sandboxed: other("1.1", "named") }), []);
  const cases: [string, number, RegExp][] = [
    ["/own/trust", 0o750, /^access: keys failed/],
    ["/run/api", 0o711, /^access: socket failed/],
    ["/mnt/state", 0o755, /^access: state failed/],
    ["/own/data", 0o711, /^access: data warning: Every user/],
    ["/own/data/shop.data-0", 0o755, /^access: data warning: .*"shop\/data-0"$/],
    ["/own/boot", 0o755, /^access: secrets failed/],
    ["/run/secrets/process/key", 0o440, /^access: secrets failed: .*process\/key"$/],
    ["/run/secrets/container", 0o711, /^access: secrets failed: .*container\/key"$/],
    ["/units/khutulun.shop.web-0.env", 0o644, /^access: secrets failed: .*env"$/],
  ];
  for (const [path, mode, expected] of cases) {
    const [first, ...more] = await problems((disk) => disk.change(path, { mode }), services);
    match(first, expected);
    deepEqual(more, []);
  }
});

Deno.test("a directory that cannot be listed is reported, instead of passing the check", async () => {
  const found = await problems((disk) => {
    const list = disk.list.bind(disk);
    disk.list = (path) => {
      if (path === "/run/secrets") throw new FileError("EIO", "list", path);
      return list(path);
    };
  });
  match(found.join("\n"), /^access warning: .*EIO.*"\/run\/secrets"$/);
});

Deno.test("a state directory of a squashed user is protected only by a private parent", async () => {
  const squash = (mode: number) => (disk: MemoryDisk): void => {
    disk.change("/mnt/state", { uid: 65534 });
    disk.change("/mnt", { mode });
  };
  match((await problems(squash(0o755)))[0], /^access: state failed/);
  deepEqual(await problems(squash(0o700)), []);
});

Deno.test("doctor names the processes that run as root, and the services that share a user", async () => {
  const process = (id: string, versions: string[], user?: string): Item =>
    item({
      id,
      types: versions.map((version) => `org.khutulun:${version}::Process`),
      properties: user ? { user } : {},
    });
  const [root, shared, ...more] = await problems(() => {}, {
    old: [process("a-0", ["1.0"]), process("b-0", ["1.0"], "nobody")],
    safe: [process("a-0", ["1.1", "1.0"], "safe"), process("b-0", ["1.1", "1.0"], "www")],
    mixed: [process("a-0", ["1.1", "1.0"], "root"), process("b-0", ["1.1", "1.0"], "nobody")],
  });
  match(root, /run as root.*: "old\/a-0", "mixed\/a-0"$/);
  match(shared, /Services "old", "mixed" share user "nobody"/);
  deepEqual(more, []);
});
