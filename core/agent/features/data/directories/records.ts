import { ProblemError } from "../../../../base/mod.ts";
import type { AsideSpec, SetAside } from "../../../../store/mod.ts";
import { Mutex } from "../../../runtime/controllers/mutex.ts";

/**
 * The records of this host's set-aside directories. They are cached in memory, because no other process writes them.
 */
export class Records {
  readonly #disk: SetAside;
  #known: Promise<Map<string, AsideSpec>> | undefined;
  #hours: number | undefined;
  readonly #mutex = new Mutex();

  constructor(disk: SetAside) {
    this.#disk = disk;
  }

  async all(): Promise<AsideSpec[]> {
    return [...(await this.#load()).values()];
  }

  add(record: AsideSpec): Promise<void> {
    return this.#inTurn(async (known) => {
      await this.#disk.write(record);
      known.set(record.copy, record);
    });
  }

  /**
   * Updates some fields of a record, if the record still exists. On a full disk, a deletion mark is kept in memory
   * only, because the deletion is the way to free space.
   */
  change(copy: string, change: Partial<AsideSpec>): Promise<void> {
    return this.#inTurn(async (known) => {
      const now = known.get(copy);
      if (now === undefined) return;
      await this.#disk.write({ ...now, ...change }).catch((error) => {
        if (!change.purging || !isFull(error)) throw error;
      });
      known.set(copy, { ...now, ...change });
    });
  }

  remove(copy: string): Promise<void> {
    return this.#inTurn(async (known) => {
      await this.#disk.remove(copy);
      known.delete(copy);
    });
  }

  /** Returns the number of hours that the agent has run while any data was set aside. */
  async hours(): Promise<number> {
    return this.#hours ??= (await this.#disk.hours.read())?.hours ?? 0;
  }

  async countHour(): Promise<number> {
    const hours = await this.hours() + 1;
    await this.#disk.hours.write({ hours });
    return this.#hours = hours;
  }

  #load(): Promise<Map<string, AsideSpec>> {
    const known = this.#known ??= this.#disk.list().then((all) =>
      new Map(all.map((each) => [each.copy, each]))
    );
    known.catch(() => this.#known = undefined);
    return known;
  }

  #inTurn(work: (known: Map<string, AsideSpec>) => Promise<void>): Promise<void> {
    return this.#mutex.run(async () => work(await this.#load()));
  }
}

export function isFull(error: unknown): error is ProblemError {
  return error instanceof ProblemError && error.problem.code === "STATE_FULL";
}
