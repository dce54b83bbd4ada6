import { equal } from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import { DirectorySizes } from "./directory_sizes.ts";

Deno.test("a slow measurement delays no request and is rarely repeated, and a partial total is unknown", async () => {
  const clock = new VirtualClock();
  let runs = 0;
  const run = async ({ argv }) => {
    if (argv.at(-1) === "/closed") {
      return { stdout: "4096\t/closed\n", stderr: "du: Permission denied\n" };
    }
    await clock.sleep(10_000);
    return { stdout: `${++runs}000\t/large\n`, stderr: "du: x: No such file or directory\n" };
  };
  const sizes = new DirectorySizes({ clock, processes: { run }, shutdown: new AbortController() });
  const sizeOf = async (path) => (await clock.run(sizes.of([path]))).get(path);
  equal(await sizeOf("/closed"), undefined);
  equal(await sizeOf("/large"), undefined);
  for (let minute = 0; minute < 60; minute++) {
    await clock.advance(60_000);
    equal(await sizeOf("/large"), 1_000);
  }
});
