import { readFile } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";

/** A listening socket on this host. */
export class Listener {
  constructor(
    /** `tcp` or `udp`. */
    readonly protocol: string,
    readonly address: string,
    readonly port: i64,
    /**
     * The commands and pids of the processes that hold the socket, as parallel lists. Empty if the agent may not see
     * them.
     */
    readonly commands: string[],
    readonly pids: i64[],
    /** The socket owner's uid if the processes are unknown, or else -1. */
    readonly uid: i64,
  ) {}

  /** Describes the socket's holder for users, such as `python3 (pid 812)`. */
  describe(): string {
    if (this.pids.length > 0) return `${this.commands[0]} (pid ${this.pids[0]})`;
    if (this.uid >= 0) return `a process of user ${this.uid} (install ss of iproute2 to see which)`;
    return "a process of another user (as root, ss -lntup shows which)";
  }
}

/** Lists all listening sockets with `ss`, or from /proc/net if `ss` is unavailable. */
export function findListeners(): Listener[] {
  const result = probe(["ss", "-Hlntup"], ["invalid option", "netlink"]);
  if (result.isOk) return parseSocketStatistics(result.stdout);
  const listeners: Listener[] = [];
  addTable(listeners, "tcp", "/proc/net/tcp", "0A");
  addTable(listeners, "tcp", "/proc/net/tcp6", "0A");
  addTable(listeners, "udp", "/proc/net/udp", "07");
  addTable(listeners, "udp", "/proc/net/udp6", "07");
  return listeners;
}

/** Whether a holder of the port may have exited or started meanwhile. `ss` scans the processes before it lists the sockets. */
export function hasUncertainHolder(listeners: Listener[], port: i64): bool {
  for (let i = 0; i < listeners.length; i++) {
    if (listeners[i].port != port) continue;
    if (listeners[i].pids.length == 0) return true;
    if (readFile(`/proc/${listeners[i].pids[0]}/cgroup`) === null) return true;
  }
  return false;
}

/** Reads lines such as `tcp LISTEN 0 5 0.0.0.0:8080 0.0.0.0:* users:(("python3",pid=812,fd=3))`. */
function parseSocketStatistics(text: string): Listener[] {
  const listeners: Listener[] = [];
  const lines = text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    const words = splitWords(lines[i]);
    if (words.length < 6) continue;
    const colon = words[4].lastIndexOf(":");
    const commands: string[] = [];
    const pids: i64[] = [];
    for (let w = 6; w < words.length; w++) readUsers(words.slice(w).join(" "), commands, pids);
    const port = parseInt(words[4].substring(colon + 1)) as i64;
    const address = plainAddress(words[4].substring(0, colon));
    listeners.push(new Listener(words[0], address, port, commands, pids, -1));
  }
  return listeners;
}

/** Parses the process list of an `ss` line, such as `users:(("nginx",pid=7,fd=3),("nginx",pid=8,fd=3))`. */
function readUsers(text: string, commands: string[], pids: i64[]): void {
  if (!text.startsWith("users:(")) return;
  const parts = text.split('("');
  for (let i = 1; i < parts.length; i++) {
    const quote = parts[i].indexOf('",pid=');
    if (quote < 0) continue;
    commands.push(parts[i].substring(0, quote));
    pids.push(parseInt(parts[i].substring(quote + 6)) as i64);
  }
}

/** Reads lines such as `0: 0100007F:1F90 00000000:0000 0A … uid …` (proc(5)). */
function addTable(listeners: Listener[], protocol: string, path: string, state: string): void {
  const file = readFile(path);
  if (file === null) return;
  const lines = file.text.split("\n");
  for (let i = 1; i < lines.length; i++) {
    const words = splitWords(lines[i]);
    if (words.length < 8 || words[3] != state) continue;
    const colon = words[1].lastIndexOf(":");
    const port = parseInt(words[1].substring(colon + 1), 16) as i64;
    const address = kernelAddress(words[1].substring(0, colon));
    listeners.push(new Listener(protocol, address, port, [], [], parseInt(words[7]) as i64));
  }
}

/** Decodes a hex address from /proc/net. IPv6 addresses stay in hex, except for the wildcard address. */
function kernelAddress(hex: string): string {
  if (hex.length != 8) return hex == "0".repeat(32) ? "::" : hex;
  const parts: string[] = [];
  for (let at = 6; at >= 0; at -= 2) {
    parts.push((parseInt(hex.substr(at, 2), 16) as i32).toString());
  }
  return parts.join(".");
}

/** Strips brackets and the interface suffix from an address such as `[::]` or `127.0.0.53%lo`. */
function plainAddress(text: string): string {
  let address = text.startsWith("[") ? text.substring(1, text.length - 1) : text;
  const percent = address.indexOf("%");
  if (percent >= 0) address = address.substring(0, percent);
  return address.startsWith("::ffff:") ? address.substring(7) : address;
}

/** Whether an address is a wildcard, which matches every address of the host. */
export function isAnyAddress(address: string): bool {
  return address == "" || address == "*" || address == "0.0.0.0" || address == "::";
}

function splitWords(line: string): string[] {
  const words: string[] = [];
  const parts = line.split(" ");
  for (let i = 0; i < parts.length; i++) if (parts[i].length > 0) words.push(parts[i]);
  return words;
}
