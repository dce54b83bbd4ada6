import type { Files } from "../../../core/ports/mod.ts";

/** Wraps a file port, and reports each operation. An operation on many paths is reported once for each path. */
export function observedFiles(
  files: Files,
  onOperation: (operation: string, path: string) => void,
): Files {
  return new Proxy(files, {
    get(target, key) {
      const value = Reflect.get(target, key);
      if (typeof value !== "function") return value;
      return (...args: unknown[]) => {
        for (const path of [args[0]].flat()) onOperation(String(key), String(path));
        return value.apply(target, args);
      };
    },
  });
}
