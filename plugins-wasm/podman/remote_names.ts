/**
 * DNS records for the members of an elastic network on other hosts.
 *
 * Podman's DNS server, aardvark-dns, reads one file per network, and answers a container from all files that list the
 * container's address. The remote members get a file of their own, so that podman's files have a single writer. The
 * first line is an address to listen on, and each other line is `ID IPV4,… IPV6,… NAME,…`.
 */
import { Host, Item, Json, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { podmanName } from "./names";
import { Subnet } from "./subnet";

const folder = "/run/containers/networks/aardvark-dns";

/** Replaces the file `$0` with the other arguments as lines, or removes it if there are none. Then reloads the server. */
const script = 'umask 077; mkdir -p "${0%/*}"; new=${0%/*}.${0##*/}; ' +
  'if [ $# = 0 ]; then rm -f "$0"; else printf "%s\\n" "$@" > "$new"; mv "$new" "$0"; fi; ' +
  'pid=$(grep -s . "${0%/*}/aardvark.pid") || exit 0; ' +
  'if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid"; fi';

export class RemoteNames {
  private readonly path: string;

  /** @param id The network's VXLAN id. */
  constructor(private readonly item: Item, private readonly host: Host, private readonly id: u32) {
    // The suffix marks the file as an internal network, so that the file gives no container access to external DNS.
    this.path = `${folder}/${podmanName(item.name)}.remote%int`;
  }

  /** Returns the file's lines for the members whose flag is set: `isWanted` or `isListed`. */
  lines(flag: string): string[] {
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
    return lines.concat(this.localLines());
  }

  /** Whether the file has these lines. */
  has(lines: string[]): bool {
    const file = readFile(this.path);
    return file !== null && file.text == `${lines.join("\n")}\n`;
  }

  /** Returns the command that writes the file, or removes the file if there are no lines. */
  command(lines: string[]): string[] {
    return ["sh", "-ec", script, this.path].concat(lines);
  }

  /** Lists each local member with its addresses on all networks, because a query can come from any of them. */
  private localLines(): string[] {
    const lines: string[] = [];
    for (let i = 0; i < this.item.relations.length; i++) {
      const relation = this.item.relations[i];
      if (relation.side != "target" || relation.other.at("host").asText() != this.host.id) continue;
      const addresses = valuesOf(relation.other.at("attributes").objectOr("network_addresses"));
      // The file format requires a name. Podman's own file has the member's real names.
      const name = `${relation.other.at("id").asText()}.${this.item.service}`;
      if (addresses.length > 0) lines.push(this.record(addresses.join(","), [name]));
    }
    return lines.sort();
  }

  /**
   * Formats a line. Its id is unique to this file, because an id that two files share would duplicate the answers.
   * Names that contain the file's separators are not valid in DNS either.
   */
  private record(addresses: string, names: string[]): string {
    const valid = names.filter((name: string) =>
      !name.includes(" ") && !name.includes(",") && !name.includes("\n")
    );
    return `${this.id}/${addresses} ${addresses}  ${valid.join(",")}`;
  }
}

function valuesOf(map: Json): string[] {
  const keys = map.keys().sort();
  const values: string[] = [];
  for (let i = 0; i < keys.length; i++) values.push(map.at(keys[i]).asText());
  return values;
}
