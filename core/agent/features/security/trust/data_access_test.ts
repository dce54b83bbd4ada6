import { deepEqual, equal } from "node:assert/strict";
import { item } from "../../../../../tests/support/plugins/plugin_requests.ts";
import type { Item } from "../../../../plugin/mod.ts";
import type { Command, CommandResult } from "../../../../ports/mod.ts";
import { MemoryDisk, MemoryFiles, RecordingLogger } from "../../../../sim/mod.ts";
import { DataAccess, type DataAccessParts } from "./data_access.ts";

const data = "/own/data";
const accounts: Record<string, number> = { root: 0, www: 33, ann: 1000, app: 1001, nobody: 65534 };
const passwd = Object.entries(accounts).map(([name, id]) => `${name}:x:${id}:${id}::/:/bin/sh\n`);

function workload(type: string, id: string, parts: Partial<Item> = {}): Item {
  return item({ id, types: [type, "Workload"].map((it) => `org.khutulun:1.0::${it}`), ...parts });
}

/** A host with a data directory as an earlier version left it. */
function host({ tool = "setfacl", deployed = [] as Item[] } = {}) {
  const disk = new MemoryDisk(() => 0);
  const write = (path: string, text: string, mode = 0o644): void => {
    disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
    disk.writeNew(path, new TextEncoder().encode(text), mode);
  };
  write("/etc/passwd", passwd.join(""));
  write(`${data}/khutulun.shop.web-0/key`, "key", 0o755);
  const acl = new Set<number>();
  const run = ({ argv, stdin }: Command): Promise<CommandResult> => {
    const stdout = passwd.find((line) => line.startsWith(`${argv[2]}:`)) ?? "";
    if (argv[0] === tool) {
      for (const [, uid] of `${argv} ${stdin}`.matchAll(/u:(\d+):--x/g)) acl.add(Number(uid));
      disk.change(data, { mode: 0o710 });
    }
    const exit = argv[0] === tool || stdout !== "" ? 0 : 1;
    return Promise.resolve({ exit, stdout, stderr: "" } as CommandResult);
  };
  const own = {
    ledger: { services: () => Promise.resolve([{ namespace: "default", service: "shop" }]) },
    placements: () => ({
      read: () => Promise.resolve({ items: deployed.map((each) => ({ item: each })) }),
    }),
  } as unknown as DataAccessParts["own"];
  const access = new DataAccess({
    files: new MemoryFiles(disk),
    processes: { run },
    logger: new RecordingLogger(),
    own,
    mode: "system",
    path: data,
  });
  const modeOf = (path: string): string => {
    const { mode, uid, gid } = disk.stat(path)!;
    return `${mode.toString(8)} ${uid}:${gid}`;
  };
  return { access, write, modeOf, admitted: (): number[] => [...acl].sort((a, b) => a - b) };
}

Deno.test("open() closes the data directory to all but the users of deployed and running workloads", async () => {
  const containers = host({ deployed: [workload("Container", "db-0")] });
  await containers.access.open();
  deepEqual([containers.modeOf(data), containers.admitted()], ["700 0:0", []]);

  const web = workload("Process", "web-0", { properties: { user: "www" } });
  const { access, write, modeOf, admitted } = host({ tool: "systemd-tmpfiles", deployed: [web] });
  for (const [pid, unit, uid] of [[7, "khutulun.old.app-0.service", 1001], [8, "a.scope", 1000]]) {
    write(`/proc/${pid}/cgroup`, `0::/system.slice/${unit}\n`);
    write(`/proc/${pid}/status`, `Uid:\t${uid}\t${uid}\t${uid}\t${uid}\n`);
  }
  await access.open();
  deepEqual([modeOf(data), admitted()], ["710 0:0", [33, 1001]]);
});

Deno.test("grant() admits the users that a root process may switch to, and no other login user", async () => {
  const { access, admitted } = host();
  await access.open();
  const properties = { command: ["sh", "-c", "exec runuser -u app /home/ann/serve"] };
  await access.grant("web-0", [workload("Process", "web-0", { properties })]);
  deepEqual(admitted(), [33, 1001, 65534]);
});

Deno.test("grant() leaves the data directory traversable if an ACL cannot give a workload access", async () => {
  const cases: [string, Item["properties"]][] = [
    ["none", { user: "www" }],
    ["setfacl", { settings: { DynamicUser: "yes" } }],
  ];
  for (const [tool, properties] of cases) {
    const { access, modeOf } = host({ tool });
    await access.open();
    await access.grant("web-0", [workload("Process", "web-0", { properties })]);
    await access.grant("db-0", [workload("Container", "db-0")]);
    equal(modeOf(data), "711 0:0");
  }
});

Deno.test("grant() restricts an instance's files to its user or its container", async () => {
  const folder = `${data}/khutulun.shop.web-0`;
  const key = { path: "", digest: "", fileName: "key", hostPath: `${folder}/key` };
  const artifacts = {
    key: { ...key, types: ["org.khutulun:1.0::PrivateFile"], properties: { mode: "0600" } },
  };
  const cases: [string, Item["properties"], string, string][] = [
    ["Process", { user: "www" }, "750 0:33", "600 33:33"],
    ["Process", {}, "755 0:0", "600 0:0"],
    ["Container", { user: "www" }, "700 0:0", "600 0:0"],
  ];
  for (const [type, properties, ...expected] of cases) {
    const { access, modeOf } = host();
    await access.grant("web-0", [workload(type, "web-0", { properties, artifacts })]);
    deepEqual([modeOf(folder), modeOf(key.hostPath)], expected);
  }
});
