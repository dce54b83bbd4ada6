import { Host, Item, readFile } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Where an item's unit is. That follows from the item's name, unless callers hand over a unit of another form, with every verb:
 *
 *     unit: {path, text, enabling, known?, name?, owns?: [resource], journal?,
 *            environment?, podmanVariables?, inlineText?}
 *
 * `path` is the file, and `text` all of it but the first line, which is a comment of ours. What has a `restart` policy is a program:
 * its text gets the lines that all programs have. `enabling` is `link` for `systemctl enable`, or `section` where a generator makes the
 * unit from the file, and reads its `[Install]`. Such a file is the caller's: it says what is there (`known`), and makes the changes that
 * the answer has in `data.files` (see `UnitFile`). `name` is the unit's, if not `ITEM.service`. `owns` is what its start makes, and `journal` a field
 * of the journal, `NAME=VALUE`, that lines of the program itself have where others write them.
 *
 * `environment` and `podmanVariables` are written to private files (see `variable_files.ts`). `inlineText` is `text` as earlier versions
 * wrote it, with the variables in it.
 */
export class UnitPlace {
  readonly unit: string;
  readonly path: string;
  /** Whether a generator makes the unit from the file: it cannot be enabled or linked. */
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

  /** Returns what the unit's file has; nothing where it is not there. */
  readText(): string | null {
    if (this.isGenerated) return this.known;
    const file = readFile(this.path);
    return file === null ? null : file.text;
  }

  resources(): string[] {
    return [`unit:${this.unit}`, `file:${this.path}`].concat(this.owns);
  }
}
