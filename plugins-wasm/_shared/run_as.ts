import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Returns the user that the agent has chosen for a 1.1 item: `service`, `mapped`, `named`, `agent` or `unchanged`. Items of 1.0 are `unchanged`.
 * An agent that does not know 1.1 chooses nothing, and would run the program as root.
 */
export function runAsOf(item: Item): string {
  const isCurrent = item.types.includes("org.khutulun:1.1::Process") ||
    item.types.includes("org.khutulun:1.1::Container");
  if (!isCurrent) return "unchanged";
  if (!item.properties.has("run_as")) {
    panic(
      `${item.id}: this host's agent is too old for the profile org.khutulun:1.1. ` +
        "Upgrade Khutulun on this host, or exclude the host with a Placement policy",
    );
  }
  // The compiler replaces this property with the variables. An older compiler leaves it in the graph.
  if (item.properties.booleanOr("auto_environment", false)) {
    panic(
      `${item.id}: the agent that deployed the service is too old for "auto_environment". ` +
        "Upgrade Khutulun on every host, and deploy the service again",
    );
  }
  return item.properties.at("run_as").asText();
}
