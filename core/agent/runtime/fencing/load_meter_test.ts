import assert from "node:assert/strict";
import type { Gauges, Usage } from "../../../ports/mod.ts";
import { RecordingLogger, VirtualClock } from "../../../sim/mod.ts";
import { type Ledger, parseMounts } from "../../../store/mod.ts";
import { LoadMeter, localDisks } from "./load_meter.ts";

const mountinfo = [
  "22 1 8:1 / / rw - ext4 /dev/sda1 rw",
  "23 22 0:5 / /run rw - tmpfs tmpfs rw",
  "24 22 8:2 / /srv rw - xfs /dev/sdb1 rw",
  "25 22 0:9 / /mnt/khutulun rw - nfs4 server:/export rw",
  "26 25 8:3 / /mnt/khutulun/disk rw - ext4 /dev/sdc1 rw",
  "27 22 0:10 / /home rw - fuse.encfs encfs rw",
  "28 22 8:4 / /spare rw - ext4 /dev/sdd1 rw",
].join("\n");

/** Creates a meter for disks with the given usage in percent, and records each disk query. */
function meterOf(disks: Record<string, number | "hangs">, gauges: Partial<Gauges> = {}) {
  const clock = new VirtualClock();
  const logger = new RecordingLogger();
  const looks: string[] = [];
  let ticks: Usage = { used: 100, total: 1_000 };
  const ledger = {
    services: () => Promise.resolve([{ namespace: "default", service: "db" }]),
    of: () => Promise.resolve(new Map([["db-0", ["unit:db.service", "directory:/srv/db"]]])),
  } as Pick<Ledger, "services" | "of">;
  const meter = new LoadMeter({
    clock,
    logger,
    ledger,
    directories: ["/var/lib/khutulun"],
    files: {
      readText: () => Promise.resolve(mountinfo),
      realPath: (path) => Promise.resolve(path),
    },
    gauges: {
      processors: () => ticks,
      memory: () => ({ used: 1, total: 4 }),
      disk(at) {
        looks.push(at);
        const used = disks[at];
        return used === "hangs" ? new Promise(() => {}) : Promise.resolve({ used, total: 100 });
      },
      self: () => ({ cpuSeconds: 1, residentBytes: 1, startedSeconds: 1 }),
      ...gauges,
    },
  });
  const work = (used: number, total: number) =>
    ticks = { used: ticks.used + used, total: ticks.total + total };
  return { clock, logger, looks, meter, work };
}

Deno.test("LoadMeter reports CPU usage between two samples, and the fullest disk in use", async () => {
  const { clock, looks, meter, work } = meterOf({ "/": 40, "/srv": 91, "/spare": 99 });
  assert.equal(meter.now(), undefined, "it has looked once");
  await clock.advance(2_000);
  work(50, 200);
  assert.deepEqual(meter.now(), { cpu: 0.25, memory: 0.25, disk: 0.91 });
  assert.deepEqual(looks.splice(0), ["/", "/srv", "/", "/srv"]);
  for (let beat = 0; beat < 4; beat++) {
    await clock.advance(2_000);
    work(100, 100);
    assert.equal(meter.now()?.cpu, 0.25, "it is not measured at each beat");
  }
  assert.deepEqual(looks, []);
  await clock.advance(2_000);
  assert.equal(meter.now()?.cpu, 1);
});

Deno.test("LoadMeter does not block on a hanging disk, and queries it only once", async () => {
  const { clock, looks, meter } = meterOf({ "/": 40, "/srv": "hangs" });
  for (let beat = 0; beat < 20; beat++) {
    assert.equal(meter.now(), undefined);
    await clock.advance(2_000);
  }
  assert.deepEqual(looks, ["/", "/srv"]);
});

Deno.test("LoadMeter logs a measurement failure only once", async () => {
  const { clock, logger, meter } = meterOf({ "/": 40, "/srv": 1 }, {
    processors: () => {
      throw new Error("no /proc");
    },
  });
  for (let beat = 0; beat < 5; beat++) {
    assert.equal(meter.now(), undefined);
    await clock.advance(2_000);
  }
  assert.equal(logger.lines.length, 1);
});

Deno.test("localDisks() skips network mounts and mounts below them, and uses memory file systems only if there is no disk", () => {
  const mounts = parseMounts(mountinfo);
  const all = ["/etc", "/run/x", "/srv/db", "/mnt/khutulun/x", "/mnt/khutulun/disk/x", "/home/u"];
  assert.deepEqual(localDisks(mounts, all), ["/", "/srv"]);
  assert.deepEqual(localDisks(mounts, ["/run/x"]), ["/run"]);
  const fromNetwork = parseMounts(mountinfo.replace("ext4 /dev/sda1", "nfs server:/root"));
  assert.deepEqual(localDisks(fromNetwork, all), ["/srv"]);
});
