/**
 * Returns the kernel's id of the mount that contains a path, without accessing that mount. Symbolic links are not resolved. An id is not
 * reused while a call still uses its mount.
 */
export function mountIdOf(path: string): string | undefined {
  let found: { readonly id: string; readonly length: number } | undefined;
  for (const line of readMountTable().split("\n")) {
    const [id, , , , escaped = ""] = line.split(" ");
    const at = escaped.replace(
      /\\([0-7]{3})/g,
      (_, code) => String.fromCharCode(parseInt(code, 8)),
    );
    const contains = escaped !== "" && `${path}/`.startsWith(at === "/" ? at : `${at}/`);
    if (contains && at.length >= (found?.length ?? 0)) found = { id, length: at.length };
  }
  return found?.id;
}

function readMountTable(): string {
  try {
    return Deno.readTextFileSync("/proc/self/mountinfo");
  } catch {
    return "";
  }
}
