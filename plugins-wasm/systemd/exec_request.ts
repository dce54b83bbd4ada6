import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";

/** An `interact` command, with the environment, directory, user and group of the item's program. */
export class ExecRequest {
  readonly directory: string;
  /** Empty if not set, like `group`. */
  readonly user: string;
  readonly group: string;
  readonly environment: Json;
  /** Paths of additional environment files. */
  readonly environmentFiles: string[];
  /** The environment file with secret values. Empty if there is none. */
  readonly secretValuesFile: string;
  /**
   * The command, prefixed with the program's `PATH`. Wrappers such as `systemd-run` must still be found in the host's
   * `PATH`.
   */
  readonly argv: string[];
  readonly isSandboxed: bool;

  /**
   * @param isCheck Whether the command is a health check, which runs often and must not fill the journal.
   * @param timeoutMs The time limit of a health check.
   */
  constructor(
    item: Item,
    readonly command: string[],
    readonly isCheck: bool,
    readonly timeoutMs: i64,
  ) {
    const json = item.properties;
    this.isSandboxed = json.has("sandbox");
    const directory = json.textOr("workingDirectory", "");
    this.directory = directory.length > 0 ? directory : "/";
    this.environmentFiles = json.textsOr("environmentFiles", []);
    this.secretValuesFile = json.textOr("secretValuesFile", "");
    this.user = json.textOr("user", "");
    this.group = json.textOr("group", "");
    const environment = json.objectOr("environment");
    const names = environment.keys();
    const rest = Json.object();
    let path: string[] = [];
    for (let i = 0; i < names.length; i++) {
      const value = environment.at(names[i]);
      if (names[i] == "PATH") path = ["env", `PATH=${value.asText()}`];
      else rest.set(names[i], value);
    }
    this.environment = rest;
    this.argv = path.concat(json.textsOr("before", [])).concat(command);
  }
}
