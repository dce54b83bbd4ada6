/** Finds the NFS server of the shared state, which can be another machine or this host. */
import type { Files } from "../../../../ports/mod.ts";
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

const nfsPort = 2049;

/**
 * Returns `undefined` if the state is neither mounted by NFS nor exported.
 *
 * @param state The state's path, without symbolic links.
 * @param hostAddress The address of this host.
 */
export async function findNfsServer(
  files: Files,
  state: string,
  hostAddress: string,
): Promise<NfsServer | undefined> {
  const mount = await mountAt(files, state);
  const options = mount && /^nfs4?$/.test(mount.type) ? mount.options : undefined;
  const values = (pattern: RegExp): string[] =>
    (options ?? []).flatMap((each) => pattern.exec(each)?.[1] ?? []);
  // A link-local address has the suffix "%INTERFACE".
  const addresses = values(/^(?:mount)?addr=([\da-f:.]+)(?:%.+)?$/i);
  const isOwnAddress = (each: string): boolean =>
    each === hostAddress || /^(127\.|::1$)/.test(each);
  const exported = options === undefined ? await exportsOf(files, state) : [];
  if (options === undefined && exported.length === 0) return undefined;
  const isLocal = options === undefined || addresses.some(isOwnAddress);
  const listening = isLocal ? await readOptional(files, "/proc/fs/nfsd/portlist") : "";
  const ports = [nfsPort, ...values(/^port=(\d+)$/), ...listening.match(/\d+$/gm) ?? []];
  return {
    ...options && { name: mount!.source.split(":/")[0].replace(/^\[|\]$/g, "") },
    addresses: [...new Set(addresses)],
    ports: [...new Set(ports.map(Number))].filter((port) => port > 0).sort((a, b) => a - b),
    isLocal,
    usesKerberos: values(/^sec=(krb5[ip]?)$/).length > 0,
    acceptsHighPorts: options?.includes("noresvport") ??
      exported.some((line) => /[(,]insecure[,)]/.test(line)),
  };
}

/** Returns the lines of exports(5) that include a path. Configured exports count too, because the server may start after the agent. */
async function exportsOf(files: Files, path: string): Promise<string[]> {
  const directory = "/etc/exports.d";
  const names = (await files.list(directory).catch(() => [])).filter((name) =>
    name.endsWith(".exports")
  );
  const tables = ["/var/lib/nfs/etab", "/etc/exports", ...names.map((it) => `${directory}/${it}`)];
  const found: string[] = [];
  for (const table of tables) {
    for (const line of (await readOptional(files, table)).replaceAll("\\\n", " ").split("\n")) {
      const [, quoted, plain] = /^\s*(?:"(\/[^"]*)"|(\/\S*))/.exec(line) ?? [];
      const root = (quoted ?? plain)?.replace(/\/*$/, "/")
        .replaceAll(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(parseInt(octal, 8)));
      if (root !== undefined && `${path}/`.startsWith(root)) found.push(line);
    }
  }
  return found;
}

function readOptional(files: Files, path: string): Promise<string> {
  return files.readText(path).catch(() => "");
}
