import { Host, Item, listDirectory, readFile, Step } from "../../plugin-pdk/assemblyscript/mod";
import { digestOf } from "./texts";

/** An item's script folder on the host, with the `run` script and its input files. The folder holds no user data. */
export class ScriptFolder {
  readonly path: string;
  private readonly names: string[];
  private readonly desired: Map<string, string> = new Map();
  private readonly differing: string[] = [];

  /** Reads the host, so it must be called before the first step. */
  constructor(private readonly item: Item, host: Host, suffix: string) {
    const path = folderPath(item, host, suffix);
    const listed = listDirectory(path);
    this.path = path;
    this.names = listed === null ? [] : listed;
  }

  get resource(): string {
    return `other:folder:${this.path}`;
  }

  get exists(): bool {
    return this.names.length > 0;
  }

  has(name: string): bool {
    return this.names.includes(name);
  }

  /** Returns a file's text, or an empty string if the file does not exist. */
  read(name: string): string {
    const file = this.has(name) ? readFile(`${this.path}/${name}`) : null;
    return file === null ? "" : file.text;
  }

  /** Sets a file's desired content, and compares it with the file on the host. */
  setDesired(name: string, text: string): void {
    this.desired.set(name, text);
    if (!this.has(name) || this.read(name) != text) this.differing.push(name);
  }

  /** Whether the script's input changes. A new version of the script alone causes no restart. */
  get isChanged(): bool {
    return !this.has("run") || this.differing.length > (this.differing.includes("run") ? 1 : 0);
  }

  /** A digest of the script's input files, excluding the script itself. */
  get digest(): string {
    const names = this.desired.keys();
    let all = "";
    for (let i = 0; i < names.length; i++) if (names[i] != "run") all += this.desired.get(names[i]);
    return digestOf(all);
  }

  /** Appends steps that write the missing or outdated files, and returns their keys. */
  write(): string[] {
    const keys: string[] = [];
    for (let i = 0; i < this.differing.length; i++) {
      const name = this.differing[i];
      const path = `${this.path}/${name}`;
      keys.push(`write ${path}`);
      new Step(keys[i], this.item.id, `write the file "${name}" for ${this.item.id}`).owning(
        this.resource,
      )
        .write(path, "0600", this.desired.get(name));
    }
    return keys;
  }

  /** Returns the command that runs the script. */
  run(words: string[]): string[] {
    return runCommand(this.path, words);
  }

  remove(after: string[]): void {
    new Step(`remove ${this.path}`, this.item.id, `remove the scripts of ${this.item.id}`)
      .needingAll(after).remove(this.path, true);
  }
}

export function folderPath(item: Item, host: Host, suffix: string): string {
  return `${host.data}/${item.name}.${suffix}`;
}

/**
 * Returns the command that runs the script through the shell, because SELinux forbids systemd to execute files in this
 * folder.
 */
export function runCommand(folder: string, words: string[]): string[] {
  return ["/bin/sh", `${folder}/run`].concat(words);
}
