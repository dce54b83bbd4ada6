/** A few fixed seeds of a single host. `deno task sim --regression` runs the longer list. */
import { runHostSimulation } from "../support/simulation/host_simulation.ts";
import { testSize } from "../support/test_size.ts";

for (let seed = 1; seed <= testSize({ sample: 2, full: 10 }); seed++) {
  Deno.test(`one host converges after faults of every kind (seed ${seed})`, async () => {
    await runHostSimulation({ seed: String(seed), lives: 6 });
  });
}
