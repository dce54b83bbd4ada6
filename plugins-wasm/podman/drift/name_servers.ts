/**
 * Follows a change of the host's name servers. Before version 1.17, aardvark-dns reads them only at a start or reload. A container
 * without that server has a copy of resolv.conf from its start.
 */
import { Drift, readFile } from "../../../plugin-pdk/assemblyscript/mod";
import { readAddress } from "../../_shared/address";
import { DnsServer } from "./dns_server";
import { RunningContainer, unitsOf } from "./running_containers";

/** If the first file has only a local resolver, podman copies that resolver's own servers from another file. */
const paths = [
  "/etc/resolv.conf",
  "/run/systemd/resolve/resolv.conf",
  "/run/NetworkManager/no-stub-resolv.conf",
];

/** `reload-dns PIDFILE` */
const reloading =
  'pid=$(cat "$1"); grep -q aardvark "/proc/$pid/comm"; kill -HUP "$pid"; touch -c "$1"';

/** @param known The servers at the last check, or `null` at the agent's first check. */
export function checkNameServers(
  drift: Drift,
  containers: RunningContainer[],
  server: DnsServer,
  known: string | null,
): void {
  for (let i = 0; i < paths.length; i++) drift.watchFile(paths[i]);
  const file = readFile(paths[0]);
  if (file === null) return;
  const current = serversIn(file.text).join(" ");
  drift.remember(current);
  const hasChanged = known === null ? file.modifiedMs > server.startedMs : known != current;
  if (hasChanged && server.isRunning) {
    drift.fault(
      "name-servers",
      "Podman's DNS server has outdated name servers",
      `${paths[0]} has changed since aardvark-dns has read the file`,
      `Run there: kill -HUP $(cat ${server.pidPath})`,
      unitsOf(containers.filter((each: RunningContainer) => each.hasDns && each.isRouted)),
      [["sh", "-ec", reloading, "reload-dns", server.pidPath]],
    );
  }
  drift.fault(
    "copied-name-servers",
    "Containers use former name servers",
    `A container without a Network keeps the name servers from its start, and ${
      paths[0]
    } no longer has any of those servers`,
    "Restart each affected service: khutulun service restart SERVICE",
    unitsOf(withFormerServers(containers)),
  );
}

function withFormerServers(containers: RunningContainer[]): RunningContainer[] {
  let current: string[] = [];
  let changedMs: f64 = 0;
  for (let i = 0; i < paths.length; i++) {
    const file = readFile(paths[i]);
    if (file === null) continue;
    current = current.concat(serversIn(file.text));
    changedMs = max(changedMs, file.modifiedMs);
  }
  const found: RunningContainer[] = [];
  // Podman would give a restarted container public servers, and not the host's.
  if (current.every((each: string) => each.startsWith("127.") || each == "::1")) return found;
  for (let i = 0; i < containers.length; i++) {
    const each = containers[i];
    if (each.hasDns || each.isOnBridge && !each.isRouted || !isInDefaultFolder(each)) continue;
    const copy = readFile(each.resolvConf);
    // A newer copy was made from the current file, or the container has chosen its own servers.
    if (copy === null || copy.modifiedMs >= changedMs) continue;
    const servers = serversIn(copy.text);
    let isCurrent = servers.length == 0;
    for (let n = 0; n < servers.length; n++) isCurrent = isCurrent || current.includes(servers[n]);
    if (!isCurrent) found.push(each);
  }
  return found;
}

/** The manifest allows no other folder. */
function isInDefaultFolder(container: RunningContainer): bool {
  return container.resolvConf.startsWith("/run/containers/storage/") &&
    container.resolvConf.endsWith(`-containers/${container.id}/userdata/resolv.conf`) &&
    container.resolvConf.split("/").length == 8;
}

function serversIn(text: string): string[] {
  const servers: string[] = [];
  const lines = text.replaceAll("\t", " ").split("\n");
  for (let i = 0; i < lines.length; i++) {
    const words = lines[i].split(" ").filter((each: string) => each != "");
    if (words.length < 2 || words[0] != "nameserver") continue;
    const address = readAddress(words[1]);
    servers.push(address == "" ? words[1] : address);
  }
  return servers;
}
