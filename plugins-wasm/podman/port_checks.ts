/** Host settings with which podman cannot publish a port. */
import { Host, Item, panic, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { probeUnit } from "../_shared/probe";
import { portOf } from "../_shared/requirements";
import { published, publishedPorts } from "./published_ports";

export const strictPortsWhy =
  "firewalld has StrictForwardPorts=yes, so podman cannot publish ports as root";
export const strictPortsFix =
  "Set StrictForwardPorts=no in /etc/firewalld/firewalld.conf and reload firewalld, or use host_network";

/** Rejects the ports that are not in the item's unit yet, if the container would fail to start with them. */
export function rejectUnusablePorts(item: Item, host: Host, unitText: string): void {
  const ports = publishedPorts(item);
  for (let i = 0; item.want == "running" && i < ports.length; i++) {
    const value = published(ports[i]);
    if (unitText.includes(`=${value}`) || unitText.includes(` ${value}`)) continue;
    if (host.systemd == "user") rejectPrivilegedPort(item, portOf(ports[i]));
    else if (hasStrictForwardPorts()) panic(`${item.id}: ${strictPortsWhy}`, strictPortsFix);
  }
}

/** See "Strict Port Forwarding" in netavark-firewalld(7). */
export function hasStrictForwardPorts(): bool {
  const file = readFile("/etc/firewalld/firewalld.conf");
  const lines = (file === null ? "" : file.text).toLowerCase().replaceAll(" ", "").split("\n");
  return (lines.includes("strictforwardports=yes") || lines.includes("strictforwardports=true")) &&
    probeUnit(["systemctl", "is-active", "--quiet", "--", "firewalld.service"]).isOk;
}

function rejectPrivilegedPort(item: Item, port: i64): void {
  const file = readFile("/proc/sys/net/ipv4/ip_unprivileged_port_start");
  const first: i64 = file === null ? 0 : I64.parseInt(file.text);
  if (port == 0 || port >= first) return;
  panic(
    `${item.id}: a rootless container cannot publish port ${port}, because only root may use ports below ${first}`,
    `Use a higher port, or have root set net.ipv4.ip_unprivileged_port_start=${port} in /etc/sysctl.d and run: sysctl --system`,
  );
}
