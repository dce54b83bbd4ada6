/**
 * Copies the state to a local directory, for an automatic backup. Unlike tar, the store's file access has timeouts, and takes no NFS
 * delegations, which would block other hosts if this host died.
 */
import { FileError, ifMissing } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";

const partBytes = 4 * 1024 * 1024;

/** As in `state_archive.ts`. In addition, `sent` has only further links to the files of packages. */
const excluded =
  /^([.#@].*|lost\+found|sent|hosts\/[^/]+\/heartbeat|namespaces\/[^/]+\/service\/[^/]+\/images)$/;

export class StateSnapshot {
  constructor(
    private readonly context: Pick<AgentContext, "files" | "options" | "shutdown" | "stateFiles">,
    private readonly directory: string,
    private leftBytes: number,
  ) {}

  /** Copies everything except the chunks. Returns false if the size limit is exceeded. */
  async copyDocuments(): Promise<boolean> {
    const { options, stateFiles } = this.context;
    // In this order, the hosts' sequence numbers are read before the services that they refer to.
    const names = await stateFiles.list(options.state);
    return await this.#copyAll(names.filter((name) => name !== "chunks"));
  }

  /** Copies the uploaded folders. Returns false if the size limit is exceeded. */
  copyChunks(): Promise<boolean> {
    return this.#copyAll(["chunks"]);
  }

  async #copyAll(paths: readonly string[]): Promise<boolean> {
    for (const path of paths.filter((each) => !excluded.test(each))) {
      this.context.shutdown.signal.throwIfAborted();
      await this.#copy(path).catch((error) => {
        // Another host has replaced the file.
        if (error instanceof FileError && error.code === "ESTALE") return this.#copy(path);
        throw error;
      }).catch(ifMissing(undefined));
      if (this.leftBytes < 0) return false;
    }
    return true;
  }

  async #copy(path: string): Promise<void> {
    const { files, options, stateFiles } = this.context;
    const [from, to] = [`${options.state}/${path}`, `${this.directory}/${path}`];
    const info = await stateFiles.stat(from);
    if (info?.kind === "directory") {
      const names = await stateFiles.list(from);
      await files.makeDirectory(to, { mode: info.mode, parents: true });
      await this.#copyAll(names.map((name) => `${path}/${name}`));
    }
    if (info?.kind !== "file") return;
    this.leftBytes -= info.sizeBytes;
    if (this.leftBytes < 0) return;
    const { mode, sizeBytes } = info;
    // A document can be replaced at any time, so it is read in one piece.
    if (sizeBytes <= partBytes || path.endsWith(".yaml")) {
      return await files.append(to, await stateFiles.readBytes(from), { mode });
    }
    await files.remove(to).catch(ifMissing(undefined));
    for (let offset = 0; offset < sizeBytes; offset += partBytes) {
      await files.append(to, await stateFiles.readPart(from, offset, partBytes), { mode });
    }
  }
}
