import * as fs from "node:fs";
import { IsolatedFiles, systemClock, systemRandom } from "../../core/platform/mod.ts";
import { createCluster } from "../../core/store/mod.ts";
import { openLargeOverview } from "../../tests/support/fixtures/large_overview.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { temporaryDirectory } from "./runner/cleanup.ts";

const size = { hosts: 300, services: 1_000, processes: 7_000 };
const sizeShort = { hosts: 30, services: 100, processes: 700 };

/** Benchmarks the overview request that the dashboard's home page repeats, with the services already cached. */
export const rows: readonly Benchmark[] = [
  row("board: answer for 300 hosts and 1,000 services, with one change", true),
  { ...row("board: the same, unchanged", false), target: { overFloorAtMost: 50 } },
];

function row(name: string, isChanged: boolean): Benchmark {
  return {
    name,
    unit: "ms",
    rounds: 30,
    floor: "stat its directories, and write the answer as JSON",
    prepare: async (isShort) => {
      const { path: root, remove } = await temporaryDirectory();
      const isolated = new IsolatedFiles();
      const { files, locks } = isolated;
      const writer = { host: "a", boot: "b" };
      const ports = { clock: systemClock, random: systemRandom, files, locks };
      const store = await createCluster(
        { ...ports, writer, root: `${root}/state` },
        { name: "bench", mode: "user" },
      );
      const { change, desk, directories } = await openLargeOverview(
        store,
        `${root}/state`,
        isShort ? sizeShort : size,
      );
      let last: unknown = await desk.board();
      return {
        sample: () => {
          if (isChanged) change();
          return timeMs(async () => JSON.stringify(last = await desk.board()));
        },
        floor: () =>
          timeMs(() => {
            for (const each of directories) fs.statSync(each);
            JSON.stringify(last);
          }),
        close: async () => {
          isolated.close();
          await remove();
        },
      };
    },
  };
}
