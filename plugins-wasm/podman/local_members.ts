/**
 * The addresses with which a local container appears in the files of remote names (`remote_names.ts`).
 *
 * A query can come from any of a container's addresses, so a file must list them all, but only while the container is on the file's
 * network. Otherwise the container would resolve names that it cannot reach. A container keeps some of its addresses when it joins or
 * leaves a network, so its unit updates the files between the stop and the start. A line begins with the address on the file's network.
 */
import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { quoteAll } from "../_shared/unit_syntax";
import { aardvarkFolder, addressesIn, podmanLines } from "./aardvark";
import { addressesOf, isElastic, networksOf, nodeNameOf } from "./network";

/** Lists the addresses `$1` in the files of their networks in the folder `$0`, and removes them from the other files. Podman then reloads the server. */
const script = 'umask 077; cd "$0" 2> /dev/null || exit 0; exec 9< .; flock 9; ' +
  'for file in *.remote%int; do [ -e "$file" ] || break; awk -v "all=,$1," \'' +
  '{ split($2, has, ",") } index(all, "," has[1] ",") { list = all; sub("," has[1] ",", ",", list); sub(",$", "", list); ' +
  'list = has[1] list; sub("/.*", "/" list, $1); print $1, list, "", $3; next } ' +
  '{ for (i in has) if (index(all, "," has[i] ",")) next; print }\' "$file" > ../remote.new; ' +
  'cmp -s ../remote.new "$file" || mv ../remote.new "$file"; done; rm -f ../remote.new';

/** Returns the `[Service]` line of a container or pod that is on an elastic network and has further addresses, or else an empty string. */
export function membershipLine(item: Item, host: Host): string {
  const addresses = valuesOf(addressesOf(item));
  if (addresses.length < 2 || !networksOf(item.relations).some((each) => isElastic(each))) {
    return "";
  }
  const argv = ["sh", "-ec", script, aardvarkFolder(host), addresses.join(",")];
  return `ExecStartPre=-${quoteAll(argv)}\n`;
}

/** Returns the addresses that a member has in the graph. */
export function wantedAddresses(network: Item, member: Json): string[] {
  const all = member.at("attributes").objectOr("network_addresses");
  const own = all.find(nodeNameOf(network.id));
  return own === null ? [] : union([own.asText()], valuesOf(all));
}

/**
 * Like `wantedAddresses`, but for the member's running container, which may have other networks until it restarts.
 *
 * @param name The network's name in podman.
 */
export function currentAddresses(network: Item, name: string, member: Json, host: Host): string[] {
  const wanted = wantedAddresses(network, member);
  const names = union([name], member.at("attributes").textsOr("joined", []));
  if (names.length == 1) return wanted;
  let lines: string[] = [];
  for (let i = 0; i < names.length; i++) lines = lines.concat(podmanLines(host, names[i]));
  const running = addressesOfContainer(lines, wanted);
  return running.length == 0 || running.includes(wanted[0])
    ? union(wanted, running)
    : wanted.slice(0, 1);
}

/** Returns all addresses of the container that has one of the given addresses, from the lines of podman's files. */
function addressesOfContainer(lines: string[], given: string[]): string[] {
  let id = "";
  for (let i = 0; i < lines.length; i++) {
    const found = addressesIn(lines[i]);
    if (found.length > 0 && given.includes(found[0])) id = lines[i].split(" ")[0];
  }
  let addresses: string[] = [];
  for (let i = 0; i < lines.length && id != ""; i++) {
    if (lines[i].startsWith(`${id} `)) addresses = addresses.concat(addressesIn(lines[i]));
  }
  return addresses;
}

function union(first: string[], second: string[]): string[] {
  const all = first.slice();
  for (let i = 0; i < second.length; i++) if (!all.includes(second[i])) all.push(second[i]);
  return all;
}

function valuesOf(map: Json): string[] {
  const keys = map.keys().sort();
  const values: string[] = [];
  for (let i = 0; i < keys.length; i++) values.push(map.at(keys[i]).asText());
  return values;
}
