import assert from "node:assert/strict";
import { findService } from "../../core/agent/features/status/inspect/found_service.ts";
import { toProblem } from "../../core/base/mod.ts";
import {
  FakeMachine,
  FakeProcesses,
  Faults,
  MemoryFiles,
  VirtualClock,
} from "../../core/sim/mod.ts";
import { hostCheckPlugins } from "./host_checks.ts";

/** Looks up a name for `adopt` on a host without units. Without `ports`, podman is not installed. */
async function find(name: string, ports?: object | null) {
  const clock = new VirtualClock();
  const machine = new FakeMachine({ clock, systemd: "system" });
  const container = {
    Id: "4f2a",
    Name: "shop",
    State: { Pid: 41, StartedAt: "2026-01-02T04:04:05.123456789+01:00" },
    NetworkSettings: { Ports: ports },
  };
  const processes = new FakeProcesses(machine, new Faults(), {
    systemctl: () => ({ stdout: "LoadState=not-found\n" }),
    ss: () => ({ stdout: "" }),
    ...ports !== undefined && {
      podman: (argv) =>
        argv.at(-1) === "shop"
          ? { stdout: JSON.stringify([container]) }
          : { exit: 125, stderr: "Error: no such container" },
    },
  });
  const files = new MemoryFiles(machine.disk);
  const parts = { files, processes, options: { hostName: "h1", systemd: "system" } } as never;
  return await findService(parts, await hostCheckPlugins(parts, ["unit"]), name);
}

Deno.test("adopt finds a container and its published ports through the unit plugin", async () => {
  const ports = {
    "53/udp": [{ HostPort: "5353" }],
    "80/tcp": [{ HostPort: "8081" }, { HostPort: "8081" }],
    "443/tcp": null,
  };
  assert.deepEqual(await find("shop", ports), {
    host: "h1",
    container: "shop",
    pid: 41,
    since: "2026-01-02T03:04:05.123Z",
    ports: ["tcp/8081", "udp/5353"],
  });
  assert.deepEqual((await find("shop", null)).ports, []);
});

Deno.test("adopt reports AGENT_ADOPT if the container does not exist or podman is not installed", async () => {
  await assert.rejects(find("typo", {}), (error) => toProblem(error, "").code === "AGENT_ADOPT");
  await assert.rejects(find("shop"), (error) => toProblem(error, "").code === "AGENT_ADOPT");
});
