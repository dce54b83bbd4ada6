/** The running containers and pods of all services on this host, as podman reports them. */
import { Json, parseJson } from "../../../plugin-pdk/assemblyscript/mod";
import { noSuchContainer, probe } from "../../_shared/probe";
import { podmanName, runningMarker } from "../names";
import { podPrefix } from "../pod";
import { Redirect } from "./port_rules";

const containerFormat = '{"name":{{json .Name}},"id":{{json .ID}},"runs":{{json .State.Running}},' +
  '"pid":{{json .State.Pid}},"mode":{{json .HostConfig.NetworkMode}},"dns":{{json .HostConfig.Dns}},' +
  '"resolvConf":{{json .ResolvConfPath}},"ports":{{json .NetworkSettings.Ports}},' +
  '"networks":{{json .NetworkSettings.Networks}}}';

const networkFormat = "{{.Name}} {{.Driver}} {{.Internal}} {{.DNSEnabled}} {{.Options}}";

/** A container's interface on a bridge that podman manages. */
export class Attachment {
  readonly address: string;
  readonly subnet: string;
  /** The names that a reload gives to the container. */
  readonly aliases: string[];

  constructor(
    readonly network: string,
    readonly isRouted: bool,
    readonly hasDns: bool,
    facts: Json,
  ) {
    const address = facts.textOr("IPAddress", "");
    this.address = address;
    this.subnet = subnetOf(address, facts.integerOr("IPPrefixLen", 32) as u32);
    this.aliases = facts.textsOr("Aliases", []);
  }

  hasInSubnet(address: string): bool {
    return subnetOf(address, U32.parseInt(this.subnet.split("/")[1])) == this.subnet;
  }
}

/** A pod is represented by its infra container, which has the network. */
export class RunningContainer {
  readonly id: string;
  readonly pid: i64;
  readonly isOnBridge: bool;
  /** The published IPv4 ports. */
  readonly redirects: Redirect[];
  /** The container's copy of resolv.conf. Empty if the container has its own DNS servers, or shares another container's. */
  readonly resolvConf: string;
  readonly attachments: Attachment[] = [];

  /** @param name The name of the container or pod. */
  constructor(readonly name: string, readonly owner: Owner, facts: Json) {
    const mode = facts.textOr("mode", "");
    this.id = facts.at("id").asText();
    this.pid = facts.at("pid").asInteger();
    this.isOnBridge = mode == "bridge";
    this.redirects = redirectsOf(facts.objectOr("ports"));
    const hasCopy = (mode == "bridge" || mode == "host") && facts.textsOr("dns", []).length == 0;
    this.resolvConf = hasCopy ? facts.textOr("resolvConf", "") : "";
  }

  get publishesPorts(): bool {
    return this.redirects.length > 0;
  }

  /** Whether the host forwards packets for the container. */
  get isRouted(): bool {
    return this.attachments.some((each: Attachment) => each.isRouted);
  }

  /** Whether the container uses podman's DNS server. */
  get hasDns(): bool {
    return this.attachments.some((each: Attachment) => each.hasDns);
  }
}

/** The item that owns a container. */
export class Owner {
  /** @param unit The resource id of the item's unit, which identifies the item. */
  constructor(readonly unit: string, readonly isMarkedRunning: bool, readonly isPod: bool) {}

  get name(): string {
    return podmanName(this.unit.slice("unit:".length, -".service".length));
  }
}

/** @param owners The resources of each item. */
export function readRunningContainers(owners: Json[]): RunningContainer[] {
  const byName = ownersByContainer(owners);
  if (byName.size == 0) return [];
  const inspect = ["podman", "container", "inspect", "--format", containerFormat];
  const lines = probe(inspect.concat(byName.keys()), noSuchContainer).stdout.split("\n");
  if (lines[0] == "") return [];
  const networks = readBridgeNetworks();
  const containers: RunningContainer[] = [];
  for (let i = 0; i < lines.length; i++) {
    if (!lines[i].startsWith("{")) continue;
    const facts = parseJson(lines[i]);
    const name = facts.at("name").asText();
    if (!facts.at("runs").asBoolean() || !byName.has(name)) continue;
    const container = new RunningContainer(byName.get(name).name, byName.get(name), facts);
    const joined = facts.objectOr("networks");
    const names = joined.keys();
    for (let n = 0; container.isOnBridge && n < names.length; n++) {
      const settings = joined.at(names[n]);
      if (!networks.has(names[n]) || settings.textOr("IPAddress", "") == "") continue;
      const words = networks.get(names[n]);
      container.attachments.push(
        new Attachment(names[n], words[2] == "false", words[3] == "true", settings),
      );
    }
    containers.push(container);
  }
  return containers;
}

/** Returns the IPv4 addresses of all containers on the host, including those that are not Khutulun's. */
export function readAllAddresses(): string[] {
  const ids = probe(["podman", "container", "ls", "--all", "--quiet"]).stdout.trim();
  if (ids == "") return [];
  const format = "{{range .NetworkSettings.Networks}}{{println .IPAddress}}{{end}}";
  const inspect = ["podman", "container", "inspect", "--format", format];
  return probe(inspect.concat(ids.split("\n")), noSuchContainer).stdout.split("\n");
}

export function unitsOf(containers: RunningContainer[]): string[] {
  return containers.map<string>((each: RunningContainer): string => each.owner.unit);
}

function ownersByContainer(owners: Json[]): Map<string, Owner> {
  const byName = new Map<string, Owner>();
  for (let i = 0; i < owners.length; i++) {
    const owned = owners[i].asTexts();
    const isPod = owned.some((each: string) => each.startsWith(podPrefix));
    for (let n = 0; n < owned.length; n++) {
      if (!owned[n].startsWith("unit:") || !owned[n].endsWith(".service")) continue;
      const owner = new Owner(owned[n], owned.includes(runningMarker), isPod);
      byName.set(isPod ? `${owner.name}-infra` : owner.name, owner);
    }
  }
  return byName;
}

/** Returns the words of `networkFormat` by network. */
function readBridgeNetworks(): Map<string, string[]> {
  const lines = probe(["podman", "network", "ls", "--format", networkFormat]).stdout.split("\n");
  const networks = new Map<string, string[]>();
  for (let i = 0; i < lines.length; i++) {
    const words = lines[i].split(" ");
    const isManaged = words.length > 3 && words[1] == "bridge" &&
      !lines[i].includes("mode:unmanaged");
    if (isManaged) networks.set(words[0], words);
  }
  return networks;
}

/** @param ports For example, `{"80/tcp": [{"HostIp": "", "HostPort": "8080"}]}`. */
function redirectsOf(ports: Json): Redirect[] {
  const redirects: Redirect[] = [];
  const keys = ports.keys();
  for (let i = 0; i < keys.length; i++) {
    const found = ports.find(keys[i]);
    if (found === null) continue;
    const parts = keys[i].split("/");
    const bindings = found.asList();
    for (let n = 0; n < bindings.length; n++) {
      const address = bindings[n].textOr("HostIp", "");
      if (address.includes(":")) continue;
      const hostPort = `${parts[1]}/${bindings[n].textOr("HostPort", "")}`;
      redirects.push(new Redirect(address, hostPort, I32.parseInt(parts[0])));
    }
  }
  return redirects;
}

function subnetOf(address: string, length: u32): string {
  const octets = address.split(".");
  let bits: u32 = 0;
  for (let i = 0; i < octets.length; i++) bits = bits << 8 | I32.parseInt(octets[i]) as u32;
  bits = bits >> (32 - length) << (32 - length);
  return `${bits >> 24}.${bits >> 16 & 255}.${bits >> 8 & 255}.${bits & 255}/${length}`;
}
