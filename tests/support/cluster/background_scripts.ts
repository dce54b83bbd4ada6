/** Simulates background scripts, which keep running after the agent that started them exits. */
import type { DiskNode, FakeCommand, FakeMachine } from "../../../core/sim/mod.ts";

const scriptMs = 3_000;

type FakeResult = ReturnType<FakeCommand>;

/**
 * Called when a queued script is about to start. Returns a function that records its success, or `undefined` to skip
 * the script.
 */
type Begin = () => (() => void) | undefined;

interface Running {
  readonly endsMs: number;
  /** A marker file that is lost on power loss, which shows that the script was killed too. */
  readonly mark: string;
}

export class BackgroundScripts {
  #begun = 0;
  /** The last script per folder, keyed by inode because another disk may be mounted at the same path meanwhile. */
  readonly #last = new WeakMap<DiskNode, Running>();

  /**
   * Runs a script after earlier scripts in the same folder. The script succeeds only if the folder is still at its
   * path, because success is recorded there.
   */
  run({ clock, disk }: FakeMachine, folder: string, begin: Begin): FakeResult {
    const own = disk.find(folder)!;
    const last = this.#last.get(own);
    const nowMs = clock.monotonicMs();
    const waitMs = last && disk.find(last.mark) ? Math.max(0, last.endsMs - nowMs) + 1 : 0;
    let succeeded = waitMs === 0 ? begin() : undefined;
    if (waitMs === 0 && succeeded === undefined) return {};
    const mark = `/run/script-${++this.#begun}`;
    disk.makeDirectory("/run", 0o755, true);
    disk.writeNew(mark, new Uint8Array(), 0o644);
    this.#last.set(own, { endsMs: nowMs + waitMs + scriptMs, mark });
    const isThere = () => disk.find(mark) !== undefined && disk.find(folder) === own;
    if (waitMs > 0) clock.schedule(waitMs, () => void (isThere() && (succeeded = begin())));
    clock.schedule(waitMs + scriptMs, () => {
      if (isThere()) succeeded?.();
      if (disk.find(mark)) disk.remove(mark);
    });
    return { lasts: { forMs: waitMs + scriptMs + 100 } };
  }
}
