/**
 * DNS records for the members of an elastic network on other hosts.
 *
 * Podman's DNS server answers a container from all files that list the container's address. The remote members get a
 * file of their own, because podman's file exists only while a local container runs.
 */
import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { aardvarkFolder, addressesIn, linesOf, podmanLines, validNames } from "./aardvark";
import { currentAddresses, wantedAddresses } from "./local_members";
import { podmanName } from "./names";
import { Subnet } from "./subnet";

/** Replaces the file `$0` with the other arguments as lines, or removes it if there are none. Then reloads the server. */
const script = 'umask 077; mkdir -p "${0%/*}"; new=${0%/*}.${0##*/}; ' +
  'if [ $# = 0 ]; then rm -f "$0"; else printf "%s\\n" "$@" > "$new"; mv "$new" "$0"; fi; ' +
  'pid=$(grep -s . "${0%/*}/aardvark.pid") || exit 0; ' +
  'if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid"; fi';

/** The suffix marks the file as an internal network, so that the file gives no container access to external DNS. */
export function remoteNamesPath(host: Host, itemName: string): string {
  return `${aardvarkFolder(host)}/${podmanName(itemName)}.remote%int`;
}

export function remoteNamesCommand(path: string, lines: string[]): string[] {
  return ["sh", "-ec", script, path].concat(lines);
}

export class RemoteNames {
  private readonly path: string;

  /** @param id The network's VXLAN id. */
  constructor(private readonly item: Item, private readonly host: Host, private readonly id: u32) {
    this.path = remoteNamesPath(host, item.name);
  }

  /** Returns the file's lines according to the graph alone. */
  wantedLines(): string[] {
    return this.remoteLines("isWanted").concat(this.localLines(""));
  }

  /** Returns the file's lines for the reported phases, and for the containers that run in podman's `network`. */
  currentLines(network: string): string[] {
    return this.remoteLines("isListed").concat(this.localLines(network));
  }

  private remoteLines(flag: string): string[] {
    const id = this.id;
    // The server requires an address for each file. No container uses this loopback address.
    const lines = [`127.${64 + (id >> 16) % 128}.${(id >> 8) & 255}.${id & 255}`];
    const members = this.item.properties.at("overlay").at("members").asList();
    for (let i = 0; i < members.length; i++) {
      if (!members[i].booleanOr(flag, false)) continue;
      const part = members[i].at("part").asText();
      const name = podmanName(members[i].at("name").asText());
      const subnet = new Subnet(part, this.item.claims);
      const address = subnet.at(members[i].at("number").asInteger());
      lines.push(this.record(address, [name].concat(members[i].textsOr("aliases", []))));
    }
    return lines;
  }

  /** Whether the file has these lines. The line of a former local member needs no step of its own. */
  has(lines: string[]): bool {
    const found = linesOf(this.path);
    const current: string[] = [];
    for (let i = 0; i < found.length; i++) {
      if (!this.isFormerMember(found[i], lines)) current.push(found[i]);
    }
    return current.join("\n") == lines.join("\n");
  }

  /**
   * Adds the local members that the graph has dropped, but that still run in podman's `network`. Such a container serves
   * requests until it is drained, and without its line it would resolve no remote name.
   */
  withLeavingMembers(lines: string[], network: string): string[] {
    const running = podmanLines(this.host, network);
    const found = linesOf(this.path);
    const leaving: string[] = [];
    for (let i = 0; i < found.length; i++) {
      if (this.isFormerMember(found[i], lines) && sharesAddress(found[i], running)) {
        leaving.push(found[i]);
      }
    }
    return lines.concat(leaving);
  }

  /** A local member has one name, and a remote member has several. */
  private isFormerMember(line: string, lines: string[]): bool {
    const names = line.slice(line.lastIndexOf(" ") + 1);
    return line.includes(" ") && !names.includes(",") && names.endsWith(`.${this.item.service}`) &&
      !lines.includes(line) && !sharesAddress(line, lines);
  }

  /** Returns the command that writes the file, or removes the file if there are no lines. */
  command(lines: string[]): string[] {
    return remoteNamesCommand(this.path, lines);
  }

  /** Like `command`, but keeps an existing file, which the agent has written from the reported phases. */
  bootCommand(lines: string[]): string[] {
    return ["sh", "-ec", `[ ! -e "$0" ] || exit 0; ${script}`, this.path].concat(lines);
  }

  /** Lists each local member with its addresses. If `network` is empty, the running containers are ignored. */
  private localLines(network: string): string[] {
    const lines: string[] = [];
    for (let i = 0; i < this.item.relations.length; i++) {
      const relation = this.item.relations[i];
      if (relation.side != "target" || relation.other.at("host").asText() != this.host.id) continue;
      const addresses = network == ""
        ? wantedAddresses(this.item, relation.other)
        : currentAddresses(this.item, network, relation.other, this.host);
      // The file format requires a name. Podman's own file has the member's real names.
      const name = `${relation.other.at("id").asText()}.${this.item.service}`;
      if (addresses.length > 0) lines.push(this.record(addresses.join(","), [name]));
    }
    return lines.sort();
  }

  /** Formats a line. Its id is unique to this file, because an id that two files share would duplicate the answers. */
  private record(addresses: string, names: string[]): string {
    return `${this.id}/${addresses} ${addresses}  ${validNames(names).join(",")}`;
  }
}

function sharesAddress(line: string, others: string[]): bool {
  const own = addressesIn(line);
  for (let i = 0; i < others.length; i++) {
    const addresses = addressesIn(others[i]);
    for (let k = 0; k < own.length; k++) if (addresses.includes(own[k])) return true;
  }
  return false;
}
