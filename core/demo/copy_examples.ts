import { dirname } from "node:path";

/** The examples that the demo uses. */
const names = ["hello-world", "hello-container", "shop"];

/**
 * Copies the embedded examples to `directory/examples`. The demo's commands cannot use the originals, because the result of
 * `deno compile` has its files in a virtual file system that other processes cannot enter.
 */
export async function copyExamples(
  directory: string,
  read: (name: string) => Promise<ReadonlyMap<string, Uint8Array> | undefined>,
): Promise<void> {
  for (const name of names) {
    const files = await read(name);
    if (!files) throw new Error(`This build does not contain the example "${name}"`);
    for (const [file, bytes] of files) {
      const path = `${directory}/examples/${name}/${file}`;
      await Deno.mkdir(dirname(path), { recursive: true });
      await Deno.writeFile(path, bytes);
    }
  }
}
