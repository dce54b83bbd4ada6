import { hasType, type Vertex } from "../../../clout/mod.ts";

const types = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Pod"];

/** Whether a node is a container or pod that has its own network namespace, on a network that Khutulun has chosen. */
export function isBridged(vertex: Vertex | undefined): boolean {
  return vertex !== undefined && types.some((each) => hasType(vertex, each)) &&
    vertex.properties.get("host_network") !== true &&
    !hasEntry(vertex, "podman_arguments", /^--net(work)?(=|$)/);
}

/** Whether a container may have its own firewall and routes, as a VPN client does. A failed probe then says nothing about the host. */
export function managesItsNetwork(vertex: Vertex | undefined): boolean {
  return hasEntry(vertex, "add_capabilities", /NET_ADMIN|^ALL$/i) ||
    hasEntry(vertex, "podman_arguments", /^--(privileged|cap-add)/);
}

function hasEntry(vertex: Vertex | undefined, property: string, pattern: RegExp): boolean {
  const entries = vertex?.properties.get(property);
  return Array.isArray(entries) &&
    entries.some((each) => typeof each === "string" && pattern.test(each));
}
