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
