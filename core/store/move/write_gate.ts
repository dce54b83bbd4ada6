/** Holds back an agent's writes to the state while the state is copied for a move. Reads and heartbeats continue. */
import { fail } from "../../base/mod.ts";
import type { Clock, Files } from "../../ports/mod.ts";
import { isFileError } from "../files/file_problems.ts";

/** A write that has timed out may still arrive. A server that has answered for this long is assumed to have processed it. */
const lateWriteMsMax = 30_000;

interface Pause {
  readonly ended: PromiseWithResolvers<void>;
  readonly heartbeats: readonly string[];
  readonly confirmHeartbeat: () => Promise<void>;
}

export class WriteGate {
  readonly files: Files;
  readonly #inFlight = new Set<Promise<void>>();
  #pause: Pause | undefined;
  #refusal: Error | undefined;
  #timedOutMs = -Infinity;

  constructor(private readonly clock: Pick<Clock, "monotonicMs">, files: Files) {
    this.files = {
      readText: (path) => files.readText(path),
      readBytes: (path) => files.readBytes(path),
      readPart: (...args) => files.readPart(...args),
      list: (path) => files.list(path),
      stat: (path) => files.stat(path),
      statMany: (paths) => files.statMany(paths),
      realPath: (path) => files.realPath(path),
      recall: (path) => files.recall(path),
      prefetchStat: (path) => files.prefetchStat?.(path),
      syncDirectory: (path) => files.syncDirectory(path),
      writeNew: this.#gated((...args) => files.writeNew(...args)),
      append: this.#gated((...args) => files.append(...args)),
      link: this.#gated((...args) => files.link(...args)),
      rename: this.#gated((...args) => files.rename(...args)),
      replace: this.#gated((...args) => files.replace(...args)),
      overwrite: this.#gated((...args) => files.overwrite(...args)),
      remove: this.#gated((path) => files.remove(path)),
      makeDirectory: this.#gated((...args) => files.makeDirectory(...args)),
      removeDirectory: this.#gated((path) => files.removeDirectory(path)),
      setMode: this.#gated((...args) => files.setMode(...args)),
      setOwner: this.#gated((...args) => files.setOwner(...args)),
    };
  }

  /** The time for which a write that has timed out may still arrive. Until it is 0, `pause()` fails. */
  get lateWriteMs(): number {
    return Math.max(0, Math.ceil(this.#timedOutMs + lateWriteMsMax - this.clock.monotonicMs()));
  }

  /**
   * Resolves once no write is in progress. Later writes wait for `resume()` or `close()`.
   *
   * @param confirmHeartbeat Runs after each heartbeat, and throws if other hosts may have stopped reading this copy.
   */
  async pause(hostDirectory: string, confirmHeartbeat: () => Promise<void>): Promise<void> {
    const heartbeats = [`${hostDirectory}/heartbeat`, `${hostDirectory}/.heartbeat.tmp`];
    this.#pause ??= { ended: Promise.withResolvers(), heartbeats, confirmHeartbeat };
    await Promise.allSettled(this.#inFlight);
    if (this.lateWriteMs === 0) return;
    fail("STATE_UNREACHABLE", {
      what: "A write to the state has timed out, and may still arrive",
      fix: "Try again in a minute",
    });
  }

  resume(): void {
    this.#pause?.ended.resolve();
    this.#pause = undefined;
  }

  /** Rejects the waiting writes and all later writes. */
  close(refusal: Error): void {
    this.#refusal ??= refusal;
    this.resume();
  }

  #gated<Args extends [path: string, ...unknown[]]>(
    write: (...args: Args) => Promise<void>,
  ): (...args: Args) => Promise<void> {
    const gated = (...args: Args): Promise<void> => {
      const pause = this.#pause;
      if (this.#refusal) return Promise.reject(this.#refusal);
      if (pause?.heartbeats.includes(args[0])) return write(...args).then(pause.confirmHeartbeat);
      if (pause) return pause.ended.promise.then(() => gated(...args));
      const written = write(...args);
      this.#inFlight.add(written);
      written.then(() => this.#inFlight.delete(written), (error) => {
        if (isFileError(error, "ETIMEDOUT")) this.#timedOutMs = this.clock.monotonicMs();
        this.#inFlight.delete(written);
      });
      return written;
    };
    return gated;
  }
}
