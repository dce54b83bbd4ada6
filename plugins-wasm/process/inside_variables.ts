/**
 * Passes variables to a program inside another instance without writing their values into the unit, which every user of the host
 * can read. Podman reads them from a private file. Any other value is expanded by a shell, from the unit's private environment.
 */
import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { invocationVariable } from "../_shared/stop_invocation";
import { shellWords } from "../_shared/texts";
import { containerVariablesPath, fitsPodmanFile, fitsUnitFile } from "../_shared/variables";
import { Enclosure } from "./enclosure";

/** The command that enters the instance runs on the host, so it must not get variables such as `LD_PRELOAD` under their own names. */
const hostPrefix = "KHUTULUN_INSIDE_";

export class InsideVariables {
  private readonly enclosure: Enclosure;
  private readonly directory: string;
  /** The text of the file for `podman exec --env-file`. */
  private lines: string = "";
  /** The variables that are not in that file. */
  private readonly others: Json = Json.object();

  constructor(private readonly item: Item, private readonly host: Host) {
    const enclosure = new Enclosure(item);
    this.enclosure = enclosure;
    this.directory = item.properties.textOr("working_directory", "");
    const enter = enclosure.enter;
    const isPodman = enter.includes("podman") && enter.length > 2 &&
      enter[enter.length - 2] == `--env=${invocationVariable}`;
    const environment = item.properties.objectOr("environment");
    const names = environment.keys();
    for (let i = 0; i < names.length; i++) {
      const line = `${names[i]}=${environment.at(names[i]).asText()}`;
      if (isPodman && fitsPodmanFile(line)) this.lines += `${line}\n`;
      else this.others.set(names[i], environment.at(names[i]));
    }
  }

  /** Adds the contents of the private files to the unit's definition, and returns the unit's command prefix. */
  describe(definition: Json): string[] {
    const environment = Json.object();
    let assignments = "";
    const names = this.others.keys();
    for (let i = 0; i < names.length; i++) {
      const value = this.others.at(names[i]).asText();
      if (fitsUnitFile(value)) {
        environment.setText(hostPrefix + names[i], value);
        assignments += ` "${names[i]}=$${hostPrefix}${names[i]}"`;
      } else assignments += ` ${shellWords([`${names[i]}=${value}`])}`;
    }
    definition.set("environment", environment).setText("podmanVariables", this.lines);
    const none = Json.object();
    if (names.length == 0) return this.enclosure.commandPrefix(none, this.directory, this.enter());
    const script = `exec ${shellWords(this.enter())} env${assignments} "$@"`;
    return this.enclosure.commandPrefix(none, this.directory, ["sh", "-c", script, "sh"]);
  }

  /** Returns the prefix for `service exec` and health checks, or `otherwise` if the unit has no file for podman yet. */
  execPrefix(otherwise: string[]): string[] {
    if (!this.item.owns(`file:${containerVariablesPath(this.item, this.host)}`)) return otherwise;
    return this.enclosure.commandPrefix(this.others, this.directory, this.enter());
  }

  private enter(): string[] {
    const enter = this.enclosure.enter;
    if (this.lines.length == 0) return enter;
    const option = `--env-file=${containerVariablesPath(this.item, this.host)}`;
    return enter.slice(0, -1).concat([option]).concat(enter.slice(-1));
  }
}
