import type { Files } from "../../../ports/mod.ts";
import { ignoreFileError, parseSockets } from "./listeners.ts";

const tables = ["net/tcp", "net/tcp6"];

/** Socket states in `/proc/net/tcp`: LISTEN, and the closed states TIME_WAIT and CLOSE. */
const listening = "0A";
const closedStates: ReadonlySet<string> = new Set(["06", "07"]);

export interface Connections {
  /** The local and remote address of each connection, including recently closed connections. */
  readonly all: ReadonlySet<string>;
  readonly isAnyOpen: boolean;
}

/** The TCP ports of a replica. */
export interface ReplicaPorts {
  readonly onHost: ReadonlySet<number>;
  /**
   * For a container with its own network: the main process of its unit, and its ports inside. The kernel forwards the
   * published ports, so the host has no socket for their connections.
   */
  readonly container?: {
    readonly pid: number;
    readonly ports: ReadonlySet<number>;
    /** Other containers can connect to every port on which the container listens. */
    readonly isOnNetwork?: boolean;
  };
}

/** Returns the TCP connections to a replica's ports. The result is empty on a host without `/proc/net/tcp`. */
export async function connectionsTo(
  { onHost, container }: ReplicaPorts,
  files: Pick<Files, "readText">,
): Promise<Connections> {
  const read = (path: string) => files.readText(path).catch(ignoreFileError);
  const readTables = (folder: string) =>
    Promise.all(tables.map(async (table) => await read(`${folder}/${table}`) ?? ""));
  const ofHost = await readTables("/proc");
  const found = ofHost.flatMap((text) => parseConnections(text, onHost));
  if (container !== undefined) {
    // The unit's main process is the container's monitor, and its child is in the container's network namespace.
    const { pid, isOnNetwork } = container;
    const child = (await read(`/proc/${pid}/task/${pid}/children`))?.match(/\d+/)?.[0];
    const texts = child === undefined ? [] : await readTables(`/proc/${child}`);
    // With an older rootless podman, the child is in the host's namespace, and has the host's sockets.
    const hostSockets = new Set(ofHost.flatMap(listenersIn).map(({ inode }) => inode));
    const own = texts.flatMap(listenersIn).filter(({ inode }) => !hostSockets.has(inode))
      .map(({ key }) => Number(key.slice("tcp/".length)));
    const ports = new Set([...container.ports, ...isOnNetwork ? own : []]);
    const inside = texts.flatMap((text) => parseConnections(text, ports));
    // A container's own health check never stops connecting.
    found.push(...inside.filter(({ ends }) => !isFromItself(ends)));
  }
  return {
    all: new Set(found.map(({ ends }) => ends)),
    isAnyOpen: found.some(({ isOpen }) => isOpen),
  };
}

function listenersIn(text: string): ReturnType<typeof parseSockets> {
  return parseSockets(text, { protocol: "tcp", listening });
}

function isFromItself(ends: string): boolean {
  const [local, remote] = ends.split(" ").map((end) => end.slice(0, end.lastIndexOf(":")));
  return local === remote;
}

/** Parses the connections to the given ports from `/proc/net/tcp`. `parseSockets` shows the format. */
export function parseConnections(
  text: string,
  ports: ReadonlySet<number>,
): { readonly ends: string; readonly isOpen: boolean }[] {
  return text.split("\n").slice(1).flatMap((line) => {
    const [_slot, local, remote, state] = line.trim().split(/\s+/, 4);
    if (state === undefined || state === listening) return [];
    if (!ports.has(parseInt(local.slice(local.lastIndexOf(":") + 1), 16))) return [];
    return [{ ends: `${local} ${remote}`, isOpen: !closedStates.has(state) }];
  });
}
