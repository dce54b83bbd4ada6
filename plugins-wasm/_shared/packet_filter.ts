import { Json, JsonKind } from "../../plugin-pdk/assemblyscript/mod";
import { readAddress } from "./address";
import { probe } from "./probe";

/** The entries of `open_to` that are not addresses. */
export const clientGroups = ["all", "cluster", "connections"];

/** The messages of a host on which a tool can neither read nor change the packet filter, such as a container. */
export const noPacketFilter = [
  "not supported",
  "not permitted",
  "you must be root",
  "Table does not exist",
  "use 'nft' tool",
];

/** Returns the filter rules of `iptables` or `ip6tables`. */
export function listIptables(program: string): string {
  return probe([program, "-w", "-S"], noPacketFilter).stdout;
}

/** Whether a port's `open_to` lists clients. A derived type may use the property for another purpose. */
export function hasClientList(properties: Json): bool {
  const found = properties.find("open_to");
  return found !== null && found.kind == JsonKind.List &&
    found.asList().every((each: Json) => each.kind == JsonKind.Text && isClient(each.asText()));
}

export function isClient(entry: string): bool {
  return clientGroups.includes(entry) || readAddress(entry).length > 0;
}
