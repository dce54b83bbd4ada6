/** A lab host with its own kernel, page cache and clock. The kernel runs as a process, so the machine needs no KVM. */
import { shellQuote } from "../../core/base/mod.ts";
import { must, startDetached } from "./command.ts";
import { shellAddress } from "./guest_units.ts";
import { type HostContext, LabHost, loginEnvironment } from "./lab_host.ts";
import { killGroup, removeGroup } from "./reap.ts";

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

export abstract class GuestHost extends LabHost {
  protected readonly image: string;

  /** @param image The path of the disk image. */
  constructor(context: HostContext, number: number, image: string) {
    super(context, number);
    this.image = image;
  }

  /** Whether the folder of a kept host belongs to a host with its own kernel. */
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
    await must(["cp", "--sparse=always", this.image, `${this.folder}/files/disk.raw`]);
    await Deno.writeTextFile(`${this.context.shared}/.hosts`, this.hostsFile);
    await this.createNetwork([
      ...["link add lan up type bridge", "link set eth0 master lan"],
      ...["tuntap add tap0 mode tap", "link set tap0 master lan gso_max_segs 1 up"],
      ...["tuntap add tap1 mode tap", "link set tap1 gso_max_segs 1 up"],
      `address add ${shellAddress.replace(/\d+$/, "1")}/30 dev tap1`,
    ]);
  }

  /** Returns the command that runs the kernel with these parameters, and with `tap0` and `tap1` at these MAC addresses. */
  protected abstract kernelCommand(
    parameters: readonly string[],
    macs: readonly string[],
  ): string[];

  override async start(): Promise<void> {
    await removeGroup(this.group);
    await Deno.mkdir(this.group);
    const macs = [`52:54:00:77:00:0${this.name.slice(1)}`, "52:54:00:77:01:01"];
    const parameters = [
      ...["rw", "systemd.show_status=0", `systemd.hostname=${this.name}`],
      ...[`lab.address=${this.address}`, `lab.gateway=${this.gateway}`],
    ];
    const script = `echo $$ > ${this.group}/cgroup.procs && exec "$@" >>${this.consolePath} 2>&1`;
    startDetached([
      ...["sh", "-c", script, "sh", "ip", "netns", "exec", this.resourceName],
      ...this.kernelCommand(parameters, macs),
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
