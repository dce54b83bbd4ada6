import {
  digestFile,
  Host,
  Item,
  Json,
  listDirectory,
  panic,
  parseJson,
  readFile,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { once, repeatFlag } from "./once";
import { Operation } from "./operation";

/** The file that stores how to run `stop` and `delete`, for use after the node is removed from the template. */
const teardownFile = "leave.json";

/** The key of the deferred teardowns in the teardown file. */
export const formerKey = "former_sources";

/** Starts the marker of a deferred teardown. */
export const formerPrefix = "former:";

/** An item's script folder on the host, with its scripts and the records of completed operations. */
export class OperationsFolder {
  readonly path: string;
  private names: string[] = [];
  /** The lines of each completed operation's record: a version marker, followed by the outputs. */
  private readonly records: Map<string, string[]> = new Map();
  /** The stored script and variables of each teardown operation. */
  teardown: Json = Json.object();

  /** Reads the host, so it must be called before the first step. */
  constructor(private readonly item: Item, host: Host, suffix: string) {
    this.path = `${host.data}/${item.name}${suffix}`;
    const listed = listDirectory(this.path);
    if (listed !== null) this.read(listed);
  }

  private read(names: string[]): void {
    this.names = names;
    for (let i = 0; i < names.length; i++) {
      if (!names[i].endsWith(".done")) continue;
      const note = readFile(`${this.path}/${names[i]}`);
      const text = note === null ? "" : note.text;
      this.records.set(names[i].substring(0, names[i].length - 5), text.split("\n"));
    }
    const leave = names.includes(teardownFile) ? readFile(`${this.path}/${teardownFile}`) : null;
    if (leave !== null) this.teardown = parseJson(leave.text);
  }

  get exists(): bool {
    return this.names.length > 0;
  }

  has(name: string): bool {
    return this.names.includes(name);
  }

  /** Whether an operation has ever been started, regardless of its result. */
  hasBegun(operation: string): bool {
    return this.names.includes(`${operation}.out`);
  }

  get hasBegunAny(): bool {
    for (let i = 0; i < this.names.length; i++) if (this.names[i].endsWith(".out")) return true;
    return false;
  }

  /** Whether the teardown of another relationship has run since the last script of this folder. */
  get isFlagged(): bool {
    return this.names.includes(repeatFlag);
  }

  isDone(operation: string): bool {
    return this.records.has(operation);
  }

  /** Whether the teardown of the current setup has succeeded. A deferred teardown does not count. */
  isUndone(undoing: string): bool {
    return this.isDone(undoing) && !this.markOf(undoing).startsWith(formerPrefix);
  }

  /** Returns the version marker of an operation's last success, or an empty string if it has not succeeded. */
  markOf(operation: string): string {
    return this.records.has(operation) ? this.records.get(operation)[0] : "";
  }

  /** Returns the outputs of all completed operations, by name. */
  outputs(): Json {
    const outputs = Json.object();
    const notes = this.records.values();
    for (let i = 0; i < notes.length; i++) {
      const lines = notes[i];
      for (let n = 1; n < lines.length; n++) {
        const at = lines[n].indexOf("=");
        if (at > 0) outputs.setText(lines[n].substring(0, at), lines[n].substring(at + 1));
      }
    }
    return outputs;
  }

  /** Returns the script artifacts that are missing or outdated on the host, by host path. */
  differing(operations: Operation[]): Map<string, Json> {
    const found = new Map<string, Json>();
    const digests = new Map<string, string>();
    for (let i = 0; i < operations.length; i++) {
      const files = operations[i].files;
      for (let n = 0; n < files.length; n++) {
        const name = files[n].at("fileName").asText();
        const digest = files[n].at("digest").asText();
        if (isReserved(name)) panic(`${this.item.id}: a script cannot have the name "${name}"`);
        if (digests.has(name) && digests.get(name) != digest) {
          panic(`${this.item.id}: two files of its scripts have the name "${name}"`);
        }
        if (digests.has(name)) continue;
        digests.set(name, digest);
        const path = `${this.path}/${name}`;
        if (!this.names.includes(name) || digestFile(path) != digest) found.set(path, files[n]);
      }
    }
    return found;
  }

  /** Whether the `once` wrapper script exists and is up to date. */
  get hasOnce(): bool {
    const file = this.names.includes("once") ? readFile(`${this.path}/once`) : null;
    return file !== null && file.text == once;
  }

  /** Appends the step that writes a file in the folder, and returns its key. */
  write(name: string, mode: string, text: string, why: string): string {
    const path = `${this.path}/${name}`;
    this.step(`write ${path}`, why, [name]).write(path, mode, text);
    return `write ${path}`;
  }

  /** Appends the step that writes the runner. It also owns the flag that other runners may set, so the flag is not mistaken for data. */
  writeOnce(): string {
    const path = `${this.path}/once`;
    const names = this.item.json.textOr("side", "") == "target" ? ["once", repeatFlag] : ["once"];
    this.step(`write ${path}`, `write the script runner for ${this.item.id}`, names)
      .write(path, "0755", once);
    return `write ${path}`;
  }

  /**
   * Appends the step that stores the teardown operations. It also owns their future output files, so they are not
   * mistaken for data.
   */
  writeTeardown(leave: Json): string {
    const path = `${this.path}/${teardownFile}`;
    let names = [teardownFile];
    const operations = leave.keys().filter((each) => each != formerKey);
    for (let i = 0; i < operations.length; i++) names = names.concat(recordFiles(operations[i]));
    this.step(`write ${path}`, `save the teardown operations of ${this.item.id}`, names)
      .write(path, "0600", `${leave.toString()}\n`);
    return `write ${path}`;
  }

  /** Appends the step that stores the teardown operations that remain after the step `after`, and returns its key. */
  writeRemainingTeardown(leave: Json, after: string, gate: string): string {
    const key = `record ${after}`;
    this.step(key, `save the remaining teardown operations of ${this.item.id}`, [teardownFile])
      .needingAll([after]).gated(gate)
      .write(`${this.path}/${teardownFile}`, "0600", `${leave.toString()}\n`);
    return key;
  }

  /** Appends the step that deletes an operation's success record, and returns its key. */
  clearRecord(operation: string): string {
    const path = `${this.path}/${operation}.done`;
    const why = `allow "${operation}" of ${this.item.id} to run again`;
    new Step(`remove ${path}`, this.item.id, why).remove(path);
    return `remove ${path}`;
  }

  /** Appends the step that copies a script to the host, and returns its key. */
  copy(path: string, file: Json): string {
    const name = file.at("fileName").asText();
    this.step(`write ${path}`, `copy "${name}" for ${this.item.id}`, [name])
      .copy(path, "0755", file.at("path").asText(), file.at("digest").asText());
    return `write ${path}`;
  }

  /** Starts a step that owns the folder and these files in it. */
  step(key: string, why: string, names: string[]): Step {
    const step = new Step(key, this.item.id, why).owning(`directory:${this.path}`);
    for (let i = 0; i < names.length; i++) step.owning(`file:${this.path}/${names[i]}`);
    return step;
  }
}

/** Returns the names of the files that running an operation creates. */
export function recordFiles(operation: string): string[] {
  return [`${operation}.out`, `${operation}.new`, `${operation}.done`];
}

function isReserved(name: string): bool {
  return name == "once" || name == teardownFile || name.endsWith(".done") ||
    name.endsWith(".out") ||
    name.endsWith(".new");
}
