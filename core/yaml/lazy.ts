/** A second entry point, for commands that only scan a document. It loads the YAML library on demand, which takes 20 ms. */
import { readQuickly } from "./quick.ts";
import { SourceText } from "./source_text.ts";
import type { YamlNode } from "./tree.ts";

export { stringOf, type YamlNode } from "./tree.ts";

/** Longer documents go to `parseYaml`, which enforces the limits. */
const quickLengthMax = 1024 * 1024;

/** Returns the tree that `parseYaml` would return, without the problems. */
export async function scanYaml(bytes: Uint8Array, file: string): Promise<YamlNode | undefined> {
  const text = new TextDecoder().decode(bytes);
  const isSimple = text.length <= quickLengthMax && !text.includes("\r");
  return isSimple && readQuickly(new SourceText(file, text)) ||
    (await import("./read.ts")).parseYaml(text, file).value;
}
