import {
  Host,
  Item,
  Json,
  lookup,
  panic,
  plainValue,
  Query,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { podmanName } from "./names";
import { Subnet } from "./subnet";

/** The standard VXLAN UDP port (RFC 7348). */
const port = 4789;

/** The size of the VXLAN encapsulation between IPv6 hosts, which also suffices for IPv4. */
const overheadBytes = 70;

/** Jumbo frames are not used, because other hosts of the network may lack them. */
const hostMtuMax = 1500;

/**
 * The all-zero MAC address. Its forwarding entries list the hosts that receive broadcast and unknown-destination
 * packets.
 */
const floodMac = "00:00:00:00:00:00";

/** Whether a network spans several hosts. */
export function isSpanning(properties: Json): bool {
  return properties.booleanOr("across_hosts", false);
}

/**
 * This host's part of a cross-host network: a bridge for local containers, and a VXLAN device that links it to the
 * other hosts. A unit creates both. When a host joins or leaves, only the VXLAN's peer list changes.
 */
export class VxlanSegment {
  readonly unit: string;
  mtu: i32 = hostMtuMax - overheadBytes;
  protected readonly network: string;
  protected readonly subnet: Subnet;
  protected readonly id: u32;
  private readonly bridge: string;
  protected readonly vxlan: string;
  protected peers: string[] = [];
  /** The VXLAN device's current peers, or `null` if the device does not exist. */
  protected currentPeers: string[] | null = null;

  /** @param values The properties or claims that contain the `subnet`. */
  constructor(protected readonly item: Item, protected readonly host: Host, values: Json) {
    if (host.systemd == "none") {
      panic(`${item.id}: networks of containers need a host with systemd`);
    }
    if (host.systemd != "system") {
      panic(
        `${item.id}: a network across hosts needs an agent in system mode, under systemd`,
        "Remove across_hosts, or install the agent as root: khutulun seed --install",
      );
    }
    this.subnet = new Subnet(item.id, values);
    this.unit = `${item.name}.service`;
    this.network = podmanName(item.name);
    const id = networkId(item);
    this.id = id;
    // Use podman's bridge name prefix, so that firewall rules for podman's bridges also apply to this bridge.
    this.bridge = `podman-${id}`;
    this.vxlan = `vxlan-${id}`;
  }

  /** Whether the segment needs its unit. */
  needsUnit(): bool {
    return true;
  }

  /** Reads the network's other hosts and the VXLAN device's current peers. */
  observe(): void {
    const query = new Query();
    query.node = this.item.id.substring(0, this.item.id.lastIndexOf("-"));
    const parts = lookup(query);
    for (let i = 0; i < parts.length; i++) {
      const address = parts[i].address;
      const isOther = parts[i].host != this.host.id && this.canReach(address);
      if (isOther && !this.peers.includes(address)) this.peers.push(address);
    }
    this.peers.sort();
    this.observePeers();
  }

  /** Derives the MTU from the interface that has the host's address. */
  observeMtu(): void {
    if (this.host.address == "") return;
    const parts = probe(["ip", "address", "show", "to", this.host.address], ["prefix is expected"])
      .stdout.split(" mtu ");
    if (parts.length > 1) this.mtu = min(I32.parseInt(parts[1]), hostMtuMax) - overheadBytes;
  }

  /** A VXLAN device supports only one IP version. */
  protected canReach(address: string): bool {
    return address.length > 0 && address.includes(":") == this.host.address.includes(":");
  }

  protected observePeers(): void {
    const result = probe(["bridge", "fdb", "show", "dev", this.vxlan], ["Cannot find device"]);
    if (!result.isOk) return;
    const found: string[] = [];
    const lines = result.stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const words = lines[i].split(" ");
      const at = words.indexOf("dst");
      if (words[0] == floodMac && at > 0) found.push(words[at + 1]);
    }
    this.currentPeers = found;
  }

  /** Returns the options for `podman network create`. */
  options(): string[] {
    // Podman's DNS would resolve only this host's containers.
    return ["--disable-dns", `--interface-name=${this.bridge}`, `--opt=mtu=${this.mtu}`]
      .concat(this.subnetOptions());
  }

  protected subnetOptions(): string[] {
    const subnet = this.subnet;
    return [`--subnet=${subnet.text}`, `--ip-range=${subnet.rest}`, `--gateway=${subnet.gateway}`];
  }

  /** Returns the unit that creates the bridge and the VXLAN device. The systemd plugin adds the header. */
  unitText(): string {
    return this.unitWith(
      [
        // Ignore failure, because podman has already created the bridge if a container was started manually.
        `ExecStart=-ip link add name ${this.bridge} type bridge`,
        `ExecStart=ip address replace ${this.subnet.gateway}/${this.subnet.length} dev ${this.bridge}`,
        `ExecStart=${this.addVxlan()}`,
        `ExecStart=ip link set ${this.vxlan} master ${this.bridge} up`,
        `ExecStart=ip link set ${this.bridge} up`,
      ],
      this.peers,
      [`ExecStopPost=-ip link delete ${this.vxlan}`, `ExecStopPost=-ip link delete ${this.bridge}`],
    );
  }

  /** Returns the command line that creates the VXLAN device. */
  protected addVxlan(): string {
    // Without a local IPv6 address, the VXLAN device would use only IPv4.
    const local = this.host.address.includes(":") ? ` local ${this.host.address}` : "";
    return `ip link add name ${this.vxlan} mtu ${this.mtu} type vxlan id ${this.id} dstport ${port}${local}`;
  }

  protected unitWith(start: string[], peers: string[], stop: string[]): string {
    const lines = [
      "[Unit]",
      `Description=${plainValue(`${this.item.id} of ${this.item.service}`)}`,
      "After=network.target",
      "",
      "[Service]",
      "Type=oneshot",
      "RemainAfterExit=yes",
    ].concat(start);
    for (let i = 0; i < peers.length; i++) {
      lines.push(`ExecStartPost=${this.entry("append", peers[i]).join(" ")}`);
    }
    return lines.concat(stop).concat([
      "",
      "[Install]",
      "WantedBy=multi-user.target",
      "",
    ]).join("\n");
  }

  /**
   * Appends the step that removes the bridge's address, because podman rejects a subnet that is in use. Returns the
   * step's key.
   */
  freeSubnet(): string[] {
    if (this.currentPeers === null) return [];
    const key = `free subnet of ${this.bridge}`;
    new Step(
      key,
      this.item.id,
      `free the subnet ${this.subnet.text} so that podman can recreate the network`,
    )
      .exec(["ip", "address", "flush", "dev", this.bridge]);
    return [key];
  }

  /** Appends the steps that update the peer list of an existing VXLAN device. */
  update(): void {
    const known = this.currentPeers;
    if (known === null) return;
    // After the host's address has changed its IP version, the unit's restart replaces the device and its peers.
    if (known.length > 0 && !this.canReach(known[0])) return;
    for (let i = 0; i < this.peers.length; i++) {
      if (!known.includes(this.peers[i])) this.change("append", this.peers[i], "reach");
    }
    for (let i = 0; i < known.length; i++) {
      if (!this.peers.includes(known[i])) this.change("del", known[i], "forget");
    }
  }

  /** Appends the step that updates the DNS names of other hosts, and returns its key. */
  publishNames(_after: string[]): string[] {
    return [];
  }

  /** Whether the VXLAN device exists. */
  get isAttached(): bool {
    return this.currentPeers !== null;
  }

  private change(how: string, peer: string, verb: string): void {
    const why = how == "append"
      ? `add host ${peer} as a peer of ${this.item.id}`
      : `remove host ${peer} from the peers of ${this.item.id}`;
    new Step(`${verb} ${peer} by ${this.vxlan}`, this.item.id, why)
      .exec(this.entry(how, peer));
  }

  private entry(how: string, peer: string): string[] {
    return ["bridge", "fdb", how, floodMac, "dev", this.vxlan, "dst", peer];
  }
}

/**
 * Returns the VXLAN id, an FNV-1a hash of the network's name, so that all hosts agree on it. If two networks on one
 * host collide, Linux rejects the second device. Hosts outside a network receive none of its packets.
 */
function networkId(item: Item): u32 {
  const name = item.name.substring(0, item.name.lastIndexOf("-"));
  let hash: u32 = 2166136261;
  for (let i = 0; i < name.length; i++) hash = (hash ^ (name.charCodeAt(i) as u32)) * 16777619;
  return hash % 0xffffff + 1;
}
