/**
 * The files with a unit's variables, mode 0600. Variables often hold passwords, and every user of a host can read a unit, from its
 * file or with `systemctl show`. The unit has no digest of these files either, because a short password could be guessed from it.
 */
import { Host, Item, Json, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { containerVariablesPath, variablesPath } from "../_shared/variables";
import { variableLine } from "../_shared/unit_syntax";

export class VariableFile {
  /** The text on the host; `null` if the file does not exist. */
  readonly known: string | null;

  /** @param wanted Empty if the item needs no such file. */
  constructor(item: Item, readonly path: string, readonly wanted: string) {
    const mayExist = wanted.length > 0 || item.want == "absent" || item.owns(`file:${path}`);
    const file = mayExist ? readFile(path) : null;
    this.known = file === null ? null : file.text;
  }

  get exists(): bool {
    return this.known !== null;
  }

  get needsWrite(): bool {
    const known = this.known;
    return this.wanted.length > 0 && (known === null || known != this.wanted);
  }
}

/** Reads an item's files, so it must be called before the first step. */
export function readVariableFiles(item: Item, host: Host): VariableFile[] {
  const unit = item.properties.has("unit") ? item.properties.at("unit") : item.properties;
  const variables = unit.objectOr("environment");
  return [
    new VariableFile(item, variablesPath(item, host), environmentFileText(item, variables)),
    new VariableFile(item, containerVariablesPath(item, host), unit.textOr("podmanVariables", "")),
  ];
}

export function anyNeedsWrite(files: VariableFile[]): bool {
  for (let i = 0; i < files.length; i++) if (files[i].needsWrite) return true;
  return false;
}

function environmentFileText(item: Item, variables: Json): string {
  const names = variables.keys();
  let text = "";
  for (let i = 0; i < names.length; i++) {
    text += variableLine(item.id, names[i], variables.at(names[i]).asText());
  }
  return text;
}
