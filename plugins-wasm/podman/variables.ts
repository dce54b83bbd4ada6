import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { containerVariablesPath, fitsPodmanFile, isShellVariable } from "../_shared/variables";
import { Options } from "./options";

/** Passes a container's variables in private files, so that neither its unit nor `ps` shows their values. */
export class Variables {
  /** The text of the file for `--env-file`. */
  private lines: string = "";
  /** Values that such a file cannot hold. Podman inherits them from its unit's `EnvironmentFile=`. */
  private readonly inherited: Json = Json.object();

  add(options: Options, name: string, value: string): void {
    const line = `${name}=${value}`;
    const fitsLine = fitsPodmanFile(line);
    if (!fitsLine && !isShellVariable(name)) {
      options.add("Environment", "--env", line);
      return;
    }
    options.add("Environment", "--env", line, "inline");
    if (fitsLine) {
      this.lines += `${line}\n`;
      return;
    }
    this.inherited.setText(name, value);
    options.add("", "--env", name, "private");
  }

  /** Adds the option for the file. It must follow the template's own files, because a later file overrides an earlier one. */
  addFile(options: Options, item: Item, host: Host): void {
    if (this.lines.length == 0) return;
    // The generator puts `PodmanArgs` last, and that key may name one of the template's files.
    const isOnly = item.properties.textsOr("environment_files", []).length == 0;
    const path = containerVariablesPath(item, host);
    options.add(isOnly ? "EnvironmentFile" : "", "--env-file", path, "private");
  }

  /** Adds the contents of the files to the unit that the systemd plugin receives. */
  describe(unit: Json): void {
    unit.setText("podmanVariables", this.lines).set("environment", this.inherited);
  }
}
