import { readFile } from "../../plugin-pdk/assemblyscript/mod";

/** A mounted file system. */
export class MountInfo {
  constructor(readonly source: string) {}
}

/**
 * Returns the mounts by path (proc_pid_mountinfo(5)). If several mounts share a path, the topmost mount is returned.
 */
export function readMounted(): Map<string, MountInfo> {
  const mounted = new Map<string, MountInfo>();
  const file = readFile("/proc/self/mountinfo");
  if (file === null) return mounted;
  const lines = file.text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    const end = lines[i].indexOf(" - ");
    if (end < 0) continue;
    const place = lines[i].substring(0, end).split(" ");
    const system = lines[i].substring(end + 3).split(" ");
    if (place.length > 4 && system.length > 1) {
      mounted.set(unescaped(place[4]), new MountInfo(unescaped(system[1])));
    }
  }
  return mounted;
}

/** Decodes the octal escapes of spaces and backslashes in mountinfo. */
function unescaped(text: string): string {
  const parts = text.split("\\");
  let result = parts[0];
  for (let i = 1; i < parts.length; i++) {
    const code = parseInt(parts[i].substring(0, 3), 8) as i32;
    result += String.fromCharCode(code) + parts[i].substring(3);
  }
  return result;
}
