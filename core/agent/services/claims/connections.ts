import { FileError, type Files } from "../../../ports/mod.ts";

const tables = ["/proc/net/tcp", "/proc/net/tcp6"];

/** States of the kernel's tables: those that listen, and those that are over and kept for a while. */
const listening = "0A";
const over: ReadonlySet<string> = new Set(["06", "07"]);

/** Who is connected to ports of this host. */
export interface Connections {
  /** All that the kernel still knows, by both of their ends. */
  readonly all: ReadonlySet<string>;
  /** Whether any of them is open. */
  readonly isAnyOpen: boolean;
}

/** Returns the TCP connections to ports of this host; none on a host without the kernel's tables. */
export async function connectionsTo(
  ports: ReadonlySet<number>,
  files: Pick<Files, "readText">,
): Promise<Connections> {
  const texts = await Promise.all(tables.map((path) => files.readText(path).catch(nothingThere)));
  const found = texts.flatMap((text) => parseConnections(text, ports));
  return {
    all: new Set(found.map(({ ends }) => ends)),
    isAnyOpen: found.some(({ isOpen }) => isOpen),
  };
}

function nothingThere(error: unknown): string {
  if (!(error instanceof FileError)) throw error;
  return "";
}

/** Reads the connections to ports in a table of the kernel; see `parseSockets`. */
export function parseConnections(
  text: string,
  ports: ReadonlySet<number>,
): { readonly ends: string; readonly isOpen: boolean }[] {
  return text.split("\n").slice(1).flatMap((line) => {
    const [_slot, local, remote, state] = line.trim().split(/\s+/, 4);
    if (state === undefined || state === listening) return [];
    if (!ports.has(parseInt(local.slice(local.lastIndexOf(":") + 1), 16))) return [];
    return [{ ends: `${local} ${remote}`, isOpen: !over.has(state) }];
  });
}
