import { Host, Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { quoteAll } from "../_shared/unit_syntax";
import { RemoteNames } from "./remote_names";
import { VxlanSegment } from "./vxlan";

/** The claim with the subnet of an elastic network. Without it, the network is a plain podman network. */
export const subnetClaim = "subnet";

/** The suffix of an elastic network's name in podman, so that it can replace a plain network while containers run. */
export const elasticSuffix = ".elastic";

/**
 * Attaches the VXLAN device `$1` to the bridge of podman's network `$0`. If no container runs, the script creates the
 * bridge with the address `$2`, as podman would. It pins the bridge's MAC address, which a new port could change.
 */
const attach = 'bridge=$(podman network inspect --format "{{.NetworkInterface}}" "$0"); ' +
  '[ -e "/sys/class/net/$bridge" ] || ip link add name "$bridge" type bridge; ' +
  'ip link set "$bridge" address "$(cat "/sys/class/net/$bridge/address")" up; ' +
  'echo 2 > "/proc/sys/net/ipv4/conf/$bridge/rp_filter"; ' +
  'ip address replace "$2" dev "$bridge"; ip link set "$1" master "$bridge" up';

/** Deletes the VXLAN device `$0`, and its bridge if no container uses the bridge. */
const detach = 'bridge=$(readlink -e "/sys/class/net/$0/master"); ip link delete "$0"; ' +
  '[ -z "$bridge" ] || [ -n "$(ls "$bridge/brif")" ] || ip link delete "${bridge##*/}"';

/**
 * This host's part of an elastic network. Podman manages the bridge and resolves the local names. While the network
 * has other hosts, a unit attaches a VXLAN device to the bridge and publishes the remote names. Containers do not
 * require that unit, so it is added and removed while they run.
 */
export class ElasticSegment extends VxlanSegment {
  /** Empty if the published names are current. */
  private newNames: string[] = [];

  constructor(item: Item, host: Host) {
    super(item, host, item.claims);
  }

  /** A host that is leaving keeps an existing overlay open, because its containers may still be running. */
  override needsUnit(): bool {
    return this.addressesOf("peers").length > 0 ||
      this.addressesOf("leavingPeers").length > 0 && this.item.owns(`unit:${this.unit}`);
  }

  override observe(): void {
    if (!this.needsUnit()) return;
    this.peers = this.addressesOf("peers").concat(this.addressesOf("leavingPeers"));
    this.observePeers();
    const lines = this.names.currentLines(this.network + elasticSuffix);
    if (this.names.has(lines)) return;
    this.newNames = this.names.withLeavingMembers(lines, this.network + elasticSuffix);
  }

  override options(): string[] {
    return [`--opt=mtu=${this.mtu}`].concat(this.subnetOptions());
  }

  /** The unit depends only on the graph. The agent applies reported changes without rewriting the unit. */
  override unitText(): string {
    const gateway = `${this.subnet.gateway}/${this.subnet.length}`;
    const network = this.network + elasticSuffix;
    return this.unitWith(
      [
        `ExecStart=${this.addVxlan()}`,
        `ExecStart=${quoteAll(["sh", "-ec", attach, network, this.vxlan, gateway])}`,
        `ExecStartPost=${quoteAll(this.names.bootCommand(this.names.wantedLines()))}`,
      ],
      this.addressesOf("peers"),
      [
        `ExecStopPost=-${quoteAll(this.names.command([]))}`,
        `ExecStopPost=-${quoteAll(["sh", "-c", detach, this.vxlan])}`,
      ],
    );
  }

  /** Stops the unit, which deletes the bridge of a network that was removed from podman. */
  override freeSubnet(): string[] {
    if (this.currentPeers === null) return [];
    const key = `free subnet of ${this.vxlan}`;
    const why = `free the subnet ${this.subnet.text} so that podman can recreate the network`;
    new Step(key, this.item.id, why).exec(["systemctl", "stop", this.unit]);
    return [key];
  }

  override publishNames(after: string[]): string[] {
    if (this.newNames.length == 0) return [];
    const id = this.item.id;
    const key = `publish names of ${id}`;
    new Step(key, id, `update the DNS names of other hosts on ${id}`).needingAll(after)
      .exec(this.names.command(this.newNames));
    return [key];
  }

  private get names(): RemoteNames {
    return new RemoteNames(this.item, this.host, this.id);
  }

  private addressesOf(key: string): string[] {
    const all = this.item.properties.objectOr("overlay").textsOr(key, []);
    const usable: string[] = [];
    for (let i = 0; i < all.length; i++) if (this.canReach(all[i])) usable.push(all[i]);
    return usable.sort();
  }
}
