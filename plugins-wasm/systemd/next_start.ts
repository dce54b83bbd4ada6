/** Directives that a running program gets only with its next start, so that neither an upgrade nor a confinement restarts it. */
import { Json } from "../../plugin-pdk/assemblyscript/mod";

const heading = "# Resource isolation";

/** Returns the directives that a confined namespace adds to a program, and to the commands that run beside it. */
export function namespaceLines(definition: Json): string[] {
  if (!definition.has("slice")) return [];
  const lines = [`Slice=${definition.at("slice").asText()}`];
  return definition.has("sandbox")
    ? lines.concat(["PrivateIPC=yes", "TemporaryFileSystem=/dev/shm:mode=1777"])
    : lines;
}

/** Returns the block that ends the section `[Service]`. With swap, a program at its memory limit would slow down instead of being killed. */
export function nextStartLines(definition: Json): string[] {
  const lines = namespaceLines(definition);
  const hasSwapLimit = definition.objectOr("settings").has("MemorySwapMax") ||
    definition.objectOr("unit").textOr("text", "").includes("--memory-swap");
  if (definition.integerOr("memoryMax", 0) > 0 && !hasSwapLimit) lines.push("MemorySwapMax=0");
  return lines.length == 0 ? lines : [heading].concat(lines);
}

/** Returns that block of an existing unit. */
export function nextStartLinesIn(text: string): string[] {
  const at = text.indexOf(`\n${heading}\n`);
  return at < 0 ? [] : text.substring(at).split("\n\n")[0].trim().split("\n");
}
