import { must, startDetached } from "./command.ts";
import { boot, type HostContext, LabHost, loginEnvironment } from "./lab_host.ts";
import { cgroupRootV1 } from "./machine.ts";
import { killGroup, removeGroup } from "./reap.ts";

/** Capabilities dropped in hosts, because the clock and the kernel modules are shared with the machine. */
const boundingSet = "-sys_time,-sys_module";

/** Devices that hosts need: FUSE, and TUN for the networks of rootless containers. */
const devices = [
  { name: "fuse", path: "/dev/fuse", minor: 229 },
  { name: "tun", path: "/dev/net/tun", minor: 200 },
];

/**
 * Folders that are bind-mounted from the host's disk, because podman's overlayfs cannot be stacked on the host's
 * overlayfs.
 */
const diskFolders = ["/home", "/var/lib/containers", "/var/lib/khutulun"];

/** Creates the hosts `h1` to `h<count>`, adds them to `hosts` so that the caller can remove them after a failure, and boots them. */
export async function bootHosts(
  context: HostContext,
  count: number,
  hosts: Map<string, Host> = new Map(),
): Promise<Map<string, Host>> {
  for (let number = 1; number <= count; number++) {
    hosts.set(`h${number}`, new Host(context, number));
  }
  await boot([...hosts.values()]);
  return hosts;
}

/** A lab host that is a systemd-nspawn container, with its own systemd, disk, network and tree of control groups. */
export class Host extends LabHost {
  /** The address exists before the first unit starts, and survives a power loss. */
  override async create(diskSize = "8G"): Promise<void> {
    await this.#makeDisk(diskSize);
    await this.createNetwork([
      `address add ${this.address}/24 dev eth0`,
      `route add default via ${this.gateway}`,
    ]);
  }

  /** The path of the host's root directory on the machine. */
  get root(): string {
    return `${this.folder}/root`;
  }

  /**
   * Gives the host its own disk, so that a scenario can fill it. No blocks are reserved for root, which would hide a
   * full disk. The machine id is written in advance, because systemd would otherwise treat the boot as a first boot and
   * enable every unit that has a preset.
   */
  async #makeDisk(size: string): Promise<void> {
    const [folder, disk] = [this.folder, `${this.folder}/disk`];
    for (const path of [disk, this.root]) await Deno.mkdir(path, { recursive: true });
    for (const { name, minor } of devices) {
      await must(["mknod", "-m", "666", `${folder}/${name}`, "c", "10", `${minor}`]);
    }
    await must(["truncate", "-s", size, `${folder}/disk.img`]);
    await must([
      ...["mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1,nodiscard"],
      `${folder}/disk.img`,
    ]);
    await must(["mount", "-o", "loop", `${folder}/disk.img`, disk]);
    for (const name of ["upper", "work"]) await Deno.mkdir(`${disk}/${name}`);
    const layers = `lowerdir=${this.context.root},upperdir=${disk}/upper,workdir=${disk}/work`;
    await must(["mount", "-t", "overlay", this.resourceName, "-o", layers, this.root]);
    for (const path of diskFolders) {
      if (!await exists(`${this.root}${path}`)) continue;
      const own = `${disk}/${path.replaceAll("/", "-")}`;
      await must(["cp", "-a", `${this.root}${path}`, own]);
      await must(["mount", "--bind", own, `${this.root}${path}`]);
    }
    await this.#writeIdentity();
  }

  async #writeIdentity(): Promise<void> {
    const digest = await crypto.subtle.digest(
      "SHA-256",
      new TextEncoder().encode(this.resourceName),
    );
    const files = {
      hostname: this.name,
      hosts: this.hostsFile.trimEnd(),
      "machine-id": new Uint8Array(digest).slice(0, 16).toHex(),
    };
    for (const [file, text] of Object.entries(files)) {
      await Deno.writeTextFile(`${this.root}/etc/${file}`, `${text}\n`);
    }
  }

  override async start(): Promise<void> {
    const groups = [this.group];
    if (cgroupRootV1) groups.push(`${cgroupRootV1}/${this.resourceName}`);
    // Recreate the control groups after a power loss: with systemd 257, a process started in a killed group dies
    // immediately.
    for (const group of groups) {
      await removeGroup(group);
      await Deno.mkdir(group, { recursive: true });
    }
    // The shell joins the host's control groups before it executes systemd-nspawn, so that killing or freezing the
    // group affects the whole host.
    const enter = groups.map((group) => `echo $$ > ${group}/cgroup.procs`).join(" && ");
    const console = this.consolePath;
    startDetached(
      ["sh", "-c", `${enter} && exec "$@" >>${console} 2>&1`, "sh", ...this.#bootCommand()],
      { SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1", SYSTEMD_NSPAWN_API_VFS_WRITABLE: "network" },
    );
    await this.waitForBoot(async () => {
      const init = await this.#systemdPid();
      return init !== undefined && await exists(`/proc/${init}/root/run/systemd/private`);
    }, 50);
  }

  #bootCommand(): string[] {
    return [
      ...["systemd-nspawn", "--quiet", "--boot", `--directory=${this.root}`],
      ...[
        `--machine=${this.resourceName}`,
        `--hostname=${this.name}`,
        "--register=no",
        "--keep-unit",
      ],
      ...[`--network-namespace-path=/run/netns/${this.resourceName}`, "--resolv-conf=off"],
      ...["--timezone=off", "--link-journal=no", "--console=read-only"],
      `--bind=${this.context.shared}:/mnt/lab`,
      ...devices.map(({ name, path }) => `--bind=${this.folder}/${name}:${path}`),
      ...["--capability=all", "--drop-capability=CAP_SYS_TIME,CAP_SYS_MODULE"],
      // Container runtimes need these system calls for per-container keyrings and device filters.
      "--system-call-filter=add_key keyctl bpf",
    ];
  }

  /** Returns the machine's path to a file in the running host, including files on the host's in-memory file systems. */
  async pathOnMachine(path: string): Promise<string> {
    const init = await this.#systemdPid();
    if (!init) throw new Error(`Host ${this.name} is not running`);
    return `/proc/${init}/root${path}`;
  }

  /** Returns the machine's path to the control group of a system service. The group exists while the unit runs. */
  unitGroup(unit: string): string {
    return `${this.group}/payload/system.slice/${unit}`;
  }

  /**
   * Returns the system services that start with `prefix` and have a process. Reads only control groups, so that no
   * command runs in the host.
   */
  async runningUnits(prefix: string): Promise<string[]> {
    const units: string[] = [];
    for (const unit of await namesIn(this.unitGroup(""))) {
      if (!unit.startsWith(prefix) || !unit.endsWith(".service")) continue;
      const events = await Deno.readTextFile(`${this.unitGroup(unit)}/cgroup.events`)
        .catch(() => "");
      if (events.includes("populated 1")) units.push(unit);
    }
    return units;
  }

  protected override async isUp(): Promise<boolean> {
    return await this.#systemdPid() !== undefined;
  }

  /** Returns the pid of the host's systemd in the machine's pid namespace. */
  async #systemdPid(): Promise<string | undefined> {
    const path = `${this.group}/payload/init.scope/cgroup.procs`;
    return (await Deno.readTextFile(path).catch(() => "")).split("\n")[0] || undefined;
  }

  /** Returns a command that runs `argv` as root in the host, in its control group, with bounded capabilities. */
  override async enterCommand(argv: readonly string[]): Promise<string[]> {
    const init = await this.#systemdPid();
    if (!init) throw new Error(`Host ${this.name} is not running`);
    const group = `${this.group}/payload/lab`;
    return [
      ...["sh", "-c", `mkdir -p ${group} && echo $$ > ${group}/cgroup.procs && exec "$@"`, "sh"],
      ...["nsenter", "--target", init, "--all", "setpriv", `--bounding-set=${boundingSet}`],
      ...["env", "--ignore-environment", ...loginEnvironment, ...argv],
    ];
  }

  /** Copies a file from the machine into the host. */
  async copyIn(from: string, to: string, mode = "0755"): Promise<void> {
    await must(["install", "-D", "-m", mode, from, `${this.root}${to}`]);
  }

  /**
   * Simulates a power loss. The network link stays up, so peers see closed connections; call `cut()` first for a silent
   * loss.
   */
  override async kill(): Promise<void> {
    await killGroup(this.group);
    await this.#clearNetwork();
  }

  /** Removes the network state that a real power loss would erase: added addresses, bridges, tunnels and firewall rules. */
  async #clearNetwork(): Promise<void> {
    const ip = ["ip", "-n", this.resourceName];
    const listed = await must([...ip, "-4", "-brief", "address", "show", "dev", "eth0"]);
    // Secondary addresses go first, because deleting a primary address also deletes them.
    for (const address of listed.match(/[\d.]+\/\d+/g)?.toReversed() ?? []) {
      if (address === `${this.address}/24`) continue;
      await must([...ip, "address", "delete", address, "dev", "eth0"]);
    }
    for (const type of ["vxlan", "bridge"]) {
      const links = ["ip", "-n", this.resourceName, "-brief", "link", "show", "type", type];
      for (const line of (await must(links)).split("\n").filter(Boolean)) {
        await must(["ip", "-n", this.resourceName, "link", "delete", line.split(/[\s@]/)[0]]);
      }
    }
    await must(["ip", "netns", "exec", this.resourceName, "nft", "flush", "ruleset"]);
  }
}

async function namesIn(folder: string): Promise<string[]> {
  try {
    return (await Array.fromAsync(Deno.readDir(folder))).map((entry) => entry.name);
  } catch {
    return []; // the host is down
  }
}

async function exists(path: string): Promise<boolean> {
  return await Deno.lstat(path).then(() => true, () => false);
}
