import { Json } from "./json";
import { panic } from "./panic";

/** The host to which the call applies. */
export class Host {
  readonly id: string;
  /** `system` or `user`. */
  readonly mode: string;
  /** Which systemd manager runs the units: `system`, `user`, or `none`. */
  readonly systemd: string;
  readonly address: string;
  readonly units: string;
  /** Whether units must be linked into the manager's own directories. */
  readonly unitsLinked: bool;
  /** The directory for podman quadlet files. Empty if the host has no such directory. */
  readonly quadlets: string;
  readonly data: string;
  readonly runtime: string;
  readonly logs: string;
  /**
   * A directory on shared storage, in which files under the item's name follow the item to any host. Empty in contract
   * 1.
   */
  readonly kept: string;
  readonly facts: Json;
  /** The other hosts of the cluster, including hosts that are down. Empty in contract 1. */
  readonly peers: Peer[] = [];

  constructor(json: Json) {
    this.id = json.at("id").asText();
    this.mode = json.at("mode").asText();
    this.systemd = json.at("systemd").asText();
    this.address = json.at("address").asText();
    const paths = json.at("paths");
    this.units = paths.at("units").asText();
    this.unitsLinked = paths.at("unitsLinked").asBoolean();
    this.quadlets = paths.textOr("quadlets", "");
    this.data = paths.at("data").asText();
    this.runtime = paths.at("runtime").asText();
    this.logs = paths.at("logs").asText();
    this.kept = paths.textOr("kept", "");
    this.facts = json.objectOr("facts");
    const peers = json.find("peers");
    const hosts: Json[] = peers === null ? [] : peers.asList();
    for (let i = 0; i < hosts.length; i++) this.peers.push(new Peer(hosts[i]));
  }
}

/** Another host of the cluster. */
export class Peer {
  readonly id: string;
  readonly address: string;

  constructor(json: Json) {
    this.id = json.at("id").asText();
    this.address = json.at("address").asText();
  }
}

/** The unit of work for a plugin: one instance, or one side of an edge. */
export class Item {
  readonly id: string;
  /** `instance` or `edge`. */
  readonly kind: string;
  /** The base name for the item's resources. Safe in file names and unit names. */
  readonly name: string;
  readonly service: string;
  readonly epoch: i64;
  readonly revision: i64;
  /** `running`, `stopped` or `absent`. */
  readonly want: string;
  readonly types: string[];
  readonly properties: Json;
  readonly attributes: Json;
  /** The keys of the item's claims, by claim name. */
  readonly claims: Json;
  readonly artifacts: Json;
  readonly relations: Relation[];
  /** The resources that the item owns on this host, according to the agent's ledger. */
  readonly owned: string[];
  /**
   * The prerequisites that a unit must declare so that systemd can start the program without the agent. May be empty.
   */
  readonly boot: Json;
  /** The node's script operations, keyed like `standard.create`. Since contract 2. */
  readonly operations: Json;
  /** Whether the item is being removed from this host because it has moved to another host. Since contract 2. */
  readonly isMoved: bool;

  constructor(readonly json: Json) {
    this.id = json.at("id").asText();
    this.kind = json.at("kind").asText();
    this.name = json.at("name").asText();
    this.service = json.at("service").asText();
    this.epoch = json.at("epoch").asInteger();
    this.revision = json.at("revision").asInteger();
    this.want = json.at("want").asText();
    this.types = json.at("types").asTexts();
    this.properties = json.at("properties");
    this.attributes = json.at("attributes");
    this.claims = json.at("claims");
    this.artifacts = json.at("artifacts");
    this.relations = readRelations(json.at("relations"));
    this.owned = json.at("owned").asTexts();
    this.boot = json.objectOr("boot");
    this.operations = json.objectOr("operations");
    this.isMoved = json.booleanOr("isMoved", false);
  }

  owns(resource: string): bool {
    return this.owned.includes(resource);
  }
}

/** An edge, from the point of view of the item at one end. */
export class Relation {
  readonly side: string;
  readonly requirement: string;
  readonly types: string[];
  readonly properties: Json;
  readonly attributes: Json;
  /** The instance at the other end: `id`, `host`, `address`, `types`, `properties`, `attributes`. */
  readonly other: Json;
  /** The other instance's outgoing relations. Empty if the request does not include them. */
  readonly beyond: Relation[];

  constructor(json: Json) {
    this.side = json.at("side").asText();
    this.requirement = json.at("requirement").asText();
    this.types = json.at("types").asTexts();
    this.properties = json.at("properties");
    this.attributes = json.at("attributes");
    this.other = json.at("other");
    this.beyond = json.at("other").has("relations")
      ? readRelations(json.at("other").at("relations"))
      : [];
  }

  isOf(type: string): bool {
    return this.types.includes(type);
  }
}

function readRelations(json: Json): Relation[] {
  const elements = json.asList();
  const relations: Relation[] = [];
  for (let i = 0; i < elements.length; i++) relations.push(new Relation(elements[i]));
  return relations;
}

/** An instance that `lookup` returns, from this service or another service. */
export class SeenInstance {
  readonly service: string;
  readonly node: string;
  readonly id: string;
  readonly host: string;
  readonly address: string;
  /** `running` or `stopped`. */
  readonly want: string;
  readonly types: string[];
  readonly properties: Json;
  readonly attributes: Json;

  constructor(json: Json) {
    this.service = json.at("service").asText();
    this.node = json.at("node").asText();
    this.id = json.at("id").asText();
    this.host = json.at("host").asText();
    this.address = json.at("address").asText();
    this.want = json.at("want").asText();
    this.types = json.at("types").asTexts();
    this.properties = json.at("properties");
    this.attributes = json.at("attributes");
  }
}

/** The contract version of the current call, which determines the format of answers. */
let contractVersion: i64 = 1;

/** One plugin call: a verb applied to a batch of items. */
export class Request {
  /** The version of the contract that the plugin's manifest names: 1 or 2. */
  readonly contract: i64;
  readonly verb: string;
  readonly round: i64;
  readonly host: Host;
  readonly items: Item[] = [];
  readonly options: Json;

  constructor(json: Json) {
    const contract = json.at("contract").asInteger();
    if (contract != 1 && contract != 2) panic("this kit supports only contract versions 1 and 2");
    this.contract = contract;
    contractVersion = contract;
    this.verb = json.at("verb").asText();
    this.round = json.at("round").asInteger();
    this.host = new Host(json.at("host"));
    const items = json.at("items").asList();
    this.options = json.objectOr("options");
    for (let i = 0; i < items.length; i++) this.items.push(new Item(items[i]));
  }
}

/** The plugin's response for one item. */
export class Answer {
  readonly json: Json = Json.object();
  private readonly attributes: Json = Json.object();

  constructor(id: string) {
    this.json.setText("id", id);
  }

  /** Sets the item's phase. `why` explains to users why the phase is not `ready`. */
  phase(phase: string, why: string = ""): Answer {
    this.json.setText("phase", phase);
    if (why.length > 0) this.json.setText("why", why);
    return this;
  }

  /** Sets advice for fixing an unhealthy item, beyond reading its log. */
  fix(what: string): Answer {
    // Agents that support only contract 1 reject a top-level `fix`.
    if (contractVersion > 1) this.json.setText("fix", what);
    else this.json.set("data", this.json.objectOr("data").setText("fix", what));
    return this;
  }

  /**
   * Reports how the program exited: a message, and the exit code or -1 if there is none. Users see this message
   * separately from `why`.
   */
  ended(how: string, exitCode: i32 = -1): Answer {
    const end = Json.object().setText("how", how);
    if (exitCode >= 0) end.set("exitCode", Json.number(exitCode));
    return this.setExit(end);
  }

  /** Copies the exit information from the response of the plugin that runs the program. */
  endedAs(found: Json): Answer {
    const end = found.find("ended");
    return end === null ? this : this.setExit(end);
  }

  attribute(name: string, value: Json): Answer {
    this.json.set("attributes", this.attributes.set(name, value));
    return this;
  }

  /** Sets the resources that the item currently owns on this host. */
  owned(resources: string[]): Answer {
    this.json.set("owned", Json.texts(resources));
    return this;
  }

  /** For `place`: claims exactly this key. */
  claimKey(name: string, kind: string, key: string): Answer {
    return this.claim(name, kind, Json.object().setText("key", key));
  }

  /** For `place`: claims any one number in an inclusive range. */
  claimRange(name: string, kind: string, from: i64, to: i64): Answer {
    const range = Json.list([Json.number(from as f64), Json.number(to as f64)]);
    return this.claim(name, kind, Json.object().set("range", range));
  }

  /** For `place`: lists commands that must be installed on the host. */
  needsCommands(commands: string[]): Answer {
    this.json.set("needsCommands", Json.texts(commands));
    return this;
  }

  /** For `place`: the names of the manifest's `host_checks.requirements` that the chosen host must meet. */
  requires(names: string[]): Answer {
    return this.data(this.json.objectOr("data").set("requires", Json.texts(names)));
  }

  /** For `interact` and `logs`: sets the command that the agent runs and attaches the user to. */
  command(argv: string[], env: Json, directory: string): Answer {
    const command = Json.object().set("argv", Json.texts(argv)).set("env", env);
    if (directory.length > 0) command.setText("cwd", directory);
    this.json.set("command", command);
    return this;
  }

  /**
   * For `logs` with `options.times`: sets the timestamp format. With `timed`, each line starts with an RFC 3339 time
   * and a space. `journal` is the output of `journalctl --output=json`.
   */
  lines(how: string): Answer {
    this.json.at("command").setText("lines", how);
    return this;
  }

  /** Requests another call, `afterMs` milliseconds after the steps have run. */
  again(afterMs: i32 = 0): Answer {
    const again = afterMs > 0
      ? Json.object().set("afterMs", Json.number(afterMs))
      : Json.boolean(true);
    this.json.set("again", again);
    return this;
  }

  data(data: Json): Answer {
    const before = this.json.objectOr("data");
    const fix = before.find("fix");
    if (fix !== null) data.set("fix", fix);
    const end = before.find("ended");
    if (end !== null) data.set("ended", end);
    this.json.set("data", data);
    return this;
  }

  /** Stores the exit information in `data`, because older agents ignore unknown keys there. */
  private setExit(end: Json): Answer {
    this.json.set("data", this.json.objectOr("data").set("ended", end));
    return this;
  }

  private claim(name: string, kind: string, want: Json): Answer {
    const claim = Json.object().setText("name", name).setText("kind", kind).set("want", want);
    const claims = this.json.find("claims");
    if (claims === null) this.json.set("claims", Json.list([claim]));
    else claims.push(claim);
    return this;
  }
}
