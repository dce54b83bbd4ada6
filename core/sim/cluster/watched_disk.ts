import { MemoryDisk } from "../memory_disk.ts";

/** A link, rename or removal on the disk. */
export interface NameChange {
  readonly operation: "link" | "rename" | "remove";
  readonly from: string;
  readonly to?: string;
}

/**
 * A disk that reports every link, rename and removal, so that checkers also see files that are later replaced or
 * deleted.
 */
export class WatchedDisk extends MemoryDisk {
  onChange?: (change: NameChange) => void;

  override link(from: string, to: string): void {
    super.link(from, to);
    this.onChange?.({ operation: "link", from, to });
  }

  override rename(from: string, to: string): void {
    super.rename(from, to);
    this.onChange?.({ operation: "rename", from, to });
  }

  override remove(path: string): void {
    super.remove(path);
    this.onChange?.({ operation: "remove", from: path });
  }

  /** Returns a file's text, or `undefined` if the file does not exist. */
  text(path: string): string | undefined {
    const node = this.find(path);
    return node?.kind === "file" ? new TextDecoder().decode(node.bytes) : undefined;
  }
}
