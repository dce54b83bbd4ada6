import { Host, Item, listDirectory, Step } from "../../plugin-pdk/assemblyscript/mod";

/** An item's folder on the host, with its package files and its marker. */
export class PackageFolder {
  readonly path: string;
  private readonly names: string[] | null;

  /** Reads the host, so it must be called before the first step. */
  constructor(private readonly item: Item, host: Host) {
    const path = `${host.data}/${item.name}`;
    this.path = path;
    this.names = listDirectory(path);
  }

  /** Whether a resource is the folder or a file in it, and does not exist any more. */
  lacks(resource: string): bool {
    const names = this.names;
    if (resource == `directory:${this.path}`) return names === null;
    const prefix = `file:${this.path}/`;
    if (!resource.startsWith(prefix)) return false;
    return names === null || !names.includes(resource.substring(prefix.length));
  }

  /** Appends the steps that remove the files of earlier versions. Without `kept` files, the whole folder is removed. */
  removeExcept(kept: string[]): void {
    const names = this.names;
    if (names === null) return;
    const id = this.item.id;
    if (kept.length == 0) {
      const step = new Step(`remove ${this.path}`, id, `remove the files of ${id}`);
      if (this.item.want == "absent") step.gated("stop");
      step.remove(this.path, true);
      return;
    }
    for (let i = 0; i < names.length; i++) {
      const path = `${this.path}/${names[i]}`;
      if (kept.includes(path) || !this.item.owns(`file:${path}`)) continue;
      new Step(`remove ${path}`, id, `remove "${names[i]}" of ${id}`).remove(path);
    }
  }
}
