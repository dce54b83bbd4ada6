import { fail, ProblemError } from "../base/mod.ts";
import type { YamlNode } from "../yaml/mod.ts";
import type { Surroundings } from "./surroundings.ts";
import { readFile } from "./user_files.ts";

/**
 * Parses a YAML file that the user named. Returns `undefined` if the file is empty. `words` is the message for a read
 * error.
 */
export async function readYamlFile(
  env: Surroundings,
  path: string,
  words: { readonly what: string },
): Promise<YamlNode | undefined> {
  const bytes = await readFile(env, path, words);
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    const [first, second] = bytes;
    const isWide = first === 0xff && second === 0xfe || first === 0xfe && second === 0xff;
    const why = isWide ? "It is UTF-16, not UTF-8" : "It is not UTF-8";
    fail("CLI_FILE", { ...words, why, fix: "Save it as UTF-8" });
  }
  const { parseYaml } = await import("../yaml/mod.ts");
  const { value, problems } = parseYaml(text, path);
  if (problems.length > 0) throw new ProblemError(problems[0]);
  return value?.kind === "scalar" && value.value === null ? undefined : value;
}
