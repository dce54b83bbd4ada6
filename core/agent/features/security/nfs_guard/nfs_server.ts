/** Finds the NFS server of the shared state, which can be another machine or this host. */
import { FileError, type Files, ifMissing } from "../../../../ports/mod.ts";
import { mountAt } from "../../../../store/mod.ts";

export interface NfsServer {
  /** The server's name in the mount's source. Absent if the state is on a local disk. */
  readonly name?: string;
  /** The addresses that the kernel connects to. */
  readonly addresses: readonly string[];
  readonly ports: readonly number[];
  /** Whether this host is the server. */
  readonly isLocal: boolean;
  /** With Kerberos, the server does not trust the user ids that a client sends. */
  readonly usesKerberos: boolean;
  /** The export is known to accept source ports above 1023. The option `insecure` is not visible to clients. */
  readonly acceptsHighPorts: boolean;
}

export interface NfsSearch {
  /** Absent if the state is neither mounted by NFS nor exported in a readable file. */
  readonly server?: NfsServer;
  /** The errors of the files that exist but cannot be read. Such a file may name further exports or ports. */
  readonly errors: readonly FileError[];
}

/** The reads of optional files. A missing or unreadable file counts as empty. */
type OptionalFiles = Pick<Files, "list" | "readText">;

const nfsPort = 2049;

/**
 * Continues after an unreadable file, so that the guard still covers the exports and ports of the other files.
 *
 * @param state The state's path, without symbolic links.
 * @param hostAddress The address of this host.
 */
export async function findNfsServer(
  files: Files,
  state: string,
  hostAddress: string,
): Promise<NfsSearch> {
  const errors: FileError[] = [];
  const orEmpty = <T>(read: Promise<T>, empty: T): Promise<T> =>
    read.catch(ifMissing(empty)).catch((error) => {
      if (!(error instanceof FileError)) throw error;
      errors.push(error);
      return empty;
    });
  const optional: OptionalFiles = {
    list: (path) => orEmpty(files.list(path), []),
    readText: (path) => orEmpty(files.readText(path), ""),
  };
  const mount = await mountAt(files, state);
  const options = mount && /^nfs4?$/.test(mount.type) ? mount.options : undefined;
  const values = (pattern: RegExp): string[] =>
    (options ?? []).flatMap((each) => pattern.exec(each)?.[1] ?? []);
  // A link-local address has the suffix "%INTERFACE".
  const addresses = values(/^(?:mount)?addr=([\da-f:.]+)(?:%.+)?$/i);
  const isOwnAddress = (each: string): boolean =>
    each === hostAddress || /^(127\.|::1$)/.test(each);
  const exported = options === undefined ? await exportsOf(optional, state) : [];
  if (options === undefined && exported.length === 0) return { errors };
  const isLocal = options === undefined || addresses.some(isOwnAddress);
  const listening = isLocal ? await optional.readText("/proc/fs/nfsd/portlist") : "";
  const ports = [nfsPort, ...values(/^port=(\d+)$/), ...listening.match(/\d+$/gm) ?? []];
  const server: NfsServer = {
    ...options && { name: mount!.source.split(":/")[0].replace(/^\[|\]$/g, "") },
    addresses: [...new Set(addresses)],
    ports: [...new Set(ports.map(Number))].filter((port) => port > 0).sort((a, b) => a - b),
    isLocal,
    usesKerberos: values(/^sec=(krb5[ip]?)$/).length > 0,
    acceptsHighPorts: options?.includes("noresvport") ??
      exported.some((line) => /[(,]insecure[,)]/.test(line)),
  };
  return { server, errors };
}

/** Returns the lines of exports(5) that include a path. Configured exports count too, because the server may start after the agent. */
async function exportsOf(files: OptionalFiles, path: string): Promise<string[]> {
  const directory = "/etc/exports.d";
  const names = (await files.list(directory)).filter((name) => name.endsWith(".exports"));
  const tables = ["/var/lib/nfs/etab", "/etc/exports", ...names.map((it) => `${directory}/${it}`)];
  const found: string[] = [];
  for (const table of tables) {
    for (const line of (await files.readText(table)).replaceAll("\\\n", " ").split("\n")) {
      const [, quoted, plain] = /^\s*(?:"(\/[^"]*)"|(\/\S*))/.exec(line) ?? [];
      const root = (quoted ?? plain)?.replace(/\/*$/, "/")
        .replaceAll(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(parseInt(octal, 8)));
      if (root !== undefined && `${path}/`.startsWith(root)) found.push(line);
    }
  }
  return found;
}
