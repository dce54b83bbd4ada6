import { must, startApart } from "./command.ts";
import { boot, type Ground, LabHost, loginEnvironment } from "./lab_host.ts";
import { cgroupRootV1 } from "./machine.ts";
import { killGroup, removeGroup } from "./reap.ts";

/** What a host may do to the machine it is on is bounded: its clock and its modules are everybody's. */
const boundingSet = "-sys_time,-sys_module";

/** Devices that hosts use: file systems in programs, and networks of containers that a user runs. */
const devices = [
  { name: "fuse", path: "/dev/fuse", minor: 229 },
  { name: "tun", path: "/dev/net/tun", minor: 200 },
];

/** Folders that lie on the host's disk itself: overlayfs, which podman uses for images, refuses one of its own kind below it. */
const ownFolders = ["/home", "/var/lib/containers", "/var/lib/khutulun"];

/** Creates the hosts `h1` to `h<count>`, adds them to `hosts` so that the caller can remove them after a failure, and boots them. */
export async function bootHosts(
  ground: Ground,
  count: number,
  hosts: Map<string, Host> = new Map(),
): Promise<Map<string, Host>> {
  for (let number = 1; number <= count; number++) hosts.set(`h${number}`, new Host(ground, number));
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

  /** The host's files, as the machine sees them. */
  get root(): string {
    return `${this.folder}/root`;
  }

  /**
   * Files of a host lie on a disk of its own, so that it can be filled; 5 % reserved for root would hide that it is
   * full. A machine id that is there already keeps systemd from taking the boot for the first, on which it enables
   * every unit that has a preset.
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
    const layers = `lowerdir=${this.ground.root},upperdir=${disk}/upper,workdir=${disk}/work`;
    await must(["mount", "-t", "overlay", this.unique, "-o", layers, this.root]);
    for (const path of ownFolders) {
      if (!await exists(`${this.root}${path}`)) continue;
      const own = `${disk}/${path.replaceAll("/", "-")}`;
      await must(["cp", "-a", `${this.root}${path}`, own]);
      await must(["mount", "--bind", own, `${this.root}${path}`]);
    }
    await this.#writeIdentity();
  }

  async #writeIdentity(): Promise<void> {
    const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(this.unique));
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
    if (cgroupRootV1) groups.push(`${cgroupRootV1}/${this.unique}`);
    // Made anew after a power loss: in groups that were killed, what systemd 257 starts is killed at its birth.
    for (const group of groups) {
      await removeGroup(group);
      await Deno.mkdir(group, { recursive: true });
    }
    // The shell enters the host's control groups before it becomes the container manager, so that killing or freezing
    // the group reaches all of the host.
    const enter = groups.map((group) => `echo $$ > ${group}/cgroup.procs`).join(" && ");
    const console = this.consolePath;
    startApart(
      ["sh", "-c", `${enter} && exec "$@" >>${console} 2>&1`, "sh", ...this.#bootCommand()],
      { SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1", SYSTEMD_NSPAWN_API_VFS_WRITABLE: "network" },
    );
    await this.waitForBoot(async () => {
      const init = await this.#init();
      return init !== undefined && await exists(`/proc/${init}/root/run/systemd/private`);
    }, 50);
  }

  #bootCommand(): string[] {
    return [
      ...["systemd-nspawn", "--quiet", "--boot", `--directory=${this.root}`],
      ...[`--machine=${this.unique}`, `--hostname=${this.name}`, "--register=no", "--keep-unit"],
      ...[`--network-namespace-path=/run/netns/${this.unique}`, "--resolv-conf=off"],
      ...["--timezone=off", "--link-journal=no", "--console=read-only"],
      `--bind=${this.ground.shared}:/mnt/lab`,
      ...devices.map(({ name, path }) => `--bind=${this.folder}/${name}:${path}`),
      ...["--capability=all", "--drop-capability=CAP_SYS_TIME,CAP_SYS_MODULE"],
      // What starts containers: each has a keyring of its own, and a filter of devices.
      "--system-call-filter=add_key keyctl bpf",
    ];
  }

  /** Returns where the machine finds a file of the running host, also one that is in the host's memory alone. */
  async seen(path: string): Promise<string> {
    const init = await this.#init();
    if (!init) throw new Error(`Host ${this.name} is not running`);
    return `/proc/${init}/root${path}`;
  }

  /** Returns the control group of a system service, as the machine sees it: there while the host's systemd runs the unit. */
  unitGroup(unit: string): string {
    return `${this.group}/payload/system.slice/${unit}`;
  }

  /**
   * Returns the system services that have a process now and whose name begins so, by their control groups: nobody in the
   * host is asked.
   */
  async unitsAtWork(prefix: string): Promise<string[]> {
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
    return await this.#init() !== undefined;
  }

  /** Returns the pid, on the machine, of the host's systemd. */
  async #init(): Promise<string | undefined> {
    const path = `${this.group}/payload/init.scope/cgroup.procs`;
    return (await Deno.readTextFile(path).catch(() => "")).split("\n")[0] || undefined;
  }

  /** Returns a command that runs `argv` as root in the host, in its control group, with bounded capabilities. */
  override async enterCommand(argv: readonly string[]): Promise<string[]> {
    const init = await this.#init();
    if (!init) throw new Error(`Host ${this.name} is not running`);
    const group = `${this.group}/payload/lab`;
    return [
      ...["sh", "-c", `mkdir -p ${group} && echo $$ > ${group}/cgroup.procs && exec "$@"`, "sh"],
      ...["nsenter", "--target", init, "--all", "setpriv", `--bounding-set=${boundingSet}`],
      ...["env", "--ignore-environment", ...loginEnvironment, ...argv],
    ];
  }

  /** Puts a file of the machine into the host. */
  async copyIn(from: string, to: string, mode = "0755"): Promise<void> {
    await must(["install", "-D", "-m", mode, from, `${this.root}${to}`]);
  }

  /** Power loss. Its network stays, so peers see closed connections: `cut()` first for a silent loss. */
  override async kill(): Promise<void> {
    await killGroup(this.group);
    await this.#clearNetwork();
  }

  /** Removes what the host has set up in its network, which is gone when a machine loses its power: bridges, tunnels, and rules of a firewall. */
  async #clearNetwork(): Promise<void> {
    for (const type of ["vxlan", "bridge"]) {
      const links = ["ip", "-n", this.unique, "-brief", "link", "show", "type", type];
      for (const line of (await must(links)).split("\n").filter(Boolean)) {
        await must(["ip", "-n", this.unique, "link", "delete", line.split(/[\s@]/)[0]]);
      }
    }
    await must(["ip", "netns", "exec", this.unique, "nft", "flush", "ruleset"]);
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
