import { Answer, Host, Item, Json, panic } from "../../plugin-pdk/assemblyscript/mod";
import { invocationVariable, stopInvocationScript } from "../_shared/stop_invocation";
import { podmanName } from "./names";
import { probe } from "../_shared/probe";

/**
 * A command prefix that keeps rootless podman in its unit's control group. On hosts with several cgroup hierarchies,
 * podman before 4.6 asks systemd for a separate scope, which outlives the unit and logs elsewhere.
 */
const stayInUnitPrefix = ["env", "DBUS_SESSION_BUS_ADDRESS=unix:path=/dev/null"];

/** Returns the command prefix with which a user runs a command in the container. */
export function userExecPrefix(item: Item, hasTerminal: bool): string[] {
  const options = hasTerminal ? ["--interactive", "--tty"] : ["--interactive"];
  return ["podman", "exec"].concat(options).concat([podmanName(item.name)]);
}

/** Returns the command prefix with which a unit runs a command in the container. */
export function unitExecPrefix(item: Item, host: Host): string[] {
  const command = [
    "podman",
    "exec",
    "--interactive",
    `--env=${invocationVariable}`,
    podmanName(item.name),
  ];
  return host.systemd == "user" ? stayInUnitPrefix.concat(command) : command;
}

/**
 * Returns the command that stops a unit's leftover processes in a container. In user mode this needs `podman unshare`.
 */
export function cleanupCommand(host: Host): string[] {
  const command = ["/bin/sh", "-c", stopInvocationScript];
  return host.systemd == "user"
    ? stayInUnitPrefix.concat(["podman", "unshare"]).concat(command)
    : command;
}

/** Reports the address at which the host reaches a running container. A rootless container, or one on the host's network, has none. */
export function describeAddress(item: Item, host: Host): Answer {
  const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}";
  const found = probe(
    ["podman", "container", "inspect", "--format", format, podmanName(item.name)],
    ["no such container"],
  );
  if (!found.isOk) {
    panic(`${item.id}: the container is not running`, "Start the instance, or name another one");
  }
  const address = host.systemd == "system" ? found.stdout.trim().split(" ")[0] : "";
  return new Answer(item.id).data(Json.object().setText("address", address));
}
