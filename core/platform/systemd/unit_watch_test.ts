import assert from "node:assert/strict";
import type { Clock } from "../../ports/mod.ts";
import type { BusCall, BusConnection, BusSignal, ConnectBus } from "./bus.ts";
import { unescapeUnitPath } from "./unit_change_filter.ts";
import { SystemdUnitWatch } from "./unit_watch.ts";

/**
 * An in-memory bus. `connections` lists the connections, newest last. The first `refusals` connection attempts fail.
 */
class FakeBus {
  readonly connections: { signal: (signal: BusSignal) => void; drop: () => void }[] = [];
  readonly asked: string[] = [];
  refusals = 0;

  /** `directories` is the unit search path. */
  constructor(readonly directories: readonly string[]) {}

  readonly connect: ConnectBus = (_socket, onSignal) => {
    if (this.refusals-- > 0) return Promise.reject(new Error("refused"));
    const { promise: closed, resolve: drop } = Promise.withResolvers<void>();
    const connection: BusConnection = {
      closed,
      close: drop,
      addMatch: (rule) => Promise.resolve(void this.asked.push(rule)),
      call: ({ member }: BusCall) => {
        this.asked.push(member);
        if (member === "Get") return Promise.resolve([[[], [this.directories]]]);
        this.connections.push({ signal: onSignal, drop });
        return Promise.resolve([]);
      },
    };
    return Promise.resolve(connection);
  };
}

/** A clock whose sleeps return immediately. It records the requested durations. */
class HastyClock implements Clock {
  readonly slept: number[] = [];
  nowMs = () => 0;
  monotonicMs = () => 0;
  sleep = (durationMs: number, signal?: AbortSignal) => {
    if (signal?.aborted) return Promise.reject(signal.reason);
    this.slept.push(durationMs);
    return Promise.resolve();
  };
}

function changed(label: string, state: Record<string, unknown> = {}, kind = "Unit"): BusSignal {
  return {
    path: `/org/freedesktop/systemd1/unit/${label}`,
    interface: "org.freedesktop.DBus.Properties",
    member: "PropertiesChanged",
    body: [
      `org.freedesktop.systemd1.${kind}`,
      Object.entries(state).map(([name, value]) => [name, [[], [value]]]),
      [],
    ],
  };
}

function loaded(member: "UnitNew" | "UnitRemoved", unit: string): BusSignal {
  const path = "/org/freedesktop/systemd1";
  return { path, interface: "org.freedesktop.systemd1.Manager", member, body: [unit, "/org/…"] };
}

function reloading(isBeginning: boolean): BusSignal {
  const path = "/org/freedesktop/systemd1";
  return {
    path,
    interface: "org.freedesktop.systemd1.Manager",
    member: "Reloading",
    body: [isBeginning],
  };
}

async function watched(...directories: string[]) {
  const bus = new FakeBus(directories);
  const clock = new HastyClock();
  const told: (string | undefined)[] = [];
  const log: string[] = [];
  const logger = { log: (_: string, message: string) => void log.push(message) };
  const watch = new SystemdUnitWatch(clock, bus.connect, logger, { bus: "/bus" });
  const start = () => watch.watch((unit) => told.push(unit));
  return await Promise.resolve({ bus, clock, told, log, start, watch });
}

/** Flushes pending microtasks. */
async function settle() {
  for (let turn = 0; turn < 50; turn++) await Promise.resolve();
}

Deno.test("SystemdUnitWatch reports only Khutulun's units, without the .service suffix", async () => {
  const { bus, told, start } = await watched();
  const stop = await start();
  const { signal } = bus.connections[0];
  signal(changed("khutulun_2eshop_2eweb_2d0_2eservice"));
  signal(changed("ssh_2eservice"));
  signal(loaded("UnitNew", "ssh.service"));
  signal(loaded("UnitRemoved", "khutulun.shop.data-0.mount"));
  assert.deepEqual(told, ["khutulun.shop.web-0", "khutulun.shop.data-0.mount"]);
  await stop();
});

Deno.test("SystemdUnitWatch also reports other units that the caller selects", async () => {
  const { bus, told, watch } = await watched();
  const stop = await watch.watch((unit) => told.push(unit), (unit) => unit === "nginx");
  const { signal } = bus.connections[0];
  signal(changed("nginx_2eservice"));
  signal(changed("ssh_2eservice"));
  assert.deepEqual(told, ["nginx"]);
  await stop();
});

Deno.test("SystemdUnitWatch ignores a signal that repeats a unit's state, as each health check command causes", async () => {
  const { bus, told, start } = await watched();
  const stop = await start();
  const reportsOf = (StateChangeTimestampMonotonic: number, Job = [0, "/"]) => {
    const state = { ActiveState: "active", StateChangeTimestampMonotonic, Job };
    bus.connections[0].signal(changed("khutulun_2eshop_2eweb_2d0_2eservice", state));
    return told.splice(0).length;
  };
  assert.deepEqual([reportsOf(1), reportsOf(1), reportsOf(2), reportsOf(2, [7, "/job/7"])], [
    1,
    0,
    1,
    1,
  ]);
  await stop();
});

Deno.test("SystemdUnitWatch reports each new status text of a service once", async () => {
  const { bus, told, start } = await watched();
  const stop = await start();
  const reportsOf = (StatusText: string) => {
    bus.connections[0].signal(
      changed("khutulun_2eshop_2evm_2d0_2eservice", { StatusText }, "Service"),
    );
    return told.splice(0).length;
  };
  assert.deepEqual(["", "paused", "paused", "running"].map(reportsOf), [0, 1, 0, 1]);
  await stop();
});

Deno.test("SystemdUnitWatch ignores a unit that systemd loaded only to answer a query", async () => {
  const { bus, told, start } = await watched();
  const stop = await start();
  const { signal } = bus.connections[0];
  for (let times = 0; times < 2; times++) {
    signal(loaded("UnitNew", "khutulun.shop.web-0.service"));
    signal(loaded("UnitRemoved", "khutulun.shop.web-0.service"));
  }
  assert.deepEqual(told, []);
  signal(loaded("UnitNew", "khutulun.shop.web-0.service"));
  signal(changed("khutulun_2eshop_2eweb_2d0_2eservice"));
  signal(loaded("UnitRemoved", "khutulun.shop.web-0.service"));
  assert.deepEqual(told, ["khutulun.shop.web-0", "khutulun.shop.web-0"]);
  await stop();
});

Deno.test("after a daemon-reload, SystemdUnitWatch reports the units whose files were changed or removed", async () => {
  const directory = await Deno.makeTempDir();
  const write = (name: string, text: string) => Deno.writeTextFile(`${directory}/${name}`, text);
  const units = ["a", "b", "c", "d"].map((name) => `khutulun.${name}.service`);
  for (const unit of units) await write(unit, "[Service]\n");
  await Deno.mkdir(`${directory}/${units[1]}.d`);
  const { bus, told, start } = await watched(directory);
  const stop = await start();
  const { signal } = bus.connections[0];
  const reload = (left: readonly string[]) => {
    signal(reloading(true));
    for (const unit of units) signal(loaded("UnitRemoved", unit));
    for (const unit of left) signal(loaded("UnitNew", unit));
    signal(reloading(false));
    return told.splice(0);
  };
  try {
    assert.deepEqual(reload(units), []);
    await write(units[0], "[Service]\nRestartSec=9\n");
    await write(`${units[1]}.d/override.conf`, "[Service]\n");
    assert.deepEqual(reload(units), ["khutulun.a", "khutulun.b"]);
    signal(changed("khutulun_2ec_2eservice"));
    assert.deepEqual(told.splice(0), ["khutulun.c"]);
    assert.deepEqual(reload([units[0], units[1], units[3]]), ["khutulun.c"]);
    assert.deepEqual(reload(units), []);
  } finally {
    await stop();
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("after a daemon-reload, SystemdUnitWatch reports units that were disabled, or edited in another directory", async () => {
  const root = await Deno.makeTempDir();
  const [etc, run, elsewhere] = ["etc", "run", "root"].map((name) => `${root}/${name}`);
  const units = ["a", "b", "c", "d"].map((name) => `khutulun.${name}.service`);
  await Deno.mkdir(`${etc}/multi-user.target.wants`, { recursive: true });
  await Deno.mkdir(run);
  await Deno.mkdir(elsewhere);
  for (const unit of units) {
    await Deno.writeTextFile(`${elsewhere}/${unit}`, "[Service]\n");
    await Deno.symlink(`${elsewhere}/${unit}`, `${etc}/${unit}`);
    await Deno.symlink(`${etc}/${unit}`, `${etc}/multi-user.target.wants/${unit}`);
  }
  const { bus, told, start } = await watched(etc, run);
  const stop = await start();
  const reload = () => {
    for (const isBeginning of [true, false]) bus.connections[0].signal(reloading(isBeginning));
    return told.splice(0).sort();
  };
  try {
    assert.deepEqual(reload(), []);
    await Deno.remove(`${etc}/multi-user.target.wants/${units[0]}`);
    await Deno.mkdir(`${run}/${units[1]}.d`);
    await Deno.writeTextFile(`${run}/${units[1]}.d/override.conf`, "[Service]\n");
    await Deno.writeTextFile(`${elsewhere}/${units[2]}`, "[Service]\nRestartSec=9\n");
    assert.deepEqual(reload(), ["khutulun.a", "khutulun.b", "khutulun.c"]);
    assert.deepEqual(reload(), []);
  } finally {
    await stop();
    await Deno.remove(root, { recursive: true });
  }
});

Deno.test("SystemdUnitWatch adds its match rules before subscribing, so that no change is missed", async () => {
  const { bus, start } = await watched();
  const stop = await start();
  assert.deepEqual(bus.asked.map((each) => each.replace(/.*member='(\w+)'.*/, "$1")), [
    "Get",
    "PropertiesChanged",
    "PropertiesChanged",
    "UnitNew",
    "UnitRemoved",
    "Reloading",
    "Subscribe",
  ]);
  await stop();
});

Deno.test("SystemdUnitWatch resubscribes after losing the bus, and reports that any unit may have changed", async () => {
  const { bus, told, start } = await watched();
  const stop = await start();
  assert.deepEqual(told, []);
  bus.connections[0].drop();
  await settle();
  assert.equal(bus.connections.length, 2);
  assert.deepEqual(told, [undefined]);
  bus.connections[1].signal(changed("khutulun_2ea_2eservice"));
  assert.deepEqual(told, [undefined, "khutulun.a"]);
  await stop();
});

Deno.test("SystemdUnitWatch retries an unavailable bus with exponential backoff, and logs each failure", async () => {
  const { bus, clock, told, log, start } = await watched();
  bus.refusals = 8;
  const stop = await start();
  await settle();
  assert.deepEqual(clock.slept, [100, 200, 400, 800, 1600, 3200, 5000, 5000]);
  assert.equal(log.length, 8);
  assert.deepEqual(told, [undefined]);
  await stop();
});

Deno.test("a stopped SystemdUnitWatch closes its connection and does not reconnect", async () => {
  const { bus, start } = await watched();
  const stop = await start();
  await stop();
  await settle();
  assert.equal(bus.connections.length, 1);
});

Deno.test("unescapeUnitPath() decodes a unit name from its D-Bus object path", () => {
  assert.equal(unescapeUnitPath("a_2db_40c_2eservice"), "a-b@c.service");
  assert.equal(unescapeUnitPath("_c3_a9_5fx_2eservice"), "é_x.service");
});
