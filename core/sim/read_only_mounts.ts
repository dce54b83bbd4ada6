import type { MemoryDisk } from "./memory_disk.ts";

/**
 * How a file system shows that it is read-only. After an error, ext4 keeps the flag `rw`. It adds `emergency_ro` since Linux 6.15,
 * and some earlier kernels add nothing.
 */
const shownOptions = {
  ro: ["ro", "ro"],
  emergency_ro: ["rw", "rw,errors=remount-ro,emergency_ro"],
  silent: ["rw", "rw,errors=remount-ro"],
} as const;

const mountinfo = "/proc/self/mountinfo";

/** Makes a directory a read-only file system of its own. Returns the function that makes it writable again. */
export function mountReadOnly(
  disk: MemoryDisk,
  at: string,
  shown: keyof typeof shownOptions = "ro",
): () => void {
  const [flags, options] = shownOptions[shown];
  const line = `90 20 8:33 / ${at} ${flags} - ext4 /dev/sdc1 ${options}\n`;
  const errors = "/sys/fs/ext4/sdc1/errors_count";
  const write = (path: string, change: (text: string) => string): void => {
    const text = change(disk.texts(path)[path] ?? "");
    disk.removeAll(path);
    disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o555, true);
    disk.writeNew(path, new TextEncoder().encode(text), 0o444);
  };
  disk.makeDirectory(at, 0o755, true);
  write(mountinfo, (text) => text + line);
  write(errors, () => shown === "ro" ? "0\n" : "1\n");
  disk.readOnlyDirectories.add(at);
  return () => {
    disk.readOnlyDirectories.delete(at);
    write(mountinfo, (text) => text.replace(line, ""));
  };
}
