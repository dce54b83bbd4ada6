/**
 * The files of a move of the state to another directory. `docs/design/state.md` describes the protocol.
 *
 * One compare-and-swap in the old copy decides whether a move is committed or cancelled. Backups omit that record, like all dot files.
 */
import { ProblemError } from "../../base/mod.ts";
import { changeDocument } from "../documents/change_document.ts";
import { LinkedGenerations } from "../documents/generations.ts";
import { plainCodec } from "../documents/serialization.ts";
import type { StateDocument } from "../schemas/documents.ts";
import { contextOf, type StoreContext, type StoreOptions } from "../files/context.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { Layout } from "../files/layout.ts";
import { temporaryPath } from "../files/temporary_files.ts";
import { whileMounted } from "../mount/mount_guard.ts";
import { readMovedTo } from "../shared/cluster_file.ts";
import { openStore } from "../shared/open_store.ts";
import type { Store } from "../store.ts";
import { MoveTarget } from "./move_target.ts";
import { StateCopier } from "./state_copier.ts";

export interface MoveSpec {
  readonly id: string;
  readonly to: string;
  /** The host that copies the state. */
  readonly coordinator: string;
  readonly phase: "pending" | "committed" | "cancelled";
  readonly why?: string;
}

export type MoveRecord = StateDocument<MoveSpec>;

export class StateMove {
  readonly record: LinkedGenerations<MoveSpec>;
  readonly #unguarded: StoreContext;
  readonly #source: StoreContext;

  constructor(private readonly options: StoreOptions, cluster: string) {
    this.#unguarded = contextOf(options);
    this.#source = whileMounted(this.#unguarded, cluster);
    const directory = `${this.#source.root}/.move`;
    this.record = new LinkedGenerations(this.#source, directory, "move", plainCodec("move"));
  }

  target({ id, to }: Pick<MoveSpec, "id" | "to">): MoveTarget {
    return new MoveTarget(contextOf({ ...this.options, root: to }), id);
  }

  copier({ staging }: MoveTarget, signal: AbortSignal): StateCopier {
    return new StateCopier(this.#source, { files: this.options.files, root: staging }, signal);
  }

  /** Converts the file errors of `work` to problems. */
  guarded<T>(to: string, work: () => Promise<T>): Promise<T> {
    return guarded(this.options, `move the state to "${to}"`, work);
  }

  /** Returns the newest record, or the new path if this copy is retired. */
  async read(): Promise<MoveRecord | string | undefined> {
    try {
      return await this.record.newest();
    } catch (error) {
      return await readMovedTo(this.#unguarded) ?? Promise.reject(error);
    }
  }

  /** Decides a move, unless it has been decided. Returns the newest record. */
  async decide(
    id: string,
    outcome: Pick<MoveSpec, "phase" | "why">,
  ): Promise<MoveSpec | undefined> {
    const decide = (before?: MoveSpec): MoveSpec | undefined =>
      before?.id === id && before.phase === "pending" ? { ...before, ...outcome } : undefined;
    return (await changeDocument(this.record, decide))?.spec;
  }

  /** Activates the new copy of a committed move, and retires the old copy. Any host may repeat this. */
  complete(move: MoveSpec): Promise<void> {
    const { files, root } = this.#unguarded;
    const { cluster, movedTo } = new Layout(root);
    return this.guarded(move.to, async () => {
      await this.target(move).activate();
      const temporary = temporaryPath(this.#unguarded, movedTo);
      await files.writeNew(temporary, `${move.to}\n`);
      await files.rename(temporary, movedTo);
      await files.syncDirectory(root);
      // No agent of any version writes to a directory without this file.
      await files.rename(cluster, `${cluster}.retired`).catch((error) => {
        if (!isFileError(error, "ENOENT")) throw error;
      });
      await files.syncDirectory(root);
    });
  }
}

/** Only hand-edited files can form a longer chain of retired copies. */
const hopsMax = 32;

/**
 * Opens the state for an agent that starts, and follows the moves since `options.root` was configured. A pending move is cancelled,
 * because the previous agent process may have promised to hold back its writes.
 */
export async function openCurrentStore(
  options: StoreOptions,
  cluster: string,
  hops = 0,
): Promise<{ readonly store: Store; readonly root: string }> {
  const moves = new StateMove(options, cluster);
  let root: string | undefined;
  try {
    const store = await openStore(options, { cluster });
    let move = (await moves.record.newest())?.spec;
    const why = `The agent of host "${options.writer.host}" has restarted`;
    if (move?.phase === "pending") move = await moves.decide(move.id, { phase: "cancelled", why });
    if (move?.phase !== "committed") return { store, root: options.root };
    await moves.complete(move);
    root = move.to;
  } catch (error) {
    const isRetired = error instanceof ProblemError && error.problem.code === "STATE_MOVED";
    root = isRetired && hops < hopsMax ? await readMovedTo(contextOf(options)) : undefined;
    if (root === undefined) throw error;
  }
  return await openCurrentStore({ ...options, root }, cluster, hops + 1);
}
