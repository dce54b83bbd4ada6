import { deepEqual } from "node:assert/strict";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import {
  deleteHello,
  deployHello,
} from "../../../../tests/support/simulation/simulated_service.ts";

const path = "/run/khutulun/secrets/khutulun.hello.web-0/key";

Deno.test("a program's secret files exist until the program has stopped, and are then removed", async () => {
  const host = await SimulatedHost.seeded({ program: () => ({ endsAfterTermMs: 2_000 }) });
  const { machine } = host;
  const life = await host.start();
  await deployHello(host, life);
  machine.disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o700, true);
  machine.disk.writeNew(path, new TextEncoder().encode("secret"), 0o400);
  const atExit: [string, boolean][] = [];
  machine.onExit(({ argv }) => atExit.push([argv[0], machine.disk.find(path) !== undefined]));
  await deleteHello(host, life);
  deepEqual(atExit, [["client", true], ["web", true]]);
  deepEqual(machine.disk.find(path), undefined);
  await life.stop();
});
