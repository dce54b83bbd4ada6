/** A second entry point, for commands that only scan a document. It loads the YAML library on demand, which takes 20 ms. */
import { readQuickly } from "./quick.ts";
import { normalizedSource, yamlLimits } from "./input.ts";
import type { YamlNode } from "./tree.ts";

export { stringOf, type YamlNode } from "./tree.ts";

/** Returns the tree that `parseYaml` would return, without the problems. */
export async function scanYaml(bytes: Uint8Array, file: string): Promise<YamlNode | undefined> {
  const text = new TextDecoder().decode(bytes);
  return text.length <= yamlLimits.textLengthMax && readQuickly(normalizedSource(file, text)) ||
    (await import("./read.ts")).parseYaml(text, file).value;
}
