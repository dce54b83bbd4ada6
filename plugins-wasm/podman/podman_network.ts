import { Answer, Host, Item, Json, readFile, Step } from "../../plugin-pdk/assemblyscript/mod";
import { probe, probeExists } from "../_shared/probe";
import { forgetNetworkCommand } from "./aardvark";
import { ElasticSegment, elasticSuffix, subnetClaim } from "./elastic_segment";
import { FormerNames, observeFormerNames } from "./former_names";
import { Isolation } from "./isolation";
import { LocalNames } from "./local_names";
import { podmanName, runningMarker } from "./names";
import { overlayAttribute, overlayUnit } from "./network";
import { isSpanning, VxlanSegment } from "./vxlan";

/** Resource prefix for a podman network that an item owns. */
export const networkPrefix = "network:";

/** Resource prefix that records the options with which a network was created. */
const optionsPrefix = "other:network made:";

/** The podman network of a Network instance. */
export class Network {
  readonly isolation: Isolation;
  private readonly localNames: LocalNames;
  private formerNames: FormerNames[] = [];
  /** The steps that must precede the start of the network's unit. */
  private unitNeeds: string[] = [];
  private readonly name: string;
  private readonly unit: string;
  private readonly isElastic: bool;
  /** Set if the network can span hosts and is not being removed. */
  private readonly span: VxlanSegment | null;
  private isMissing: bool = false;
  /** Whether the network that this network replaces still exists, and whether it has no containers left. */
  private hasFormer: bool = false;
  private isFormerUnused: bool = false;
  /** Whether the unit's file exists although the network no longer spans hosts. */
  private hasObsoleteUnit: bool = false;
  private hasReleaseContainer: bool = false;

  constructor(readonly item: Item, private readonly host: Host) {
    const isElastic = item.claims.has(subnetClaim);
    const name = podmanName(item.name) + (isElastic ? elasticSuffix : "");
    this.isElastic = isElastic;
    this.name = name;
    this.isolation = new Isolation(item, host, name);
    this.localNames = new LocalNames(item, host, name);
    this.unit = `${item.name}.service`;
    let span: VxlanSegment | null = null;
    if (item.want != "absent" && isElastic) span = new ElasticSegment(item, host);
    else if (item.want != "absent" && isSpanning(item.properties)) {
      span = new VxlanSegment(item, host, item.properties);
    }
    if (span !== null && recordedMtu(item) > 0) span.mtu = recordedMtu(item);
    this.span = span;
    this.isMissing = !item.owns(networkPrefix + name);
    this.hasFormer = item.owns(networkPrefix + this.formerName);
    this.hasObsoleteUnit = this.isShrinking && readFile(`${host.units}/${this.unit}`) !== null;
  }

  /** Whether the network stays, but no longer needs the unit that it owns. */
  get isShrinking(): bool {
    const span = this.span;
    return this.item.want != "absent" && this.item.owns(`unit:${this.unit}`) &&
      (span === null || !span.needsUnit()) && !this.hasOtherOptions;
  }

  place(): Answer {
    return this.named().requires(
      isSpanning(this.item.properties) ? ["podman", "across_hosts"] : ["podman"],
    );
  }

  /**
   * Checks whether the network exists. Podman is queried only if the ledger lacks the network, or a container on it is
   * not running.
   */
  observe(others: Item[]): void {
    this.isolation.observe();
    let isKnown = !this.isMissing;
    for (let i = 0; i < others.length; i++) {
      if (others[i].want != "running" || others[i].owns(runningMarker)) continue;
      for (let r = 0; r < others[i].relations.length; r++) {
        if (others[i].relations[r].other.at("id").asText() == this.item.id) isKnown = false;
      }
    }
    this.isMissing = !isKnown && !probeExists(["podman", "network", "exists", this.name]);
    this.hasFormer = this.hasFormer &&
      probeExists(["podman", "network", "exists", this.formerName]);
    if (this.hasFormer) {
      const filter = `--filter=network=${this.formerName}`;
      const users = probe(["podman", "container", "ls", "--all", "--quiet", filter]);
      this.isFormerUnused = users.isOk && users.stdout.trim() == "";
    }
    this.localNames.observe(this.hasOverlay);
    this.formerNames = observeFormerNames(this.item, this.host);
    const span = this.span;
    if (span === null) return;
    if (this.isMissing && recordedMtu(this.item) == 0) span.observeMtu();
    span.observe();
  }

  /** Appends the steps that create the network, or update its VXLAN peers and names. */
  create(): void {
    const span = this.span;
    if (this.isMissing) {
      const before: string[] = span === null ? [] : span.freeSubnet();
      const options = this.options();
      const step = new Step(this.key, this.item.id, `create the network "${this.name}"`).owning(
        networkPrefix + this.name,
      )
        .owning(optionsPrefix + options.join(" ")).needingAll(before)
        .fix("If podman reports that the subnet is in use, choose another subnet");
      step.exec(
        ["podman", "network", "create"].concat(this.isolation.optionsFor(step)).concat(options)
          .concat([this.name]),
      );
    } else if (span !== null && !this.hasOtherOptions) span.update();
    this.isolation.change(this.isMissing ? [this.key] : []);
    if (this.isFormerUnused) this.removeNetwork(this.formerName);
    if (this.isMissing) this.unitNeeds = [this.key];
    let published = this.localNames.publish();
    if (span !== null && !this.hasOtherOptions) {
      const remote = span.publishNames(published.concat(this.unitNeeds));
      if (!span.isAttached) this.unitNeeds = this.unitNeeds.concat(remote);
      published = published.concat(remote);
    }
    this.localNames.withhold(published, this.item.id);
    for (let i = 0; i < this.formerNames.length; i++) this.formerNames[i].withdraw(published);
  }

  /** Returns the network's unit definition for the systemd plugin, or `null` if the network has no unit. */
  unitProperties(): Json | null {
    const span = this.span;
    const isThere = span !== null && span.needsUnit() || this.item.owns(`unit:${this.unit}`);
    if (!isThere || this.hasOtherOptions) return null;
    const text = span !== null && span.needsUnit() ? span.unitText() : "";
    const unit = Json.object().setText("path", `${this.host.units}/${this.unit}`)
      .setText("enabling", "link").setText("text", text);
    const properties = Json.object().set("unit", unit);
    return this.unitNeeds.length > 0
      ? properties.set("needs", Json.texts(this.unitNeeds))
      : properties;
  }

  /** @param unit The systemd plugin's answer for the network's unit. */
  report(unit: Json | null): Answer {
    const answer = this.named();
    if (this.isElastic) answer.attribute(overlayAttribute, Json.boolean(this.hasOverlay));
    if (this.isMissing) {
      return answer.phase("pending", "podman does not have the network yet").owned(this.item.owned);
    }
    if (this.hasOtherOptions) {
      return answer.owned(this.item.owned)
        .phase("failed", "podman cannot change the subnet, internal or across_hosts of a network")
        .fix("Rename the network: a new network then replaces this network");
    }
    const options = optionsPrefix + this.options().join(" ");
    const created: string[] = this.item.owns(networkPrefix + this.name)
      ? [networkPrefix + this.name, options]
      : [];
    const owned = created.concat(this.isolation.report(answer));
    if (this.hasFormer) owned.push(networkPrefix + this.formerName);
    if (this.hasObsoleteUnit) {
      owned.push(`unit:${this.unit}`);
      owned.push(`file:${this.host.units}/${this.unit}`);
    }
    if (unit === null || this.isShrinking) return answer.phase("ready").owned(owned);
    if (unit.has("fix")) answer.fix(unit.at("fix").asText());
    return answer.phase(unit.at("phase").asText(), unit.textOr("why", ""))
      .owned(owned.concat(unit.textsOr("owned", [])));
  }

  /** Checks whether an interrupted `releaseScript` has left its container on the network. */
  observeRemoval(): void {
    this.localNames.observe(false);
    this.hasReleaseContainer = this.item.owns(networkPrefix + this.name) &&
      probeExists(["podman", "container", "exists", `${this.name}.release`]);
  }

  /**
   * Appends the steps that remove the network.
   *
   * @param unit The systemd plugin's answer for the removal of the network's unit.
   */
  remove(unit: Json | null): Answer {
    const before: string[] = [];
    if (this.hasReleaseContainer || unit !== null && this.item.owns(networkPrefix + this.name)) {
      const unitSteps: string[] = unit === null ? [] : unit.objectOr("data").textsOr("steps", []);
      before.push(`release network ${this.name}`);
      new Step(before[0], this.item.id, `remove podman's firewall rules for "${this.name}"`).gated(
        "stop",
      )
        .needingAll(unitSteps).exec([
          "sh",
          "-ec",
          releaseScript,
          "release",
          this.name,
        ]);
    }
    this.removeNetwork(this.formerName);
    this.removeNetwork(this.name, before);
    this.isolation.remove();
    this.localNames.publish();
    return new Answer(this.item.id).phase("absent").owned([]);
  }

  /** Podman exits with 1 if the network is missing, and with 2 if it is still in use. */
  private removeNetwork(name: string, before: string[] = []): void {
    if (!this.item.owns(networkPrefix + name)) return;
    new Step(`remove network ${name}`, this.item.id, `remove the network "${name}"`)
      .gated("stop").needingAll(before).sole(networkPrefix + name).fix(
        `Remove the containers on the network; podman ps --all --filter network=${name} lists them. ` +
          "The agent then removes the network automatically",
      ).exec(["podman", "network", "rm", name], [1]);
    new Step(`forget names of ${name}`, this.item.id, `remove the DNS records of "${name}"`)
      .needingAll([`remove network ${name}`]).sole(networkPrefix + name).exec(
        forgetNetworkCommand(this.host, name),
      );
  }

  private get hasOverlay(): bool {
    const span = this.span;
    return this.isElastic && span !== null && span.needsUnit();
  }

  /** The name that the network had in podman if the property `elastic` has changed. */
  private get formerName(): string {
    return podmanName(this.item.name) + (this.isElastic ? "" : elasticSuffix);
  }

  /** Whether the existing network was created with different options. */
  private get hasOtherOptions(): bool {
    return this.item.want != "absent" && !this.isMissing &&
      this.item.owns(networkPrefix + this.name) &&
      !this.item.owns(optionsPrefix + this.options().join(" "));
  }

  private get key(): string {
    return `make network ${this.name}`;
  }

  private options(): string[] {
    const properties = this.item.properties;
    const options = properties.booleanOr("internal", false) ? ["--internal"] : [];
    const span = this.span;
    if (span !== null) return options.concat(span.options());
    const subnet = properties.textOr("subnet", "");
    return subnet.length > 0 ? options.concat([`--subnet=${subnet}`]) : options;
  }

  private named(): Answer {
    const answer = new Answer(this.item.id).attribute("network_name", Json.text(this.name));
    if (this.isElastic || this.item.attributes.has(overlayUnit)) {
      answer.attribute(overlayUnit, Json.text(this.isElastic ? this.unit : ""));
    }
    if (this.isElastic) return answer.attribute("subnet", this.item.claims.at(subnetClaim));
    return this.span === null ? answer : answer.attribute("unit", Json.text(this.unit));
  }
}

/**
 * Podman removes a network's firewall rules when a container leaves the bridge empty, which the VXLAN device has prevented. A container
 * that fails to start triggers that removal, with any firewall driver. A chain of nftables is named after the network's id, so a
 * network that was recreated has left its former chain too. The kernel refuses to delete a chain that is in use.
 */
const releaseScript =
  'root=$(mktemp -d); podman run --rm --replace "--name=$1.release" "--network=$1" --rootfs "$root" /none 2> /dev/null || :; podman rm --force --ignore "$1.release"; rm -rf --one-file-system "$root"; subnet=$(podman network inspect --format "{{range .Subnets}}{{.Subnet}}{{end}}" "$1" 2> /dev/null | tr . _); nft list chains inet 2> /dev/null | grep -owE "nv_[0-9a-f]+_${subnet%/*}_nm${subnet#*/}(_dnat)?" | xargs -rn 1 nft delete chain inet netavark 2> /dev/null || :';

/** Returns the MTU with which the network was created, or 0. Podman cannot change a network's MTU. */
function recordedMtu(item: Item): i32 {
  for (let i = 0; i < item.owned.length; i++) {
    const parts = item.owned[i].split("--opt=mtu=");
    if (parts.length > 1 && parts[0].startsWith(optionsPrefix)) return I32.parseInt(parts[1]);
  }
  return 0;
}
