import { Json, JsonKind } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Parses a size in the agent's format, `1048576 B`. Returns 0 for other values, since a custom type may reuse the
 * property name.
 */
export function bytesOf(size: Json): f64 {
  const words = size.kind == JsonKind.Text ? size.asText().split(" ") : [];
  return words.length == 2 && words[1] == "B" ? parseFloat(words[0]) : 0;
}
