import { Json, JsonKind } from "../../plugin-pdk/assemblyscript/mod";

/** Returns a size, which the host gives as `1048576 B`; 0 for what is none: a type may have such a property of its own. */
export function bytesOf(size: Json): f64 {
  const words = size.kind == JsonKind.Text ? size.asText().split(" ") : [];
  return words.length == 2 && words[1] == "B" ? parseFloat(words[0]) : 0;
}
