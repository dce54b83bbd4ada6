/** A model of the network of root's running containers: netavark's rules, aardvark-dns, and `podman network reload`. */
import { parentOf } from "../../../core/base/mod.ts";
import type { FakeCommand, MemoryDisk } from "../../../core/sim/mod.ts";
import { idOf } from "./fake_podman.ts";

export interface NetworkedContainer {
  readonly name: string;
  /** A network has the subnet of its containers' addresses, with 24 bits. The network `podman` has no DNS. */
  readonly network: string;
  readonly address: string;
  readonly port?: number;
  readonly aliases?: readonly string[];
}

/** A port rule that no running container has added. */
export interface LeftRule {
  readonly driver: "nftables" | "iptables";
  readonly port: number;
  readonly address: string;
}

export const aardvarkFolder = "/run/containers/networks/aardvark-dns";
export const ipForwardPath = "/proc/sys/net/ipv4/ip_forward";

export class FakeNetavark {
  readonly containers = new Map<string, NetworkedContainer>();
  readonly internalNetworks = new Set<string>();
  /** The subnets and the container addresses that have rules. */
  readonly rules = new Set<string>();
  /** The subnets that have a chain. Netavark's nftables driver adds no rule for such a subnet. */
  readonly chains = new Set<string>();
  /** The port rules of a former driver or of a failed teardown, by handle. */
  readonly left = new Map<number, LeftRule>();
  /** The output of `iptables -S`. */
  filter = "-P INPUT ACCEPT\n-P FORWARD ACCEPT\n";
  readonly reloaded: string[] = [];
  reloadError?: string;
  /** The command lines that time out. */
  timesOut?: RegExp;
  /** Runs after each inspection of the containers. */
  onInspected?: () => void;
  /** The text of resolv.conf that the DNS server has read. */
  resolver = "";
  #serverPid = 700;
  #handles = 100;
  #disk!: MemoryDisk;

  constructor(private driver: "nftables" | "iptables") {}

  attach(disk: MemoryDisk): void {
    this.#disk = disk;
    this.write("/etc/resolv.conf", "nameserver 192.0.2.53\n");
    this.write("/run/containers/networks/ipam.db", "");
    if (this.driver === "iptables") return;
    this.write("/run/containers/networks/firewall/firewall-driver", this.driver);
  }

  write(path: string, text: string): void {
    this.#disk.makeDirectory(parentOf(path), 0o755, true);
    if (this.#disk.find(path)) this.#disk.remove(path);
    this.#disk.writeNew(path, new TextEncoder().encode(text), 0o644);
  }

  read(path: string): string {
    return this.#disk.texts()[path] ?? "";
  }

  start(container: NetworkedContainer): void {
    this.containers.set(container.name, container);
    this.write(resolvConfOf(container), this.read("/etc/resolv.conf"));
    this.#setUp(container);
  }

  get isServerRunning(): boolean {
    return this.read(`/proc/${this.#serverPid}/comm`) === "aardvark-dns\n";
  }

  /** @param successor The program that gets the server's pid. */
  killServer(successor?: string): void {
    if (successor) this.write(`/proc/${this.#serverPid}/comm`, `${successor}\n`);
    else this.#disk.remove(`/proc/${this.#serverPid}/comm`);
  }

  leave(rule: LeftRule): void {
    this.left.set(this.#handles++, rule);
  }

  /** Netavark records the new driver when the next container starts, and removes none of the former driver's rules. */
  changeDriver(driver: "nftables" | "iptables"): void {
    for (const { address, port } of this.containers.values()) {
      if (port && this.rules.has(address)) this.leave({ driver: this.driver, port, address });
    }
    this.rules.clear();
    this.chains.clear();
    this.driver = driver;
    this.write("/run/containers/networks/firewall/firewall-driver", driver);
  }

  flushRuleset(): void {
    this.left.clear();
    this.rules.clear();
    this.chains.clear();
  }

  get commands(): Record<string, FakeCommand> {
    const commands: Record<string, FakeCommand> = {
      podman: (argv) => this.#podman(argv),
      iptables: (argv) => this.#iptables(argv),
      nft: (argv) => this.#nft(argv),
      rm: ([, , path]) => (this.#disk.remove(path), {}),
      grep: ([, , pattern]) => ({
        stdout: Object.entries(this.#disk.texts())
          .filter(([path, text]) => path.startsWith("/etc/") && RegExp(pattern, "m").test(text))
          .map(([path]) => `${path}\n`).join(""),
      }),
      sh: ([, , , verb, ...words]) => this.#script(verb, words),
    };
    return Object.fromEntries(
      Object.entries(commands).map(([name, run]): [string, FakeCommand] => [
        name,
        (argv, ...rest) =>
          this.timesOut?.test(argv.join(" "))
            ? { exit: undefined, failure: "timeout" }
            : run(argv, ...rest),
      ]),
    );
  }

  #podman([, kind, verb, , format, ...names]: readonly string[]): ReturnType<FakeCommand> {
    if (kind === "network") return { stdout: this.#listNetworks() };
    if (verb === "ls") return { stdout: [...this.containers.keys()].join("\n") };
    if (!format.includes("println .IPAddress")) return this.#inspect(names);
    return { stdout: names.map((each) => `${this.containers.get(each)!.address}\n`).join("") };
  }

  #iptables(argv: readonly string[]): ReturnType<FakeCommand> {
    if (!argv.includes("-D")) {
      return { stdout: argv.includes("nat") ? this.#listNat() : this.filter };
    }
    const text = `-A ${argv.slice(5).join(" ")}\n`;
    const found = this.#leftOf("iptables").find(([, rule]) => iptablesRule(rule) === text);
    return found && this.left.delete(found[0]) ? {} : { exit: 1, stderr: "iptables: Bad rule\n" };
  }

  #leftOf(driver: LeftRule["driver"]): [number, LeftRule][] {
    return [...this.left].filter(([, rule]) => rule.driver === driver);
  }

  #portOf(address: string): number {
    return this.containers.values().find((each) => each.address === address)?.port ?? 8080;
  }

  #script(verb: string, words: readonly string[]): ReturnType<FakeCommand> {
    if (verb === "reload-dns") this.resolver = this.read("/etc/resolv.conf");
    else if (verb !== "reload") {
      const [name, ...aliases] = words[2].split(",");
      const suffix = verb === "withhold" ? ".withheld" : "";
      this.setNames(name, aliases.map((each) => each + suffix));
    } else {
      const chosen = [...this.containers.values()].filter(({ name }) =>
        words.some((each) => each.startsWith(idOf(name)))
      );
      this.reloaded.push(...chosen.map(({ name }) => name));
      if (this.reloadError) return { exit: 125, stderr: `${this.reloadError}\n` };
      for (const each of chosen) this.#setUp(each);
    }
    return {};
  }

  /** Replaces the container's line in the DNS server's file. */
  setNames(name: string, aliases: readonly string[]): void {
    const { address, network } = this.containers.get(name)!;
    const path = `${aardvarkFolder}/${network}`;
    const others = (this.read(path) || "gateway\n").replace(RegExp(`${idOf(name)}.*\n`), "");
    this.write(path, `${others}${idOf(name)} ${address}  ${[name, ...aliases].join(",")}\n`);
  }

  #setUp({ address, aliases = [], name, network, port }: NetworkedContainer): void {
    if (!this.internalNetworks.has(network)) {
      const subnet = address.replace(/\d+$/, "0/24");
      if (this.driver === "iptables" || !this.chains.has(subnet)) this.rules.add(subnet);
      this.chains.add(subnet);
      if (port) this.rules.add(address);
      this.write(ipForwardPath, "1\n");
    }
    if (network === "podman") return;
    this.setNames(name, aliases);
    // Netavark starts the server only if it cannot signal the process in the pid file.
    if (this.read(`/proc/${this.read(`${aardvarkFolder}/aardvark.pid`)}/comm`) !== "") return;
    this.write(`${aardvarkFolder}/aardvark.pid`, `${++this.#serverPid}`);
    this.write(`/proc/${this.#serverPid}/comm`, "aardvark-dns\n");
    this.resolver = this.read("/etc/resolv.conf");
  }

  #inspect(names: readonly string[]): ReturnType<FakeCommand> {
    const found = names.flatMap((each) => this.containers.get(each) ?? []);
    const stdout = found.map((each) => {
      const { address: IPAddress, aliases: Aliases = [], name, network, port } = each;
      const ports = { "80/tcp": port ? [{ HostIp: "", HostPort: `${port}` }] : null };
      const networks = { [network]: { IPAddress, IPPrefixLen: 24, Aliases } };
      const facts = { name, id: idOf(name), runs: true, pid: 900, mode: "bridge", dns: [] };
      return `${JSON.stringify({ ...facts, resolvConf: resolvConfOf(each), ports, networks })}\n`;
    }).join("");
    this.onInspected?.();
    if (found.length === names.length) return { stdout };
    return { exit: 125, stdout, stderr: "Error: no such container\n" };
  }

  #listNetworks(): string {
    return [...new Set(this.containers.values().map(({ network }) => network))]
      .map((it) => `${it} bridge ${this.internalNetworks.has(it)} ${it !== "podman"} map[]\n`)
      .join("");
  }

  #listNat(): string {
    return [...this.driver === "iptables" ? this.rules : []].map((each) =>
      each.includes("/")
        ? `-A POSTROUTING -s ${each} -j NETAVARK-1D8721804F16F\n`
        : iptablesRule({ address: each, port: this.#portOf(each) })
    ).concat(this.#leftOf("iptables").map(([, rule]) => iptablesRule(rule))).join("");
  }

  #nft(argv: readonly string[]): ReturnType<FakeCommand> {
    const chainOf = (subnet: string) =>
      `nv_2f259bab_${subnet.replaceAll(".", "_").replace("/", "_nm")}`;
    if (argv[1] === "delete") {
      this.chains.delete([...this.chains].find((each) => chainOf(each) === argv.at(-1))!);
      return {};
    }
    if (argv[1].startsWith("delete rule")) {
      for (const [, handle] of argv[1].matchAll(/handle (\d+)/g)) this.left.delete(Number(handle));
      return {};
    }
    const isUsed = this.driver === "nftables";
    const left = this.#leftOf("nftables");
    if (!(isUsed && this.chains.size > 0) && left.length === 0) {
      return { exit: 1, stderr: "Error: No such file or directory\n" };
    }
    const isTable = argv[2].startsWith("list table");
    const rules = [...isUsed ? this.rules : []].map((each) =>
      each.includes("/")
        ? `\t\tip saddr ${each} jump ${chainOf(each)}\n`
        : isTable
        ? nftablesRule({ address: each, port: this.#portOf(each) }, 1)
        : ""
    );
    const chains = [...isTable ? this.chains : []].map((it) => `\tchain ${chainOf(it)} {\n\t}\n`);
    if (!isTable) return { stdout: rules.join("") };
    const leftRules = left.map(([handle, rule]) => nftablesRule(rule, handle));
    return { stdout: ["\tchain nv_2f259bab_dnat {\n", ...leftRules, ...rules, ...chains].join("") };
  }
}

function iptablesRule({ address, port }: Omit<LeftRule, "driver">): string {
  return `-A NETAVARK-DN-1D8721804F16F -p tcp -m tcp --dport ${port} -j DNAT --to-destination ${address}:80\n`;
}

function nftablesRule({ address, port }: Omit<LeftRule, "driver">, handle: number): string {
  return `\t\ttcp dport ${port} dnat ip to ${address}:80 # handle ${handle}\n`;
}

function resolvConfOf({ name }: NetworkedContainer): string {
  return `/run/containers/storage/overlay-containers/${idOf(name)}/userdata/resolv.conf`;
}
