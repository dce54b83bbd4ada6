/** Reads the listening TCP sockets of this host's network namespace from `/proc/net`. */
import { parseIp } from "../../../base/mod.ts";

const listenState = "0A";
/** The prefix of an IPv4 address in an IPv6 socket. */
const mappedPrefix = `${"0".repeat(20)}ffff`;

/** See `PacketPath.listeningPorts`. */
export async function listeningPorts(
  address: string,
  ports: readonly number[],
): Promise<ReadonlySet<number>> {
  const own = parseIp(address).toHex();
  // A kernel without IPv6 lacks the second table.
  const tables = await Promise.all(
    ["tcp", "tcp6"].map((name) =>
      Deno.readTextFile(`/proc/net/${name}`).catch((error) =>
        error instanceof Deno.errors.NotFound ? "" : Promise.reject(error)
      )
    ),
  );
  const lines = tables.join("").matchAll(/^ *\d+: (\w+):(\w+) \S+ (\w+)/gm);
  return new Set(lines.flatMap(([, local, port, state]) => {
    if (state !== listenState) return [];
    // The kernel prints each 32 bits of an address in the machine's byte order.
    const words = Uint32Array.from(local.match(/.{8}/g)!, (each) => parseInt(each, 16));
    const bound = new Uint8Array(words.buffer).toHex();
    const isWildcard = /^0+$/.test(bound) && bound.length >= own.length;
    return isWildcard || bound === own || bound === mappedPrefix + own ? [parseInt(port, 16)] : [];
  })).intersection(new Set(ports));
}
