import { Host, Item, readFile, Step } from "../../plugin-pdk/assemblyscript/mod";
import { buildsPrefix } from "../_shared/source_folder";
import { text as script } from "./run.sh";

/** A complete release on this host, as its marker describes it. */
export class BuiltRelease {
  constructor(
    readonly sizeBytes: f64,
    /** The name of the folder with the result of `install`. Empty if there is no such command. */
    readonly dependencies: string,
  ) {}
}

/** Returns `null` if the folder is missing or incomplete. */
export function readRelease(path: string): BuiltRelease | null {
  const marker = readFile(`${path}.done`);
  if (marker === null) return null;
  const words = marker.text.trim().split(" ");
  return new BuiltRelease(parseFloat(words[0]), words.length > 1 ? words[1] : "");
}

/** A service's directory with its releases, its download cache, and the script that manages both. */
export class Builds {
  readonly name: string;
  readonly path: string;
  private readonly isCurrent: bool;

  /** Reads the host, so it must be called before the first step. */
  constructor(item: Item, host: Host) {
    const name = `builds.${item.json.at("namespace").asText()}.${item.service}`;
    const file = readFile(`${host.data}/${name}/run`);
    this.name = name;
    this.path = `${host.data}/${name}`;
    this.isCurrent = file !== null && file.text == script;
  }

  get resource(): string {
    return buildsPrefix + this.path;
  }

  get releases(): string {
    return `${this.path}/releases`;
  }

  /** Appends the step that writes the script, unless the script is current. Returns the keys that its commands must wait for. */
  writeScript(item: Item): string[] {
    if (this.isCurrent) return [];
    const key = `write ${this.path}/run`;
    new Step(key, item.id, `write the build script of ${item.service}`).owning(this.resource)
      .write(`${this.path}/run`, "0600", script);
    return [key];
  }

  command(words: string[]): string[] {
    return ["/bin/sh", `${this.path}/run`].concat(words);
  }
}

export function nameOf(path: string): string {
  return path.substring(path.lastIndexOf("/") + 1);
}
