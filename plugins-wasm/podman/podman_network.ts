import { Answer, exec, Host, Item, Json, panic, Step } from "../../plugin-pdk/assemblyscript/mod";
import { podmanName, runningMarker } from "./container";
import { supportsQuadlets } from "./container_file";
import { isSpanning, VxlanSegment } from "./vxlan";

/** Resource prefix for a podman network that an item owns. */
export const networkPrefix = "network:";

/** Resource prefix that records the options with which a network was created. */
const optionsPrefix = "other:network made:";

/** The podman network of a Network instance. */
export class Network {
  private readonly name: string;
  private readonly unit: string;
  /** Set if the network spans hosts and is not being removed. */
  private readonly span: VxlanSegment | null;
  private isMissing: bool = false;

  constructor(readonly item: Item, private readonly host: Host) {
    this.name = podmanName(item.name);
    this.unit = `${item.name}.service`;
    const spans = item.want != "absent" && isSpanning(item.properties);
    this.span = spans ? new VxlanSegment(item, host) : null;
    this.isMissing = !item.owns(networkPrefix + this.name);
  }

  place(): Answer {
    const commands = this.span === null ? ["podman"] : ["podman", "ip", "bridge"];
    return this.named().needsCommands(commands);
  }

  /**
   * Checks whether the network exists. Podman is queried only if the ledger lacks the network, or a container on it is
   * not running.
   */
  observe(others: Item[]): void {
    let isKnown = !this.isMissing;
    for (let i = 0; i < others.length; i++) {
      if (others[i].want != "running" || others[i].owns(runningMarker)) continue;
      for (let r = 0; r < others[i].relations.length; r++) {
        if (others[i].relations[r].other.at("id").asText() == this.item.id) isKnown = false;
      }
    }
    this.isMissing = !isKnown && !exec(["podman", "network", "exists", this.name]).isOk;
    const span = this.span;
    if (span === null) return;
    // Podman before 4.6 cannot be given the name of the bridge to use.
    if (this.isMissing && !supportsQuadlets(this.host)) {
      panic(
        `${this.item.id}: a network across hosts needs podman 4.6 or newer`,
        "Update podman on this host, or exclude the host for the network's containers with a Placement policy",
      );
    }
    span.observe();
  }

  /** Appends the steps that create the network, or update its VXLAN peers. */
  create(): void {
    const span = this.span;
    if (this.isMissing) {
      const before: string[] = span === null ? [] : span.freeSubnet();
      const options = this.options();
      new Step(this.key, this.item.id, `create the network "${this.name}"`).owning(
        networkPrefix + this.name,
      )
        .owning(optionsPrefix + options.join(" ")).needingAll(before)
        .fix("If podman reports that the subnet is in use, choose another subnet in the template")
        .exec(["podman", "network", "create"].concat(options).concat([this.name]));
    } else if (span !== null && !this.hasOtherOptions) span.updatePeers();
  }

  /** Returns the network's unit definition for the systemd plugin, or `null` if the network has no unit. */
  unitProperties(): Json | null {
    const span = this.span;
    const isThere = span !== null || this.item.owns(`unit:${this.unit}`);
    if (!isThere || this.hasOtherOptions) return null;
    const unit = Json.object().setText("path", `${this.host.units}/${this.unit}`)
      .setText("enabling", "link").setText("text", span === null ? "" : span.unitText());
    const properties = Json.object().set("unit", unit);
    return this.isMissing ? properties.set("needs", Json.texts([this.key])) : properties;
  }

  /** @param unit The systemd plugin's answer for the network's unit. */
  report(unit: Json | null): Answer {
    const answer = this.named();
    if (this.isMissing) {
      return answer.phase("pending", "podman does not have the network yet").owned(this.item.owned);
    }
    if (this.hasOtherOptions) {
      return answer.owned(this.item.owned)
        .phase("failed", "podman cannot change the subnet, internal or across_hosts of a network")
        .fix("Rename its node in the template: a new network then replaces this network");
    }
    const options = optionsPrefix + this.options().join(" ");
    const owned = this.item.owns(networkPrefix + this.name)
      ? [networkPrefix + this.name, options]
      : [];
    if (unit === null) return answer.phase("ready").owned(owned);
    if (unit.has("fix")) answer.fix(unit.at("fix").asText());
    return answer.phase(unit.at("phase").asText(), unit.textOr("why", ""))
      .owned(owned.concat(unit.textsOr("owned", [])));
  }

  /**
   * Appends the step that removes the network. Podman exits with 1 if the network is missing, and with 2 if it is still
   * in use.
   */
  remove(): Answer {
    const name = this.name;
    if (this.item.owns(networkPrefix + name)) {
      new Step(`remove network ${name}`, this.item.id, `remove the network "${name}"`)
        .gated("stop").sole(networkPrefix + name).fix(
          `Remove the containers on the network; podman ps --all --filter network=${name} lists them. ` +
            "The agent then removes the network automatically",
        ).exec(["podman", "network", "rm", name], [1]);
    }
    return new Answer(this.item.id).phase("absent").owned([]);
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
    return this.span === null ? answer : answer.attribute("unit", Json.text(this.unit));
  }
}
