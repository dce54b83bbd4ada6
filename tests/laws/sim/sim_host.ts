/** Equips a simulated host like a lab host: Debian's paths, credentials, images and modelled programs. */
import { HostTrust } from "../../../core/agent/features/security/trust/host_trust.ts";
import { problem, ProblemError } from "../../../core/base/mod.ts";
import { gateUnit, gateUnitName } from "../../../core/install/gate_unit.ts";
import { render } from "../../../core/platform/jinja/render.ts";
import type { Renderer } from "../../../core/ports/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import type { SimulatedHost } from "../../support/simulation/simulated_host.ts";
import { shareFolder } from "../cases/values.ts";
import { writeText } from "./disk.ts";
import { unitFolder } from "./launch.ts";
import { passwdText } from "./system_commands.ts";

/** The real Jinja engine, without its thread, which virtual time cannot see. */
export const renderer: Renderer = {
  render({ name, text }, values): Promise<string> {
    const result = render(text, values);
    if ("text" in result) return Promise.resolve(result.text);
    const why = JSON.stringify(result.fault);
    return Promise.reject(
      new ProblemError(problem("PLATFORM_TEMPLATE", { what: `Cannot render ${name}`, why })),
    );
  },
  close: () => Promise.resolve(),
};

/** `facts` replace those of a lab host. */
export function equip(host: SimulatedHost, facts: Readonly<Record<string, string>> = {}): void {
  const { paths, ...options } = host.options;
  host.options = {
    ...options,
    isRelocated: false,
    facts: { architecture: "x86_64", distribution: "debian", routes: "10.0.0.0/24", ...facts },
    paths: {
      units: paths.units,
      unitsLinked: false,
      data: "/var/lib/khutulun/data",
      runtime: paths.runtime,
      logs: paths.logs,
    },
  };
  writeText(host.machine.disk, "/etc/passwd", passwdText);
  // The simulated agent has no unit, so the gate's condition names the gate itself.
  const gate = `${unitFolder}/${gateUnitName}`;
  writeText(host.machine.disk, gate, gateUnit(gate));
  showBoot(host, 1);
}

/** Creates what the kernel shows after a boot. */
export function showBoot(host: SimulatedHost, number: number): void {
  const { disk } = host.machine;
  const boot = `boot-${number}`;
  host.options = { ...host.options, boot };
  disk.makeDirectory(shareFolder, 0o755, true);
  writeText(disk, "/proc/sys/kernel/random/boot_id", `${boot}\n`);
  writeText(
    disk,
    "/proc/self/mountinfo",
    "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n25 20 0:25 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n" +
      `30 20 0:30 / ${shareFolder} rw - nfs4 nas:/share rw\n`,
  );
}

/** Gives a host its credentials. The first host creates the cluster's CA. */
export async function createTrust(
  host: SimulatedHost,
  first: HostTrust | undefined,
): Promise<HostTrust> {
  const { own, config, hostName, listen } = host.options;
  const { cluster } = parseData(host.files()[`${config}/agent.yaml`]) as { cluster: string };
  const owner = { own, cluster, host: hostName, address: listen.api.host };
  const { ports } = host.ports();
  return await host.clock.run(
    first ? HostTrust.accept(ports, owner, first.share()) : HostTrust.seed(ports, owner),
  );
}
