import { Item, Relation } from "../../plugin-pdk/assemblyscript/mod";

export const reserves = "org.khutulun:1.0::Reserves";

/** Returns the relations to the ports that podman publishes for a container or a pod. */
export function publishedPorts(item: Item): Relation[] {
  if (item.properties.booleanOr("host_network", false)) return [];
  return item.relations.filter((each: Relation) => each.side == "source" && each.isOf(reserves));
}

/** Returns the `--publish` value for a reserved port: `[ADDRESS:]HOST_PORT:CONTAINER_PORT[/udp]`. */
export function published(relation: Relation): string {
  const properties = relation.other.at("properties");
  const port = relation.other.at("attributes").integerOr("port", properties.integerOr("port", 0));
  const inside = relation.properties.integerOr("inside", port);
  const bound = properties.textOr("address", "");
  const address = bound.includes(":") ? `[${bound}]` : bound;
  const end = properties.textOr("protocol", "tcp") == "udp" ? "/udp" : "";
  return `${address.length > 0 ? address + ":" : ""}${port}:${inside}${end}`;
}

/** Returns all values of `--publish` of a container or a pod, including those in `podman_arguments`. */
export function allPublished(item: Item): string[] {
  let values = publishedPorts(item).map<string>((each: Relation): string => published(each));
  const words = item.properties.textsOr("podman_arguments", []);
  for (let i = 0; i < words.length; i++) {
    const at = publishValueAt(words[i]);
    if (at < 0) continue;
    const value = at == words[i].length && i + 1 < words.length ? words[++i] : words[i].slice(at);
    values = values.concat(value.split(","));
  }
  return values;
}

/**
 * Returns the position of the value in an argument such as `--publish=VALUE`, `-pVALUE` or `-dp=VALUE`. Returns the
 * argument's length if the value is the next argument, and -1 for any other option.
 */
export function publishValueAt(word: string): i32 {
  if (word == "--publish") return word.length;
  if (word.startsWith("--publish=")) return "--publish=".length;
  let at = 1;
  // Short options without a value may come first.
  while (at < word.length && "diqtP".includes(word.charAt(at))) at++;
  if (!word.startsWith("-") || word.charAt(at) != "p") return -1;
  return word.charAt(at + 1) == "=" ? at + 2 : at + 1;
}
