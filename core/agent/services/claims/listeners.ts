import { FileError, type Files, type Processes } from "../../../ports/mod.ts";

export interface Listener {
  /** The protocol and port, such as `tcp/9001`. */
  readonly key: string;
  /** The listening process, for display: `nginx (pid 812)`. */
  readonly holder: string;
  /** The systemd unit of the process, such as `nginx.service`. */
  readonly unit?: string;
}

const tables = [
  { path: "/proc/net/tcp", protocol: "tcp", listening: "0A" },
  { path: "/proc/net/tcp6", protocol: "tcp", listening: "0A" },
  { path: "/proc/net/udp", protocol: "udp", listening: "07" },
  { path: "/proc/net/udp6", protocol: "udp", listening: "07" },
] as const;

/**
 * Lists this host's listening sockets and their processes. Reading `/proc/net` is cheap but names no processes, and
 * `ss` scans every process, so `ss` runs only when a new socket appears.
 */
export class Listeners {
  /** The last result of `ss`, by socket inode. */
  #holders: ReadonlyMap<string, Omit<Listener, "key">> = new Map();

  constructor(
    private readonly files: Pick<Files, "readText">,
    private readonly processes: Pick<Processes, "run">,
  ) {
  }

  /**
   * Returns one listener for each key that is not in `except`. The result is empty without both `/proc/net` and `ss`.
   */
  async find(except: ReadonlySet<string>): Promise<Listener[]> {
    const sockets = (await this.#sockets())?.filter(({ key }) => !except.has(key));
    const isKnown = sockets?.every(({ inode }) => this.#holders.has(inode));
    const found = sockets && isKnown
      ? sockets.map(({ key, inode }) => ({ key, ...this.#holders.get(inode)! }))
      : await this.#runSs(sockets ?? []);
    const byKey = new Map<string, Listener>();
    for (const each of found) {
      if (!except.has(each.key) && !byKey.has(each.key)) byKey.set(each.key, each);
    }
    return [...byKey.values()];
  }

  /** Runs `ss`. A socket that `ss` omits has either closed or belongs to a process that the agent cannot see. */
  async #runSs(sockets: readonly Socket[]): Promise<Listener[]> {
    const command = { argv: ["ss", "-Hlntupe"], timeoutMs: 5_000 };
    const { exit, stdout } = await this.processes.run(command).catch(() => failedRun);
    const reported = exit === 0 ? parseListeners(stdout) : [];
    const holders = new Map<string, Omit<Listener, "key">>(
      sockets.map(({ inode }) => [inode, { holder: unknownHolder }]),
    );
    const listeners = reported.map(({ inode, pid, key, ...who }) => {
      // `ss` scans the processes before it lists the sockets, so it names no process for a socket that opened in
      // between. Such a result is not cached.
      if (inode !== undefined && (pid !== undefined || holders.has(inode))) holders.set(inode, who);
      return { key, ...who };
    });
    this.#holders = holders;
    return listeners;
  }

  async #sockets(): Promise<Socket[] | undefined> {
    const found = await Promise.all(tables.map(async (table) => {
      const text = await this.files.readText(table.path).catch(ignoreFileError);
      return text === undefined ? undefined : parseSockets(text, table);
    }));
    // A kernel without IPv6 lacks the IPv6 tables. If `/proc/net/tcp` is missing, the host has no tables at all.
    return found[0] && found.flatMap((each) => each ?? []);
  }
}

const failedRun = { exit: 1, stdout: "" };
const unknownHolder = "a process of another user";

interface Socket {
  readonly key: string;
  readonly inode: string;
}

export function ignoreFileError(error: unknown): undefined {
  if (!(error instanceof FileError)) throw error;
}

/**
 * Parses the listening sockets from a table in `/proc/net`:
 *
 *     sl local_address rem_address st tx_queue:rx_queue tr:tm->when retrnsmt uid timeout inode
 *     0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 26130 1 …
 */
export function parseSockets(
  text: string,
  { protocol, listening }: { readonly protocol: "tcp" | "udp"; readonly listening: string },
): Socket[] {
  return text.split("\n").slice(1).flatMap((line) => {
    const [_slot, local, _remote, state, _queues, _timer, _retries, _uid, _timeout, inode] = line
      .trim().split(/\s+/);
    if (state !== listening || inode === undefined) return [];
    const port = parseInt(local.slice(local.lastIndexOf(":") + 1), 16);
    return [{ key: `${protocol}/${port}`, inode }];
  });
}

/**
 * Parses the output of `ss -Hlntupe`, with or without the protocol column:
 *
 *     tcp LISTEN 0 128 0.0.0.0:80 0.0.0.0:* users:(("nginx",pid=812,fd=6)) ino:26130 cgroup:/system.slice/nginx.service
 */
export function parseListeners(
  text: string,
): (Listener & { readonly inode?: string; readonly pid?: string })[] {
  return text.split("\n").flatMap((line) => {
    const words = line.trim().split(/\s+/);
    const protocol = words[0] === "udp" ? "udp" : "tcp";
    const local = words.find((word) => /:\d+$/.test(word));
    if (local === undefined) return [];
    const key = `${protocol}/${local.slice(local.lastIndexOf(":") + 1)}`;
    const user = line.match(/users:\(\("([^"]*)",pid=(\d+)/);
    const inode = line.match(/ ino:(\d+)/)?.[1];
    const holder = user ? `${user[1]} (pid ${user[2]})` : unknownHolder;
    const unit = line.match(/ cgroup:\/system\.slice\/(?:\S+\/)?([^\s/]+\.service)(?:\/\S*)? /)
      ?.[1];
    return [{
      key,
      holder,
      ...(unit !== undefined && { unit }),
      ...(inode !== undefined && { inode }),
      ...(user && { pid: user[2] }),
    }];
  });
}
