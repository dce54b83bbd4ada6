import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";

const inside = "org.khutulun:1.0::Inside";
const container = "org.khutulun:1.0::Container";

/** The place where a program runs: directly on the host, or inside another instance such as a container. */
export class Enclosure {
  /** The id of the enclosing instance. Empty if the program runs on the host. */
  readonly name: string;
  /** The command prefix that enters the enclosing instance. Empty on the host, or if the prefix is not known yet. */
  readonly enter: string[];
  /** The command that stops the unit's leftover processes in the enclosing instance. Empty if not needed. */
  readonly leave: string[];
  /** Whether the enclosing instance is a container with access to the agent's mesh socket. */
  readonly hasMesh: bool;
  readonly isContainer: bool;

  constructor(item: Item) {
    let name = "";
    let enter: string[] = [];
    let leave: string[] = [];
    let hasMesh = false;
    let isContainer = false;
    for (let i = 0; i < item.relations.length; i++) {
      const relation = item.relations[i];
      if (relation.side != "source" || !relation.isOf(inside)) continue;
      name = relation.other.at("id").asText();
      enter = relation.other.at("attributes").textsOr("enter", []);
      leave = relation.other.at("attributes").textsOr("leave", []);
      isContainer = relation.other.at("types").asTexts().includes(container);
      hasMesh = isContainer && relation.other.at("properties").booleanOr("mesh", false);
    }
    // The journal records the arguments of the process that sends an event.
    if (isContainer && item.properties.has("secret_arguments") && enter.includes("exec")) {
      const at = enter.indexOf("exec") + 1;
      enter = enter.slice(0, at).concat(["--events-backend=none"]).concat(enter.slice(at));
    }
    this.isContainer = isContainer;
    this.name = name;
    this.enter = enter;
    this.leave = leave;
    this.hasMesh = hasMesh;
  }

  get isHost(): bool {
    return this.name.length == 0;
  }

  /** Returns the command prefix that enters the instance with `enter`, and sets these variables and this working directory. */
  commandPrefix(environment: Json, directory: string, enter: string[]): string[] {
    let words = enter;
    const names = environment.keys();
    if (names.length > 0) words = words.concat(["env"]);
    for (let i = 0; i < names.length; i++) {
      words = words.concat([`${names[i]}=${environment.at(names[i]).asText()}`]);
    }
    if (directory.length == 0) return words;
    return words.concat(["sh", "-c", 'cd -- "$0" && exec "$@"', directory]);
  }
}
