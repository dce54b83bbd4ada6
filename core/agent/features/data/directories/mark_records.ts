import { sameJson } from "../../../../base/mod.ts";
import type { DataDirectorySpec, HeldDirectorySpec } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "./data_context.ts";
import type { LocalDirectories } from "./local_directories.ts";

type Parts = Pick<DataContext, "host" | "own" | "store">;

/** Stores the directory records of one service on the local disk, and publishes them in the host's status. */
export class MarkRecords {
  readonly #parts: Parts;
  readonly #state: ServiceState;
  readonly #directories: LocalDirectories;
  #marks: readonly DataDirectorySpec[];
  #told: readonly HeldDirectorySpec[] | undefined;

  constructor(
    parts: Parts,
    state: ServiceState,
    directories: LocalDirectories,
    marks: readonly DataDirectorySpec[],
  ) {
    this.#parts = parts;
    this.#state = state;
    this.#directories = directories;
    this.#marks = marks;
    this.#told = state.observed.get(parts.host)?.holds;
  }

  get all(): readonly DataDirectorySpec[] {
    return this.#marks;
  }

  of(directory: string): DataDirectorySpec | undefined {
    return this.#marks.find((each) => each.directory.id === directory);
  }

  /** Whether the restore with this key has already replaced the directory's content. */
  hasRestored(directory: string, restored: string): boolean {
    return [...this.#marks, ...this.#told ?? []].some((each) =>
      each.directory.id === directory && each.restored === restored
    );
  }

  /** The records as they are published in the host's status. */
  get holds(): readonly HeldDirectorySpec[] {
    const marks = this.#marks.filter(({ leaves }) => !leaves);
    return marks.map(({ directory, users, path, restored, mount }) => ({
      directory,
      users,
      path,
      ...(restored !== undefined && { restored }),
      ...(this.#directories.wasAway(path) && { unmounted: mount }),
    }));
  }

  async write(marks: readonly DataDirectorySpec[]): Promise<void> {
    if (sameJson(marks, this.#marks)) return;
    const document = this.#parts.own.marks(this.#state.ref);
    await (marks.length > 0 ? document.write({ marks }) : document.remove());
    this.#marks = marks;
  }

  /** Publishes the records immediately. The rest of the host's status is written at the end of the pass. */
  async tell(): Promise<void> {
    const { host, store } = this.#parts;
    const { observed, ref } = this.#state;
    if (sameJson(this.holds, this.#told ?? [])) return;
    const before = observed.get(host) ?? { acted: 0, items: [], removed: [] };
    await store.observed(ref, host).write({ ...before, holds: this.holds });
    this.#told = this.holds;
  }
}

/** Adds a record, or replaces the earlier record of the same directory. */
export function withMark(
  marks: readonly DataDirectorySpec[],
  mark: DataDirectorySpec,
): readonly DataDirectorySpec[] {
  const at = marks.findIndex(({ directory }) => directory.id === mark.directory.id);
  return at < 0 ? [...marks, mark] : marks.with(at, mark);
}
