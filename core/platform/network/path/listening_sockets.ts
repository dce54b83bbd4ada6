/** Reads the listening TCP sockets of a network namespace from `/proc`. */
import { parseIp } from "../../../base/mod.ts";

const listenState = "0A";
/** The prefix of an IPv4 address in an IPv6 socket. */
const mappedPrefix = `${"0".repeat(20)}ffff`;
const loopback = new RegExp(`^((${mappedPrefix})?7f.{6}|0{31}1)$`);

interface Socket {
  /** The bytes of the bound address, in hexadecimal. */
  readonly bound: string;
  readonly port: number;
}

/** See `PacketPath.listeningPorts`. */
export async function listeningPorts(
  address: string,
  ports: readonly number[],
): Promise<ReadonlySet<number>> {
  const own = parseIp(address).toHex();
  const sockets = (await readSockets("/proc")).filter(({ bound }) => {
    const isWildcard = /^0+$/.test(bound) && bound.length >= own.length;
    return isWildcard || bound === own || bound === mappedPrefix + own;
  });
  return new Set(sockets.map(({ port }) => port)).intersection(new Set(ports));
}

/** See `PacketPath.listensInContainer`. */
export async function listensInContainer(pid: number, port: number): Promise<boolean | undefined> {
  try {
    // The unit's main process is the container's monitor, and its child is in the container's network namespace.
    const [child] = (await Deno.readTextFile(`/proc/${pid}/task/${pid}/children`)).split(" ");
    if (!child) return undefined;
    const [inside, own] = await Promise.all(
      [child, "self"].map((each) => Deno.readLink(`/proc/${each}/ns/net`)),
    );
    if (inside === own) return undefined;
    const sockets = await readSockets(`/proc/${child}`);
    return sockets.some((each) => each.port === port && !loopback.test(each.bound));
  } catch {
    // The container has exited, or belongs to another user.
    return undefined;
  }
}

async function readSockets(folder: string): Promise<Socket[]> {
  const tables = await Promise.all([
    Deno.readTextFile(`${folder}/net/tcp`),
    // A kernel without IPv6 lacks this table.
    Deno.readTextFile(`${folder}/net/tcp6`).catch((error) =>
      error instanceof Deno.errors.NotFound ? "" : Promise.reject(error)
    ),
  ]);
  const lines = [...tables.join("").matchAll(/^ *\d+: (\w+):(\w+) \S+ (\w+)/gm)];
  return lines.filter(([, , , state]) => state === listenState).map(([, local, port]) => {
    // The kernel prints each 32 bits of an address in the machine's byte order.
    const words = Uint32Array.from(local.match(/.{8}/g)!, (each) => parseInt(each, 16));
    return { bound: new Uint8Array(words.buffer).toHex(), port: parseInt(port, 16) };
  });
}
