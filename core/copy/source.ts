import { fail, message, suggest, theTemplate } from "../base/mod.ts";
import type { Clock, Files } from "../ports/mod.ts";
import { sendResponse } from "./framing.ts";
import { encodeLatin1 } from "./entry.ts";
import type { Complaints, OpenTrees, OwnerIds, OwnerMap, PieceRange, Trees } from "./trees.ts";

/** A request from the target host to the source host. */
export type CopyRequest =
  /** Requests the directory listing. The result is a `ListEnd`. */
  | { readonly ask: "list"; readonly users: readonly string[]; readonly groups: readonly string[] }
  /** Requests a tar archive of these entries. The result lists the read warnings. */
  | { readonly ask: "files"; readonly names: readonly string[]; readonly owners?: OwnerMap }
  /** Requests the digests of these entries, each as NUL-terminated JSON. */
  | { readonly ask: "digests"; readonly names: readonly string[] }
  /** Requests a range of pieces of a large file. */
  | { readonly ask: "pieces"; readonly name: string; readonly run: PieceRange }
  /** Requests a tar archive of the whole directory, for export by a user. The result lists the read warnings. */
  | { readonly ask: "archive" }
  /** Requests the directory's size in bytes. The response has a result but no data. */
  | { readonly ask: "size" };

export interface ListEnd {
  readonly complaints: Complaints;
  /** When the source was flushed to disk, on the source's wall clock. */
  readonly syncedMs: number;
  /** The offset between the source's wall clock and its monotonic clock. */
  readonly clockMs: number;
  /** Whether timestamps reliably show changes. On an in-memory file system they may not. */
  readonly tellsChanges: boolean;
  readonly numbers: OwnerIds;
}

/** A directory that may be copied. */
export interface CopiedDirectory {
  readonly path: string;
}

/** The mounts that affect a directory. */
export interface MountsAt {
  /** The mount point of the file system that contains the directory. */
  readonly at?: string;
  readonly isMount: boolean;
  readonly isInMemory: boolean;
  /** The mount points below the directory. */
  readonly below: readonly string[];
}

export interface CopyParts {
  readonly clock: Clock;
  readonly files: Files;
  readonly openTrees: OpenTrees;
  readonly mountsAt: (path: string) => Promise<MountsAt>;
}

/** The sending side of a directory copy. Serves the target host's requests, and keeps no state between them. */
export class CopySource {
  readonly #parts: CopyParts;
  readonly #resolve: (id: string) => Promise<CopiedDirectory | undefined>;

  /** `resolve` maps an id to a directory, so that a remote host can never choose a path. */
  constructor(parts: CopyParts, resolve: (id: string) => Promise<CopiedDirectory | undefined>) {
    this.#parts = parts;
    this.#resolve = resolve;
  }

  /** Returns a response stream for `receiveResponse`. Cancelling the stream stops the commands that produce it. */
  async answer(id: string, request: CopyRequest): Promise<ReadableStream<Uint8Array>> {
    const found = await this.#resolve(id);
    const info = found && await this.#parts.files.stat(found.path);
    if (found === undefined || info?.kind !== "directory") {
      fail("COPY_UNKNOWN", {
        what: `Cannot copy the directory "${id}": it is not on this host`,
        fix: message("To find the data: ", suggest("data list")),
      });
    }
    const path = await this.#parts.files.realPath(found.path);
    const names = "names" in request ? request.names : "name" in request ? [request.name] : [];
    const outside = names.find((each) => !isInside(each));
    if (outside !== undefined) {
      fail("COPY_UNKNOWN", {
        what: `Cannot copy "${outside}": the path is outside the copied directory`,
      });
    }
    return sendResponse<unknown>(
      this.#parts.clock,
      (signal) => this.#answer(this.#parts.openTrees(signal), path, request),
    );
  }

  #answer(
    trees: Trees,
    path: string,
    request: CopyRequest,
  ): AsyncGenerator<Uint8Array, unknown> {
    switch (request.ask) {
      case "list":
        return this.#list(trees, path, request);
      case "files":
        return trees.pack(path, request.names, request.owners);
      case "digests":
        return this.#digests(trees, path, request.names);
      case "archive":
        return this.#archive(trees, path);
      case "pieces":
        return trees.readPieces(path, request.name, request.run);
      case "size":
        return this.#size(trees, path);
    }
  }

  async *#list(
    trees: Trees,
    path: string,
    { users, groups }: Extract<CopyRequest, { ask: "list" }>,
  ): AsyncGenerator<Uint8Array, ListEnd> {
    const { clock } = this.#parts;
    const { isInMemory } = await this.#checkCopyable(trees, path);
    const numbers = await trees.lookUpIds(users, groups);
    const syncedMs = clock.nowMs();
    const clockMs = syncedMs - clock.monotonicMs();
    await trees.flush(path);
    const complaints = yield* trees.list(path);
    return { complaints, syncedMs, clockMs, tellsChanges: !isInMemory, numbers };
  }

  async *#archive(trees: Trees, path: string): AsyncGenerator<Uint8Array, Complaints> {
    await this.#checkCopyable(trees, path);
    return yield* trees.archive(path);
  }

  /**
   * Throws if a copy would be incomplete, because the tools are missing or another file system is mounted below the
   * directory.
   */
  async #checkCopyable(trees: Trees, path: string): Promise<MountsAt> {
    await trees.check();
    const mounts = await this.#parts.mountsAt(path);
    const [mount] = mounts.below;
    if (mount === undefined) return mounts;
    return fail("COPY_MOUNT_BELOW", {
      what: `Cannot copy "${path}": another file system is mounted at "${mount}"`,
      why: "The copy would miss the files on it",
      fix: message("Unmount it, or give it its own directory in ", theTemplate),
    });
  }

  async *#digests(
    trees: Trees,
    path: string,
    names: readonly string[],
  ): AsyncGenerator<Uint8Array, null> {
    for await (const each of trees.digests(path, names)) {
      yield encodeLatin1(`${JSON.stringify(each)}\0`);
    }
    return null;
  }

  // deno-lint-ignore require-yield -- the response has no chunks, only a return value
  async *#size(trees: Trees, path: string): AsyncGenerator<Uint8Array, number> {
    await trees.check();
    return await trees.sizeOf(path);
  }
}

/** Path traversal check: whether a name has the form used in listings and stays inside the directory. */
function isInside(name: string): boolean {
  return name === "." ||
    (name.startsWith("./") && !name.includes("\0") &&
      name.slice(2).split("/").every((part) => part !== "" && part !== "." && part !== ".."));
}
