import { deepEqual, equal, ok } from "node:assert/strict";
import { graph, host, plan } from "../../../../plan/_shop.ts";
import { FakeMachine, MemoryFiles, VirtualClock } from "../../../../sim/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { DirectoryTracker } from "./directory_tracker.ts";

const clout = graph({
  db: { to: { directory: "data" } },
  data: { type: "Directory" },
  web: {},
});

Deno.test("isOutdated() is true on every call for instances with data, once the service has a newer graph", async () => {
  let generation = 1;
  const parts = {
    host: "a",
    keptStore: { reuse() {}, keep() {}, forget() {} },
    setAsideStore: { setAsidePending: () => Promise.resolve() },
    own: { marks: () => ({ read: () => Promise.resolve(undefined) }) },
    store: {
      graph: () => ({ newest: () => Promise.resolve({ generation }) }),
      relocation: () => ({ newest: () => Promise.resolve(undefined) }),
    },
  } as unknown as Parameters<typeof DirectoryTracker.of>[0];
  const state = {
    graph: { generation, spec: { clout } },
    instances: plan(clout, [host("a")]).instances,
    observed: new Map(),
  } as unknown as ServiceState;
  const marks = await DirectoryTracker.of(parts, state);
  const ask = async () => [
    await marks.isOutdated(new Set(["db-0"])),
    await marks.isOutdated(new Set(["web-0"])),
  ];
  deepEqual(await ask(), [false, false]);
  generation = 2;
  deepEqual([await ask(), await ask()], [[true, false], [true, false]]);
});

const disk = { path: "/srv/db", source: "/dev/sdb1", filesystem: "ext4" };

/** Creates a host with a database whose files are on a disk that the service mounts. */
function withDisk(systemd: "system" | "user") {
  const clock = new VirtualClock();
  const machine = new FakeMachine({ clock, systemd: "none" });
  const files = new MemoryFiles(machine.disk);
  const shop = graph({
    db: { to: { directory: "data" } },
    data: { type: "Directory", properties: disk },
  });
  let kept: unknown;
  const document = {
    read: () => Promise.resolve(kept),
    write: (spec: unknown) => Promise.resolve(kept = spec),
    remove: () => Promise.resolve(kept = undefined),
  };
  const parts = {
    host: "a",
    files,
    options: { own: "/own", hostName: "a", systemd },
    keptStore: { reuse() {}, keep() {}, forget() {} },
    setAsideStore: { setAsidePending: () => Promise.resolve(), list: () => Promise.resolve([]) },
    own: {
      marks: () => document,
      ledger: { of: () => Promise.resolve(new Map()), services: () => Promise.resolve([]) },
    },
    store: { observed: () => ({ read: () => Promise.resolve(), write: () => Promise.resolve() }) },
    recorder: { record: () => Promise.resolve() },
  } as unknown as Parameters<typeof DirectoryTracker.of>[0];
  const state = {
    ref: { namespace: "default", service: "shop" },
    graph: { generation: 1, spec: { clout: shop } },
    instances: plan(shop, [host("a")]).instances,
    observed: new Map(),
  } as unknown as ServiceState;
  machine.disk.makeDirectory("/proc/self", 0o555, true);
  /** Mounting makes a different directory visible at the path. */
  const mount = (isMounted: boolean) => {
    machine.disk.removeAll("/srv/db");
    machine.disk.makeDirectory("/srv/db", 0o755, true);
    machine.disk.removeAll("/proc/self/mountinfo");
    const lines = ["20 1 8:1 / / rw - ext4 /dev/sda1 rw\n"];
    if (isMounted) lines.push("21 20 8:17 / /srv/db rw - ext4 /dev/sdb1 rw\n");
    const text = new TextEncoder().encode(lines.join(""));
    machine.disk.writeNew("/proc/self/mountinfo", text, 0o444);
  };
  const users = new Set(["db-0"]);
  let owned = ["other:mount-point:/srv/db"];
  /** Deletes the service, or removes the database and its disk from the template. */
  const remove = (isWhole = true) => {
    const instances = state.instances.map((each) => ({ ...each, want: "absent" as const }));
    const rest = { generation: 2, spec: { clout: graph({ web: {} }) } };
    Object.assign(state, { instances, ...(!isWhole && { graph: rest }) });
    owned = [];
  };
  const pass = () =>
    clock.run((async () => {
      const marks = await DirectoryTracker.of(parts, state);
      const missing = await marks.missing(users);
      await marks.bind(users, () => "/srv/db");
      await marks.records.settle(new Map([["data-0", owned]]));
      return [...missing.keys()];
    })());
  /** Starts a pass of a host that has reported the directory and has no record of it. Returns the check before the database's start. */
  const afterReinstall = async () => {
    const directory = state.instances.find(({ id }) => id === "data-0");
    const holds = [{ directory, users: [...users], path: "/srv/db" }];
    Object.assign(state, { away: new Set(), observed: new Map([["a", { items: [], holds }]]) });
    const tracker = await clock.run(DirectoryTracker.of(parts, state));
    return async () => (await clock.run(tracker.checkStart("db-0", () => "/srv/db")))?.code;
  };
  return { afterReinstall, disk: machine.disk, mount, pass, remove, noted: () => kept };
}

Deno.test("the directory below a mount point is not reported as missing data after the disk is mounted", async () => {
  const { mount, pass } = withDisk("system");
  mount(false);
  deepEqual([await pass(), await pass()], [[], []]);
  mount(true);
  deepEqual(await pass(), []);
});

Deno.test("missing() reports a disk that the agent cannot mount itself", async () => {
  for (const systemd of ["system", "user"] as const) {
    const { disk, mount, pass } = withDisk(systemd);
    mount(true);
    disk.append("/srv/db/rows", new TextEncoder().encode("1"), 0o644, true);
    deepEqual([await pass(), await pass()], [[], []]);
    mount(false);
    deepEqual(await pass(), systemd === "user" ? ["data-0", "db-0"] : []);
  }
});

Deno.test("a disk that was unmounted with a deleted service does not block a new service with the same name", async () => {
  for (const isWhole of [true, false]) {
    const { mount, noted, pass, remove } = withDisk("system");
    mount(true);
    await pass();
    await pass();
    ok(noted());
    remove(isWhole);
    mount(false);
    await pass();
    equal(noted(), undefined);
  }
});

Deno.test("a reinstalled host checks a disk that the service mounts between the mount and the start", async () => {
  const { afterReinstall, disk, mount } = withDisk("system");
  mount(false);
  const checkStart = await afterReinstall();
  mount(true);
  equal(await checkStart(), "AGENT_DATA_MISSING");
  disk.append("/srv/db/rows", new TextEncoder().encode("1"), 0o644, true);
  equal(await checkStart(), undefined);
});
