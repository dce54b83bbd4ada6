/** Resets TCP connections that wait in a listener's accept queue, through sock_diag(7). The layouts are from `linux/inet_diag.h`. */
import { parseIp } from "../../../base/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import { askNetlink } from "./netlink.ts";
import { families } from "./socket_calls.ts";

interface Socket {
  readonly family: number;
  /** The kernel's `inet_diag_sockid`. */
  readonly id: Uint8Array;
  readonly port: number;
  /** The local address in hexadecimal, without the prefix of a mapped IPv4 address. Empty for a wildcard. */
  readonly address: string;
  /** For a listener, the length of its accept queue. */
  readonly queued: number;
  /** A connection has no inode until it is accepted. */
  readonly inode: number;
}

const sockDiagProtocol = 4;
const messages = { list: 20, destroy: 21 };
const states = { established: 1 << 1, closeWait: 1 << 8, listening: 1 << 10 };
const tcp = 6;
const idBytes = 48;

export class UnacceptedConnections {
  /** The queue length of each listener at the last call, by inode. A reset connection stays in the queue. */
  #queued = new Map<number, number>();

  /** See `PacketPath.resetUnaccepted`. Listing the listeners is cheap, but listing connections walks the kernel's whole table. */
  reset(endpoints: readonly Endpoint[]): number {
    const addresses = new Map(endpoints.map(({ host, port }) => [port, parseIp(host).toHex()]));
    const listeners = [families.ipv4, families.ipv6]
      .flatMap((family) => list(family, states.listening))
      .filter(({ address, port, queued }) =>
        queued > 0 && addresses.has(port) && ["", addresses.get(port)].includes(address)
      );
    const grown = listeners.filter(({ inode, queued }) => this.#queued.get(inode) !== queued);
    this.#queued = new Map(listeners.map(({ inode, queued }) => [inode, queued]));
    return grown.flatMap((listener) =>
      list(listener.family, states.established | states.closeWait, listener.port)
        .filter(({ address, inode }) => inode === 0 && ["", address].includes(listener.address))
    ).filter(({ family, id }) => ask(messages.destroy, family, 0, id).errno === 0).length;
  }
}

/** The port 0 matches all local ports. */
function list(family: number, wanted: number, port = 0): Socket[] {
  const filter = new Uint8Array(idBytes);
  new DataView(filter.buffer).setUint16(0, port);
  return ask(messages.list, family, wanted, filter).payloads.map((bytes) => {
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    const address = bytes.subarray(8, family === families.ipv4 ? 12 : 24).toHex();
    return {
      family,
      id: bytes.subarray(4, 4 + idBytes),
      port: view.getUint16(4),
      address: address.replace(/^0{20}ffff|^0+$/, ""),
      queued: view.getUint32(56, true),
      inode: view.getUint32(68, true),
    };
  });
}

function ask(
  type: number,
  family: number,
  wanted: number,
  id: Uint8Array,
): ReturnType<typeof askNetlink> {
  const payload = [family, tcp, 0, 0, ...new Uint8Array(Uint32Array.of(wanted).buffer), ...id];
  return askNetlink(sockDiagProtocol, { type, isDump: type === messages.list, payload });
}
