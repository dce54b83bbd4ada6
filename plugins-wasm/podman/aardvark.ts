/**
 * The files of podman's DNS server, aardvark-dns. It reads one file per network. The first line is an address to listen
 * on, and each other line is `ID IPV4,… IPV6,… NAME,…`.
 */
import { Host, readFile } from "../../plugin-pdk/assemblyscript/mod";

/** Returns the directory that systemd calls `%t`. */
export function runtimeRoot(host: Host): string {
  const isUsers = host.systemd == "user" && host.runtime.startsWith("/run/user/");
  return isUsers ? host.runtime.split("/").slice(0, 4).join("/") : "/run";
}

export function aardvarkFolder(host: Host): string {
  return `${runtimeRoot(host)}/containers/networks/aardvark-dns`;
}

const forgetScript =
  'folder=$1/containers/networks/aardvark-dns; rm -f "$folder/$2" "$folder/$2%int"; ' +
  'pid=$(grep -s . "$folder/aardvark.pid") || exit 0; ' +
  'if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid" 2> /dev/null || :; fi';

/**
 * Returns the command that removes podman's file for a removed network. Podman keeps a file that has a stale line. The server then
 * cannot listen on the file's address and fails to start, and so does every container on a network with DNS.
 */
export function forgetNetworkCommand(host: Host, network: string): string[] {
  return ["sh", "-ec", forgetScript, "forget", runtimeRoot(host), network];
}

/** Returns the lines of podman's own file for a network. The file exists while a container runs on the network. */
export function podmanLines(host: Host, network: string): string[] {
  const path = `${aardvarkFolder(host)}/${network}`;
  return linesOf(path).concat(linesOf(`${path}%int`));
}

export function linesOf(path: string): string[] {
  const file = readFile(path);
  if (file === null) return [];
  return file.text.trimEnd().split("\n");
}

/** Returns the IPv4 addresses in a line. */
export function addressesIn(line: string): string[] {
  const fields = line.split(" ");
  if (fields.length < 2) return [];
  return fields[1].split(",");
}

/** Omits the names that contain the file's separators, which are not valid in DNS either. */
export function validNames(names: string[]): string[] {
  return names.filter((name: string) =>
    name != "" && !name.includes(" ") && !name.includes(",") && !name.includes("\n")
  );
}
