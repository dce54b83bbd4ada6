import { type Client, toProblems } from "../../api/mod.ts";
import type { ServiceRef } from "../../base/mod.ts";
import { hasEnded, type ReleaseRow } from "../render/terminal/release_view.ts";

interface FollowedRun {
  printedLines: number;
  /** Set while the run's log is followed. */
  following?: AbortController;
}

/** Prints the output of the jobs of a release while they run. A log that cannot be read does not fail the release. */
export class JobOutput {
  readonly #runs = new Map<string, FollowedRun>();

  constructor(private readonly ref: ServiceRef, private readonly print: (line: string) => void) {}

  /** Starts to follow a row's run. If the run has ended, returns after its last line. */
  async update(client: Client, row: ReleaseRow, signal: AbortSignal): Promise<void> {
    if (row.run === undefined) return;
    const run = this.#runs.getOrInsert(row.key, { printedLines: 0 });
    const read = async (follow: boolean, until: AbortSignal): Promise<void> => {
      const path = { namespace: this.ref.namespace, name: this.ref.service };
      const query = { instance: row.name, run: row.run, own: true, follow };
      let count = 0;
      for await (const { stream, text } of client.stream("logs", { path, query }, until)) {
        if (until.aborted) return;
        // Only the errors of the log command itself are on stderr.
        if (stream === "stdout" ? ++count > run.printedLines : !follow) {
          this.print(`${row.name} | ${text}`);
        }
        run.printedLines = Math.max(run.printedLines, count);
      }
    };
    if (!hasEnded(row)) {
      if (run.following) return;
      run.following = new AbortController();
      // The final read reports an error that lasts.
      read(true, AbortSignal.any([signal, run.following.signal])).catch(() => {});
      return;
    }
    stopFollowing(run);
    await read(false, signal).catch((error) => {
      if (signal.aborted) throw error;
      const [{ fix, what }] = toProblems(error, `show the output of ${row.name}`);
      this.print(fix === undefined ? what : `${what}. ${fix}`);
    });
  }

  stop(): void {
    this.#runs.forEach(stopFollowing);
  }
}

/** The release does not wait for the stream to close. */
function stopFollowing(run: FollowedRun): void {
  run.following?.abort();
  run.following = undefined;
}
