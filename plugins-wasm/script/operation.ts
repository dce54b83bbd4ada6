import { Item, Json, JsonKind, panic } from "../../plugin-pdk/assemblyscript/mod";
import { packageFilesOf } from "../_shared/package_files";

const interfaces = [
  "org.khutulun:1.0::Lifecycle.Standard",
  "org.khutulun:1.0::Relationship.Configure",
];

/** The number of digest characters that identify a version of an operation. */
const digitsShown: i32 = 8;

/** The agent sets this input, which is not a variable. */
const secretVersionInput = "khutulun.secret_version";

/** The script that implements one operation of a node. */
export class Operation {
  /** The script, followed by the files that it depends on. */
  readonly files: Json[];
  /** A short digest of the operation's files and inputs, and of the node's package files. `SecretVersions` extends it. */
  mark: string;
  /** Changes with the values of the operation's secrets. Empty if new values do not rerun the operation. */
  readonly secretVersion: string;

  constructor(readonly name: string, private readonly json: Json, packageFiles: string) {
    this.files = json.at("files").asList();
    this.secretVersion = json.at("inputs").textOr(secretVersionInput, "");
    const digest = json.at("digest").asText();
    this.mark = digest.substr(digest.indexOf(":") + 1, digitsShown) + packageFiles;
  }

  /** Returns the script path and variables in a form that can be stored on the host. */
  call(): Json {
    return Json.object().setText("script", `./${this.files[0].at("fileName").asText()}`)
      .set("variables", this.variables());
  }

  private variables(): Json {
    const inputs = this.json.at("inputs");
    const names = inputs.keys();
    const variables = Json.object();
    for (let i = 0; i < names.length; i++) {
      if (names[i] == secretVersionInput) continue;
      if (names[i].includes("=")) panic(`the input "${names[i]}" cannot be a variable`);
      const value = inputs.find(names[i]);
      if (value === null) continue;
      variables.setText(
        names[i],
        value.kind == JsonKind.Text ? value.asText() : value.toString(),
      );
    }
    return variables;
  }
}

/** Returns the operations of an item, by name. */
export function operationsOf(item: Item): Map<string, Operation> {
  const operations = new Map<string, Operation>();
  const keys = item.operations.keys();
  for (let i = 0; i < keys.length; i++) {
    const each = item.operations.at(keys[i]);
    const types = each.at("types").asTexts();
    if (!types.includes(interfaces[0]) && !types.includes(interfaces[1])) continue;
    const name = keys[i].substring(keys[i].lastIndexOf(".") + 1);
    if (operations.has(name) && item.want == "running") {
      panic(
        `${item.id}: two of its interfaces have a script for "${name}", but only one script can run`,
      );
    }
    operations.set(name, new Operation(name, each, packageFilesOf(item)));
  }
  return operations;
}
