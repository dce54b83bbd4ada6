/** The socket system calls, for which Deno has no options. The constants are the same on x86_64 and aarch64. */
import { parseIp } from "../../../base/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";

const functions = {
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  connect: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  send: { parameters: ["i32", "buffer", "usize", "i32"], result: "i32" },
  recv: { parameters: ["i32", "buffer", "usize", "i32"], result: "i32" },
  getsockname: { parameters: ["i32", "buffer", "buffer"], result: "i32" },
  getsockopt: { parameters: ["i32", "i32", "i32", "buffer", "buffer"], result: "i32" },
  setsockopt: { parameters: ["i32", "i32", "i32", "buffer", "u32"], result: "i32" },
  setns: { parameters: ["i32", "i32"], result: "i32" },
  unshare: { parameters: ["i32"], result: "i32" },
} as const;

type SocketCalls = Deno.DynamicLibrary<typeof functions>["symbols"];

let loaded: SocketCalls | undefined;

export function socketCalls(): SocketCalls {
  return loaded ??= Deno.dlopen("libc.so.6", functions).symbols;
}

export const families = { ipv4: 2, ipv6: 10, netlink: 16 } as const;

/** Each type includes `SOCK_NONBLOCK` and `SOCK_CLOEXEC`. */
export const socketTypes = { stream: 0x80801, datagram: 0x80802, raw: 0x80803 } as const;

export function familyOf(address: Uint8Array): number {
  return address.length === 4 ? families.ipv4 : families.ipv6;
}

/** Returns a `sockaddr_in` or `sockaddr_in6`. */
export function encodeSocketAddress({ host, port }: Endpoint): Uint8Array<ArrayBuffer> {
  const address = parseIp(host);
  const bytes = new Uint8Array(address.length === 4 ? 16 : 28);
  bytes.set([familyOf(address), 0, port >> 8, port & 255]);
  bytes.set(address, address.length === 4 ? 4 : 8);
  return bytes;
}

export function localEndpointOf(socket: number): Endpoint {
  const bytes = new Uint8Array(28);
  socketCalls().getsockname(socket, bytes, Uint32Array.of(bytes.length));
  const view = new DataView(bytes.buffer);
  const host = bytes[0] === families.ipv4
    ? bytes.subarray(4, 8).join(".")
    : Array.from({ length: 8 }, (_, at) => view.getUint16(8 + 2 * at).toString(16)).join(":");
  return { host, port: view.getUint16(2) };
}
