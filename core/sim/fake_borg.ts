import type { Clock } from "../ports/mod.ts";
import type { FakeCommand, FakeResult } from "./fake_processes.ts";

/** One borg 1.2 repository that simulated hosts share. Archives have no content. */
export class FakeBorg {
  version = "1.2.4";
  exists = false;
  /** A process outside the cluster holds the lock. */
  isLocked = false;
  refusesDeletes = false;
  /** The comment of each archive. */
  readonly archives = new Map<string, string>();
  /** How many commands found the lock held by another host's `borg create`. */
  collisions = 0;
  #busyUntilMs = -1;

  constructor(readonly clock: Pick<Clock, "monotonicMs">, readonly createMs: number) {}

  readonly command: FakeCommand = ([, verb, ...words]) => {
    if (verb === "--version") return { stdout: `borg ${this.version}\n` };
    const isBusy = this.clock.monotonicMs() < this.#busyUntilMs;
    if (isBusy) this.collisions++;
    if ((isBusy || this.isLocked) && !words.includes("--bypass-lock")) {
      return failure("Failed to create/acquire the lock lock.exclusive (timeout).");
    }
    if (verb === "init") {
      if (this.exists) return failure("A repository already exists");
      this.exists = true;
      this.archives.clear();
    }
    return this.exists ? this.#run(verb, words) : failure("Repository does not exist.");
  };

  #run(verb: string, words: readonly string[]): FakeResult {
    const option = (name: string) =>
      words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1) ?? "";
    const names = words.filter((word) => !word.startsWith("--")).map((word) =>
      word.replace("::", "")
    );
    if (verb === "list") {
      const prefix = option("--glob-archives").replace("*", "");
      const found = [...this.archives].filter(([name]) => name.startsWith(prefix));
      return { stdout: found.map((each) => `${each.join(" ")}\n`).join("") };
    }
    if (verb === "create") {
      this.#busyUntilMs = this.clock.monotonicMs() + this.createMs;
      const end = () => void this.archives.set(names[0], option("--comment"));
      return { lasts: { forMs: this.createMs, end } };
    }
    if (verb === "delete") {
      if (this.refusesDeletes) return failure("Permission denied");
      for (const name of names) this.archives.delete(name);
    }
    return {};
  }
}

function failure(stderr: string): FakeResult {
  return { exit: 2, stderr };
}
