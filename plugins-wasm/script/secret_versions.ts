import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { OperationsFolder } from "./folder";
import { Operation } from "./operation";

/** The record with the item's revision, followed by the marker of each operation that reads a secret. */
const record = "secrets";

const separator = "~";

/**
 * Adds the versions of secrets to the markers of operations. The versions are pinned until the item's revision changes,
 * so a new value reruns a script when its instance restarts, and not while the program still uses the old value.
 */
export class SecretVersions {
  private readonly text: string;

  constructor(
    private readonly item: Item,
    private readonly folder: OperationsFolder,
    operations: Operation[],
  ) {
    const before = folder.markOf(record).split(" ");
    const pinned: string[] = before[0] == `${item.revision}` ? before : [];
    const words: string[] = [`${item.revision}`];
    for (let i = 0; i < operations.length; i++) {
      const operation = operations[i];
      if (operation.secretVersion.length == 0) continue;
      const prefix = operation.mark + separator;
      operation.mark = prefix + operation.secretVersion;
      for (let n = 0; n < pinned.length; n++) {
        if (pinned[n].startsWith(prefix)) operation.mark = pinned[n];
      }
      words.push(operation.mark);
    }
    this.text = words.length > 1 ? words.join(" ") : "";
  }

  /** Appends the step that pins the versions, unless they are pinned already. Returns the keys of the steps. */
  pin(): string[] {
    if (this.text.length == 0 || this.text == this.folder.markOf(record)) return [];
    const why = `record the versions of the secrets of ${this.item.id}`;
    return [this.folder.write(`${record}.done`, "0644", `${this.text}\n`, why)];
  }
}
