import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { ending, start } from "../_shared/leave";
import { podmanName } from "./container";

/**
 * Keeps a user's podman in the control group of its unit. Where the kernel has more than one tree of groups, podman before 4.6
 * asks the user's manager for a group of its own, which does not end with the unit, and whose log is not the unit's.
 */
const inItsUnit = ["env", "DBUS_SESSION_BUS_ADDRESS=unix:path=/dev/null"];

/** Returns what comes before a command that a person has run in a container. */
export function entering(item: Item, hasTerminal: bool): string[] {
  const options = hasTerminal ? ["--interactive", "--tty"] : ["--interactive"];
  return ["podman", "exec"].concat(options).concat([podmanName(item.name)]);
}

/** Returns what comes before a command that a unit runs in a container. */
export function enterOf(item: Item, host: Host): string[] {
  const command = ["podman", "exec", "--interactive", `--env=${start}`, podmanName(item.name)];
  return host.systemd == "user" ? inItsUnit.concat(command) : command;
}

/** Returns the command that ends what such a unit has left in there. A user sees that only as podman does. */
export function leaveOf(host: Host): string[] {
  const command = ["/bin/sh", "-c", ending];
  return host.systemd == "user" ? inItsUnit.concat(["podman", "unshare"]).concat(command) : command;
}
