/** Measures directories with du(1), one at a time. A request gets the last known sizes if the measurements take longer. */
import { LruCache, Mutex, waitAtMost } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";

const waitMs = 2_000;
const timeoutMs = 10 * 60_000;
const ageMsMin = 30_000;
/** A size is kept this many times as long as its measurement took, so that regular scrapes do not keep a disk busy. */
const ageFactor = 500;

interface Size {
  bytes?: number;
  dueMs: number;
  measuring?: Promise<void>;
}

export class DirectorySizes {
  readonly #sizes = new LruCache<Size>({ entriesMax: 10_000 });
  readonly #mutex = new Mutex();

  constructor(private readonly context: Pick<AgentContext, "clock" | "processes" | "shutdown">) {}

  async of(paths: readonly string[]): Promise<ReadonlyMap<string, number | undefined>> {
    const { clock } = this.context;
    const sizes = paths.map((path) => {
      const size = this.#sizes.get(path) ?? { dueMs: 0 };
      this.#sizes.set(path, size);
      if (clock.monotonicMs() >= size.dueMs) {
        size.measuring ??= this.#mutex.run(() => this.#measure(path, size)).finally(() =>
          delete size.measuring
        );
      }
      return size;
    });
    await waitAtMost(clock, waitMs, Promise.allSettled(sizes.map(({ measuring }) => measuring)));
    return new Map(paths.map((path, at) => [path, sizes[at].bytes]));
  }

  async #measure(path: string, size: Size): Promise<void> {
    const { clock, processes, shutdown } = this.context;
    const startMs = clock.monotonicMs();
    const { stderr, stdout } = await processes.run({
      argv: ["nice", "du", "-sB1", "--", path],
      env: { LC_ALL: "C" },
      timeoutMs,
    }, shutdown.signal);
    // A file may disappear meanwhile. After any other error the total is too low.
    const isComplete = stderr.split("\n").every((line) =>
      line === "" || line.endsWith("No such file or directory")
    );
    size.bytes = isComplete && /^\d/.test(stdout) ? parseInt(stdout) : undefined;
    size.dueMs = clock.monotonicMs() +
      Math.max(ageMsMin, ageFactor * (clock.monotonicMs() - startMs));
  }
}
