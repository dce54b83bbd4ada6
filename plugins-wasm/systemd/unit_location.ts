import { Host, Item, readFile } from "../../plugin-pdk/assemblyscript/mod";

/**
 * The name and path of an item's unit. By default both follow from the item's name. A caller with its own unit passes
 * this with every verb:
 *
 *     unit: {path, text, enabling, known?, name?, owns?: [resource], journal?,
 *            environment?, podmanVariables?, inlineText?, container?}
 *
 * - `path` and `text`: the file and its content, without the header comment. If the item has a `restart` policy, the
 *   standard lines for programs are added.
 * - `enabling`: `link` for `systemctl enable`, or `section` for a generator file with an `[Install]` section. The
 *   caller owns such a file, passes its current text in `known`, and performs the changes in the answer's `data.files`
 *   (see `UnitFileChange`).
 * - `name`: the unit's name, if it is not `ITEM.service`.
 * - `owns`: the resources that starting the unit creates.
 * - `journal`: a `NAME=VALUE` filter for the program's log lines, if another process writes them.
 * - `environment` and `podmanVariables`: variables that are written to private files (see `variable_files.ts`).
 * - `inlineText`: `text` with inline variables, as earlier versions wrote it.
 * - `container`: the name of the podman container that the unit runs.
 */
export class UnitLocation {
  readonly unit: string;
  readonly path: string;
  /** Whether a generator creates the unit from the file. Such a unit cannot be enabled or linked. */
  readonly isGenerated: bool;
  readonly journal: string;
  private readonly owns: string[];
  private readonly known: string | null;

  constructor(item: Item, host: Host) {
    const given = item.properties.objectOr("unit");
    const unit = given.textOr("name", `${item.name}.service`);
    this.unit = unit;
    this.path = given.textOr("path", `${host.units}/${unit}`);
    this.isGenerated = given.textOr("enabling", "link") == "section";
    this.journal = given.textOr("journal", "");
    this.owns = given.textsOr("owns", []);
    this.known = given.has("known") ? given.at("known").asText() : null;
  }

  /** Returns the unit file's text, or `null` if the file does not exist. */
  readText(): string | null {
    if (this.isGenerated) return this.known;
    const file = readFile(this.path);
    return file === null ? null : file.text;
  }

  resources(): string[] {
    return [`unit:${this.unit}`, `file:${this.path}`].concat(this.owns);
  }
}
