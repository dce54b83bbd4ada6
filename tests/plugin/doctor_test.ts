import assert from "node:assert/strict";
import type { EngineContext } from "../../core/agent/engine/engine_context.ts";
import { examinePlugins } from "../../core/agent/features/status/inspect/examine_plugins.ts";
import { RequirementChecker } from "../../core/agent/services/packages/requirement_checker.ts";
import {
  FakeMachine,
  FakeProcesses,
  Faults,
  MemoryFiles,
  VirtualClock,
} from "../../core/sim/mod.ts";
import { hostCheckPlugins } from "./host_checks.ts";

interface Machine {
  readonly systemd?: "system" | "user" | "none";
  /** The podman version. If undefined, podman is not installed. */
  readonly version?: string;
  /** The number of the user's subordinate ids. */
  readonly ids?: number;
  readonly lacksNewuidmap?: boolean;
  readonly driver?: string;
  readonly runtime?: string;
  readonly freeBytes?: number;
  /** The states of the units firewalld and netavark-firewalld-reload. */
  readonly firewall?: readonly string[];
  /** Set if a network spans hosts: the rules that firewalld lists. */
  readonly overlayRules?: string;
  readonly distribution?: string;
  /** The node types of the instances that should run on this host. */
  readonly wanted?: readonly string[];
  /** The content of /etc/subuid. */
  readonly subuid?: string;
  /** Other installed programs. Each prints a version. */
  readonly programs?: readonly string[];
}

const generator = "/usr/lib/systemd/system-generators/podman-system-generator";

/** Returns the findings for a machine as `CHECK STATUS MESSAGE > FIX`. */
async function examine(
  {
    systemd = "system",
    version,
    ids = 65_536,
    lacksNewuidmap,
    driver = "overlay",
    runtime = "crun",
    freeBytes = 8e9,
    firewall = ["inactive", "inactive"],
    overlayRules,
    distribution = "debian",
    wanted = [],
    subuid = "bob:100000:65536\n",
    programs = [],
  }: Machine,
  plugins: readonly string[] = ["podman"],
) {
  const clock = new VirtualClock();
  const machine = new FakeMachine({ clock, systemd });
  machine.disk.makeDirectory(generator.slice(0, generator.lastIndexOf("/")), 0o755, true);
  machine.disk.writeNew(generator, new Uint8Array(), 0o755);
  const map = [{ size: 1 }, ...ids > 0 ? [{ size: ids }] : []];
  const info = {
    version: { Version: version },
    store: { graphDriverName: driver, graphRoot: "/var/lib/containers/storage" },
    host: {
      idMappings: systemd === "user" ? { uidmap: map, gidmap: map } : {},
      ociRuntime: { name: runtime },
    },
  };
  const processes = new FakeProcesses(machine, new Faults(), {
    ...version !== undefined && { podman: () => ({ stdout: JSON.stringify(info) }) },
    ...!lacksNewuidmap && { newuidmap: () => ({}) },
    ...Object.fromEntries(programs.map((name) => [name, () => ({ stdout: "9.0.0\n" })])),
    ...{ ip: () => ({}), bridge: () => ({}) },
    ...overlayRules !== undefined && {
      ip: () => ({ stdout: "vxlan-14644995 UNKNOWN\n" }),
      "firewall-cmd": () => ({ stdout: overlayRules }),
    },
    cat: () => ({ stdout: subuid }),
    id: () => ({ stdout: "alice\n" }),
    df: () => ({ stdout: `Avail\n${freeBytes}\n` }),
    systemctl: () => ({ stdout: `${firewall.join("\n")}\n`, exit: 3 }),
  });
  const ref = { namespace: "default", service: "shop" };
  const spec = {
    clout: {
      vertexes: new Map(
        wanted.map((type, at) => [`${at}`, { types: [`org.khutulun:1.0::${type}`] }]),
      ),
    },
    instances: wanted.map((_, at) => ({
      id: `web-${at}`,
      vertex: `${at}`,
      host: "h1",
      want: "running",
    })),
  };
  const parts = {
    host: "h1",
    files: new MemoryFiles(machine.disk),
    options: { systemd, facts: { distribution } },
    processes,
    store: {
      namespaces: () => Promise.resolve([]),
      packages: { currents: () => Promise.resolve([]) },
      services: () => Promise.resolve([ref]),
      graph: () => ({ listed: () => Promise.resolve({ spec }) }),
    },
  } as unknown as EngineContext;
  const checks = await hostCheckPlugins(parts, plugins);
  const findings = await examinePlugins({
    ...parts,
    requirementChecker: new RequirementChecker(parts),
  }, checks);
  return findings.map(({ check, status, message, fix }) =>
    `${check} ${status} ${message}${fix ? ` > ${fix}` : ""}`
  );
}

Deno.test("doctor reports a missing podman as a failure only if containers should run on the host", async () => {
  const calm = [
    'podman ok Unavailable, because command "podman" is not installed: run "apt-get install podman" as root',
  ];
  assert.deepEqual(await examine({}), calm);
  assert.deepEqual(await examine({ wanted: ["Process"] }), calm);
  const lacking = 'podman failed Command "podman" is not installed: shop/web-1 cannot start';
  const wanted = ["Process", "Container"];
  assert.deepEqual(await examine({ wanted }), [
    `${lacking} > Run "apt-get install podman" as root`,
  ]);
  assert.deepEqual(await examine({ wanted, distribution: "rocky rhel centos fedora" }), [
    `${lacking} > Run "dnf install podman" as root`,
  ]);
  assert.deepEqual(await examine({ wanted, distribution: "arch" }), [
    `${lacking} > Install "podman"`,
  ]);
  assert.deepEqual(await examine({ systemd: "none", version: "5.4.2" }), [
    "podman ok Not used: containers need systemd",
  ]);
});

Deno.test("doctor reports the podman version and the limitations of old versions", async () => {
  const rest = [
    'container storage ok overlay, 8.0 GB free in "/var/lib/containers/storage"',
    "firewalld ok Not running",
  ];
  assert.deepEqual(await examine({ version: "5.4.2" }), [
    "podman ok podman 5.4.2",
    "quadlets ok Containers are files in /etc/containers/systemd",
    ...rest,
  ]);
  assert.deepEqual(await examine({ version: "4.3.1" }), [
    "podman ok podman 4.3.1",
    'quadlets ok Containers are units with "podman run" before podman 4.6',
    ...rest,
    'networks with across_hosts ok Unavailable, because command "podman" has version 4.3.1, but 4.6 or newer is needed: upgrade "podman"',
  ]);
  const limits = "before 4.6, memory and CPU limits do not apply to rootless containers";
  assert.equal(
    (await examine({ systemd: "user", version: "4.3.1" }))[0],
    `podman ok podman 4.3.1; ${limits}`,
  );
  assert.equal(
    (await examine({ version: "3.4.4" }))[0],
    'podman ok Unavailable, because command "podman" has version 3.4.4, but 4.3 or newer is needed: upgrade "podman"',
  );
});

Deno.test("doctor recommends crun if podman uses runc", async () => {
  const advice = async (machine: Machine) =>
    (await examine({ version: "5.4.2", ...machine })).filter((each) => each.includes("crun"));
  assert.deepEqual(await advice({}), []);
  assert.match(
    (await advice({ runtime: "runc" })).join(),
    /^container runtime ok runc.*: install the package crun\./,
  );
  assert.match(
    (await advice({ runtime: "runc", programs: ["crun"] })).join(),
    /: set runtime = "crun" in containers\.conf\./,
  );
});

Deno.test("doctor prints the usermod command with a free id range if the user has no subuids", async () => {
  const findings = async (machine: Machine) =>
    (await examine({ systemd: "user", version: "5.4.2", ...machine }))
      .filter((each) => /subuid|newuidmap/.test(each));
  assert.deepEqual(await findings({}), [
    "subuids, subgids ok 65536 of each, for users in containers",
  ]);
  assert.deepEqual(await findings({ ids: 0 }), [
    'subuids, subgids warning User "alice" has none: podman cannot unpack images with files of several users > ' +
    "Run, as root: usermod --add-subuids 165536-231071 --add-subgids 165536-231071 alice; " +
    "then, as alice, while no container runs: podman system migrate",
  ]);
  assert.deepEqual(await findings({ lacksNewuidmap: true }), [
    "podman warning podman cannot run rootless containers: the command newuidmap is missing > " +
    "Install the package uidmap, or shadow-utils on Fedora and RHEL",
    'builds with user_namespace ok Unavailable, because command "newuidmap" is not installed: run "apt-get install uidmap" as root',
  ]);
});

Deno.test("doctor suggests subuids after all existing ranges", async () => {
  const firstFreeId = async (subuid: string) => {
    const lines = await examine({ systemd: "user", version: "5.4.2", ids: 0, subuid });
    return Number(/--add-subuids (\d+)/.exec(lines.join())?.[1]);
  };
  assert.equal(await firstFreeId(""), 100_000);
  assert.equal(await firstFreeId("alice:1000:5\n"), 100_000);
  assert.equal(await firstFreeId("# a\nbob:231072:65536\nalice:100000:65536"), 296_608);
});

Deno.test("doctor warns about low container storage, and explains how firewalld affects container ports", async () => {
  const findings = async (machine: Machine) =>
    (await examine({ version: "5.4.2", ...machine })).slice(-2);
  const [storage] = await findings({ driver: "vfs", freeBytes: 3e8 });
  assert.match(
    storage,
    /^container storage warning vfs, 300 MB free in .*full copy of its image: new images may not fit > Free disk space/,
  );
  const open =
    "firewalld ok Running: firewalld rules do not restrict published container ports, so use open_to in the template";
  assert.equal((await findings({ firewall: ["active", "active"] }))[1], open);
  assert.equal(
    (await findings({ firewall: ["active", "inactive"] }))[1],
    `${open}; after firewall-cmd --reload, these ports are closed until you run podman network reload --all`,
  );
  assert.match(
    (await findings({ systemd: "user", firewall: ["active", "active"] }))[1],
    /only if a firewall rule opens its port$/,
  );
});

Deno.test("doctor warns if a network spans hosts and the firewall has no rule for VXLAN", async () => {
  const finding = async (state: string, overlayRules: string) =>
    (await examine({ version: "5.4.2", firewall: [state, state], overlayRules })).at(-1)!;
  assert.match(await finding("active", ""), /^overlay networks warning .* > .*port=4789/);
  assert.match(await finding("active", "ports: 4789/udp"), /^overlay networks ok /);
  assert.match(await finding("inactive", ""), /^overlay networks ok .*unencrypted/);
});

Deno.test("doctor lists the packages that machines, boxes and modules need", async () => {
  const plugins = ["nspawn", "libvirt", "distrobox", "tofu"];
  const fixes = async (machine: Machine) =>
    (await examine(machine, plugins)).map((line) =>
      line.replace(/ ok Unavailable.*?(?=, but|:)/, "")
    );
  assert.deepEqual(await fixes({}), [
    'system containers: run "apt-get install systemd-container" as root',
    'virtual machines: run "apt-get install libvirt-daemon-system libvirt-clients qemu-utils qemu-kvm" as root',
    'boxes: run "apt-get install distrobox podman" as root',
    'modules: install "tofu"',
  ]);
  const programs = [
    "systemd-nspawn",
    "machinectl",
    "nsenter",
    "passt",
    "virsh",
    "qemu-img",
    "test",
    "distrobox",
    "podman",
    "tofu",
  ];
  assert.deepEqual(await fixes({ programs }), [
    "system containers ok Can run",
    'directories and secret_values, but 250 or newer is needed: upgrade "systemd-nspawn"',
    "virtual machines ok Can run, with libvirt 9.0.0",
    'cloud-init: run "apt-get install genisoimage" as root',
    'ports of machines, but 9.2 or newer is needed: upgrade "virsh"',
    'rootless virtiofs directories, but 10.0 or newer is needed: upgrade "virsh"',
    'read-only virtiofs directories, but 11.0 or newer is needed: upgrade "virsh"',
    "boxes ok Can run",
    "modules ok Use /usr/bin/tofu",
  ]);
});
