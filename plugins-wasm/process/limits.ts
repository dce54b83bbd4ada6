import { Item, Json, JsonKind } from "../../plugin-pdk/assemblyscript/mod";
import { bytesOf } from "../_shared/size";

/** Adds the node's memory and CPU limits to the definition for the systemd plugin. */
export function setLimits(definition: Json, item: Item): void {
  const memory = item.properties.find("memory_limit");
  const bytes = memory === null ? 0 : bytesOf(memory);
  if (bytes > 0) definition.set("memoryMax", Json.number(bytes));
  if (item.properties.has("namespace_slice")) {
    definition.set("slice", item.properties.at("namespace_slice"));
  }
  const cpus = item.properties.find("cpu_limit");
  if (cpus !== null && cpus.kind == JsonKind.Number) definition.set("cpusMax", cpus);
}
