/**
 * A lab host with its own kernel, page cache and clock, for scenarios with real NFS. User-Mode Linux runs the kernel as a process, so
 * the machine needs neither KVM nor an NFS module.
 */
import { shellQuote } from "../../core/base/mod.ts";
import { must, startDetached } from "./command.ts";
import { type HostContext, LabHost, loginEnvironment } from "./lab_host.ts";
import { killGroup, removeGroup } from "./reap.ts";
import { shellAddress } from "./uml_image.ts";

/**
 * Runs `$4…` in the root file system `$1`, because the kernel needs the C library of its own Debian. The host's folder `$2` and the
 * shared folder `$3` appear below `/mnt`.
 */
const chrootScript = `
set -eu
root=$2/root
mount -t overlay root -o "lowerdir=$1" "$root"
mount --rbind /dev "$root/dev"
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/tmp"
mount --bind "$2/files" "$root/mnt"
mount --bind "$3" "$root/mnt/shared"
shift 3
exec chroot "$root" env TMPDIR=/tmp "$@"
`;

/** Sends the command `$1` to the host's shell. A marker ends the output, because a daemon may keep the connection open. */
const clientScript = `
exec 3<>/dev/tcp/${shellAddress}/23 || exit 255
printf '%s </dev/null; echo "=exit=$?"; exit\\n' "$1" >&3
while IFS= read -r line <&3; do
  if [[ $line =~ ^(.*)=exit=([0-9]+)$ ]]; then printf %s "\${BASH_REMATCH[1]}"; exit "\${BASH_REMATCH[2]}"; fi
  printf '%s\\n' "$line"
done
exit 255
`;

export class UmlHost extends LabHost {
  readonly #image: string;

  /** @param image The result of `ensureUmlImage()`. */
  constructor(context: HostContext, number: number, image: string) {
    super(context, number);
    this.#image = image;
  }

  /** Whether the folder of a kept host belongs to a User-Mode Linux host. */
  static isAt(folder: string): Promise<boolean> {
    return Deno.stat(`${folder}/files/disk.raw`).then(() => true, () => false);
  }

  /**
   * The second interface carries the lab's commands, so that they also work while the host is disconnected by `cut()`.
   */
  override async create(): Promise<void> {
    for (const name of ["root", "files/shared"]) {
      await Deno.mkdir(`${this.folder}/${name}`, { recursive: true });
    }
    await must(["cp", "--sparse=always", this.#image, `${this.folder}/files/disk.raw`]);
    await Deno.writeTextFile(`${this.context.shared}/.hosts`, this.hostsFile);
    await this.createNetwork([
      ...["link add lan up type bridge", "link set eth0 master lan"],
      ...["tuntap add tap0 mode tap", "link set tap0 master lan gso_max_segs 1 up"],
      ...["tuntap add tap1 mode tap", "link set tap1 gso_max_segs 1 up"],
      `address add ${shellAddress.replace(/\d+$/, "1")}/30 dev tap1`,
    ]);
  }

  override async start(): Promise<void> {
    await removeGroup(this.group);
    await Deno.mkdir(this.group);
    const mac = `52:54:00:77:00:0${this.name.slice(1)}`;
    startDetached([
      ...[
        "sh",
        "-c",
        `echo $$ > ${this.group}/cgroup.procs && exec "$@" >>${this.consolePath} 2>&1`,
      ],
      ...[
        "sh",
        "ip",
        "netns",
        "exec",
        this.resourceName,
        "unshare",
        "--mount",
        "sh",
        "-c",
        chrootScript,
      ],
      ...["sh", this.context.root, this.folder, this.context.shared],
      ...[
        "linux.uml",
        "mem=1024M",
        "ubd0=/mnt/disk.raw",
        "root=/dev/ubda",
        "rw",
        "hostfs=/mnt/shared",
      ],
      ...["uml_dir=/tmp", "con=null", "con0=null,fd:1", "systemd.show_status=0"],
      `vec0:transport=tap,ifname=tap0,mac=${mac}`,
      "vec1:transport=tap,ifname=tap1,mac=52:54:00:77:01:01",
      `systemd.hostname=${this.name}`,
      ...[`lab.address=${this.address}`, `lab.gateway=${this.gateway}`],
    ]);
    await this.waitForBoot(async () => (await this.exec(["true"], 5_000)).exit === 0, 500);
  }

  /** The boot never finishes while systemd waits for a share whose server is down, so that wait counts as booted too. */
  protected override async hasBooted(): Promise<boolean> {
    const script = "systemctl is-system-running; systemctl list-jobs --no-legend";
    const { stdout } = await this.exec(["sh", "-c", script]);
    return /^(running|degraded)|khutulun\S*\.mount +start +running/.test(stdout);
  }

  /** Simulates a power loss: the page cache is lost, and peers get no response. */
  override async kill(): Promise<void> {
    await killGroup(this.group);
  }

  override enterCommand(argv: readonly string[]): Promise<string[]> {
    const command = ["env", "--ignore-environment", ...loginEnvironment, ...argv]
      .map(shellQuote).join(" ");
    const client = ["bash", "-c", clientScript, "bash", command];
    return Promise.resolve(["ip", "netns", "exec", this.resourceName, ...client]);
  }

  protected override async isUp(): Promise<boolean> {
    const events = await Deno.readTextFile(`${this.group}/cgroup.events`).catch(() => "");
    return events.includes("populated 1");
  }
}
