import type { MemoryDisk } from "./memory_disk.ts";

const encoder = new TextEncoder();

/**
 * A machine's second disk, mounted on a directory. The disk can be missing after a boot, which leaves the directory
 * empty.
 */
export class DataDisk {
  readonly #disk: MemoryDisk;
  readonly #at: string;
  /**
   * Storage for the hidden directory: the disk's content while unmounted, or the files under the mount point while
   * mounted.
   */
  readonly #hidden: { readonly content: string; readonly below: string };
  #isMounted = true;

  constructor(disk: MemoryDisk, at: string) {
    this.#disk = disk;
    this.#at = at;
    this.#hidden = { content: "/.disk/content", below: "/.disk/below" };
    disk.makeDirectory(at, 0o755, true);
    disk.makeDirectory(this.#hidden.below, 0o755, true);
    this.#sync();
    this.show();
  }

  get isMounted(): boolean {
    return this.#isMounted;
  }

  /**
   * Mounts the disk. Like a careful administrator, it moves files written to the bare mount point onto the disk, unless
   * the disk already has those names.
   */
  mount(): void {
    if (this.#isMounted) return;
    const { below, content } = this.#hidden;
    this.#disk.rename(this.#at, below);
    this.#disk.rename(content, this.#at);
    for (const name of this.#disk.list(below)) {
      if (this.#disk.find(`${this.#at}/${name}`)) continue;
      this.#disk.rename(`${below}/${name}`, `${this.#at}/${name}`);
      this.#disk.syncDirectory(this.#at);
      this.#disk.syncDirectory(below);
    }
    this.#isMounted = true;
    this.#sync();
    this.show();
  }

  /** Replaces a missing disk with an empty disk, and mounts it. */
  replace(): void {
    if (this.#isMounted) return;
    const { content } = this.#hidden;
    this.#disk.removeAll(content);
    this.#disk.makeDirectory(content, 0o755, true);
    this.mount();
  }

  /** Unmounts the disk. Call this only while no process runs on the machine. */
  unmount(): void {
    if (!this.#isMounted) return;
    this.#disk.rename(this.#at, this.#hidden.content);
    this.#disk.rename(this.#hidden.below, this.#at);
    this.#isMounted = false;
    this.#sync();
    this.show();
  }

  /** Writes the mount table in the format of proc_pid_mountinfo(5). */
  show(): void {
    const lines = [
      "20 1 8:1 / / rw - ext4 /dev/sda1 rw",
      ...this.#isMounted ? [`21 20 8:17 / ${this.#at} rw - ext4 /dev/sdb1 rw`] : [],
    ];
    const path = "/proc/self/mountinfo";
    this.#disk.removeAll(path);
    this.#disk.makeDirectory("/proc/self", 0o555, true);
    this.#disk.writeNew(path, encoder.encode(`${lines.join("\n")}\n`), 0o444);
  }

  #sync(): void {
    for (const path of [this.#at, ...Object.values(this.#hidden)]) this.#disk.syncNames(path);
  }
}
