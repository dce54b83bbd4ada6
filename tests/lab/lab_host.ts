/** The parts that container hosts and hosts with their own kernel share: a name, a network namespace and a control group. */
import { shellLine } from "../../core/base/mod.ts";
import { type CommandResult, must, run } from "./command.ts";
import { addressOf, type Laboratory } from "./laboratory.ts";
import { cgroupRoot } from "./machine.ts";
import { reap } from "./reap.ts";

/** The lab that a host belongs to, and the host's read-only root file system (`ensureRoot()`). */
export type HostContext = Omit<Laboratory, "lock"> & { readonly root: string };

export const bootMsMax = 180_000;

/** The hosts' `/etc/hosts` lists this many hosts. */
export const hostsMax = 5;

/** The environment of a root login. */
export const loginEnvironment: readonly string[] = [
  "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  ...["HOME=/root", "USER=root", "LANG=C.UTF-8", "TERM=dumb"],
];

/** All resources of a host are below `folder` or have `unique` in their names, so that `reap()` finds them. */
export abstract class LabHost {
  readonly name: string;
  readonly address: string;
  protected readonly context: HostContext;
  protected readonly folder: string;
  protected readonly resourceName: string;
  protected readonly group: string;

  constructor(context: HostContext, number: number) {
    this.name = `h${number}`;
    this.address = addressOf(context.number, number);
    this.context = context;
    this.folder = `${context.folder}/${this.name}`;
    this.resourceName = `${context.prefix}-${this.name}`;
    this.group = `${cgroupRoot}/${this.resourceName}`;
  }

  /** Creates the host's disk and network, without booting it. `diskSize` is in the form of truncate(1). */
  abstract create(diskSize?: string): Promise<void>;

  /** Boots the host, and returns when systemd has finished starting units. */
  abstract start(): Promise<void>;

  /** Cuts the power. */
  abstract kill(): Promise<void>;

  /** Returns a command that runs `argv` as root in the host. */
  abstract enterCommand(argv: readonly string[]): Promise<string[]>;

  protected abstract isUp(): Promise<boolean>;

  /** Runs a command as root in the host. */
  async exec(argv: readonly string[], timeoutMs = 60_000): Promise<CommandResult> {
    return await run(await this.enterCommand(argv), { timeoutMs });
  }

  /** Runs a command as a user in the host, inside the user's own systemd manager. */
  async execAs(user: string, argv: readonly string[], timeoutMs = 60_000): Promise<CommandResult> {
    // The command is in a variable, because systemd changes "$" in the arguments of a transient service if it reloads before the start.
    return await this.exec([
      ...["systemd-run", "--user", `--machine=${user}@.host`, "--quiet", "--collect"],
      `--setenv=LAB_COMMAND=unset LAB_COMMAND; exec ${shellLine(argv)}`,
      ...["--pipe", "--wait", "--", "/bin/bash", "-c", "source <(printenv LAB_COMMAND)"],
    ], timeoutMs);
  }

  /** Shuts the host down cleanly and boots it again. */
  async reboot(): Promise<void> {
    await this.exec(["systemctl", "poweroff"]);
    await this.revive(bootMsMax);
  }

  /** Waits until the host has shut itself down, and boots it: a container that reboots only exits. */
  async revive(withinMs = 3 * bootMsMax): Promise<void> {
    const deadline = performance.now() + withinMs;
    while (await this.isUp() && performance.now() < deadline) await sleep(50);
    await this.kill();
    await this.start();
  }

  /** Replaces the host with a new machine that has the same name and address. */
  async replace(): Promise<void> {
    await this.destroy();
    await this.create();
    await this.start();
  }

  /** Freezes all processes. The kernel of a container host still answers pings and accepts connections. */
  async pause(): Promise<void> {
    await Deno.writeTextFile(`${this.group}/cgroup.freeze`, "1");
  }

  async resume(): Promise<void> {
    await Deno.writeTextFile(`${this.group}/cgroup.freeze`, "0");
  }

  /** Starves the host of CPU: its processes run for 30 ms in each second. Unlike a busy loop, this slows no other host. */
  async starve(durationMs: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 1000) {
      await this.pause();
      await sleep(970);
      await this.resume();
      await sleep(30);
    }
  }

  /** Disconnects the host from the network. */
  async cut(): Promise<void> {
    await must(["ip", "link", "set", this.resourceName, "down"]);
  }

  async heal(): Promise<void> {
    await must(["ip", "link", "set", this.resourceName, "up"]);
  }

  /** Removes the host while the lab continues. */
  async destroy(): Promise<void> {
    await reap(this.folder, this.resourceName);
  }

  protected get gateway(): string {
    return this.address.replace(/\d+$/, "1");
  }

  /** The text of the host's `/etc/hosts`. */
  protected get hostsFile(): string {
    const numbers = Array.from({ length: hostsMax }, (_, index) => index + 1);
    const lines = numbers.map((each) => `${addressOf(this.context.number, each)} h${each}\n`);
    return `127.0.0.1 localhost\n${lines.join("")}`;
  }

  /** Creates a network namespace whose `eth0` is on the lab's bridge, then runs the `ip` commands in that namespace. */
  protected async createNetwork(commands: readonly string[]): Promise<void> {
    const name = this.resourceName;
    const lines = [
      `netns add ${name}`,
      `link add ${name} type veth peer name eth0 netns ${name}`,
      `link set ${name} master ${this.context.prefix} up`,
      ...["link set lo up", "link set eth0 up", ...commands].map((each) => `-n ${name} ${each}`),
    ];
    for (const line of lines) await must(["ip", ...line.split(" ")]);
  }

  /** Waits until `isListening()` is true and systemd has finished the boot. Throws with the end of the console's log. */
  protected async waitForBoot(isListening: () => Promise<boolean>, pollMs: number): Promise<void> {
    const deadline = performance.now() + bootMsMax;
    while (performance.now() < deadline) {
      if (await isListening() && await this.hasBooted()) return;
      await sleep(pollMs);
    }
    const log = await Deno.readTextFile(this.consolePath).catch(() => "");
    throw new Error(`Host ${this.name} did not boot:\n${log.split("\n").slice(-15).join("\n")}`);
  }

  protected async hasBooted(): Promise<boolean> {
    const { stdout } = await this.exec(["systemctl", "is-system-running", "--wait"]);
    return /^(running|degraded)/.test(stdout);
  }

  protected get consolePath(): string {
    return `${this.folder}/console.log`;
  }
}

/** Creates the hosts and boots them concurrently. */
export async function boot(hosts: readonly LabHost[], diskSize?: string): Promise<void> {
  for (const host of hosts) await host.create(diskSize);
  await Promise.all(hosts.map((host) => host.start()));
}

function sleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
