import type { JsonObject, WaitReason } from "../../../base/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { HeldDirectorySpec, ObservedItem, ObservedSpec } from "../../../store/mod.ts";
import { timeText } from "../../runtime/context/agent_context.ts";
import { Mutex } from "../../runtime/controllers/mutex.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Endings } from "./draining/endings.ts";
import type { ItemWatch } from "./item_watch.ts";
import { notifyStatus } from "./notify_status.ts";
import { isFailing } from "./observations.ts";
import type { PassSubject } from "./pass_types.ts";

/** The minimum interval between writes that only update a wait reason. */
const writeEveryMs = 5_000;

/** If the pass ends within this time, its final status replaces the interim write. */
const passEndsMs = 50;

/**
 * Writes the host's status while a pass is still running: wait reasons for `khutulun why`, and ready or stopped
 * instances that other hosts are waiting for. Only the final status of the pass acknowledges the generation.
 */
export class PassNotes {
  readonly #context: EngineContext;
  readonly #subject: PassSubject;
  readonly #watch: ItemWatch;
  readonly #holds: () => readonly HeldDirectorySpec[];
  readonly #endings: Pick<Endings, "entries">;
  readonly #notes = new Map<string, ObservedItem>();
  readonly #over = new AbortController();
  readonly #followed: Promise<void>[] = [];
  readonly #mutex = new Mutex();
  #writtenMs = -Infinity;
  #isWritten = false;

  constructor(
    context: EngineContext,
    subject: PassSubject,
    { endings, watch }: { readonly endings: Pick<Endings, "entries">; readonly watch: ItemWatch },
    holds: () => readonly HeldDirectorySpec[],
  ) {
    this.#context = context;
    this.#subject = subject;
    this.#endings = endings;
    this.#watch = watch;
    this.#holds = holds;
  }

  /** Records why an item is not ready yet. */
  note(
    item: Item,
    attributes: JsonObject,
    { why, code, waitedMs, trial }: WaitReason & {
      readonly waitedMs: number;
      /** Persisted so that the minimum-uptime check survives an agent restart. */
      readonly trial?: number;
    },
  ) {
    const { clock } = this.#context;
    const before = this.#notes.get(item.id);
    if (before?.why === why || this.#isTriedAgain(item)) return;
    const since = before?.since ?? timeText(clock.nowMs() - waitedMs);
    const { id, epoch, revision } = item;
    const known = { id, phase: "starting", why, since, attributes, epoch, revision };
    this.#notes.set(id, { ...known, ...(code && { code }), ...(trial !== undefined && { trial }) });
    if (before !== undefined && clock.monotonicMs() - this.#writtenMs < writeEveryMs) return;
    this.#write();
  }

  /** Whether a failed item is being retried. Its phase then stays "failed" until it is ready. */
  #isTriedAgain(item: Item): boolean {
    const { before, state } = this.#subject;
    const known = before?.items.find(({ id }) => id === item.id);
    return known !== undefined && before?.acted === state.graph?.generation &&
      isFailing(known, item);
  }

  /** Waits in the background until an item is ready or has stopped, then notifies the other hosts. */
  follow(item: Item, gate: "start" | "stop", attributesOf: (id: string) => JsonObject): void {
    // The pass itself detects and reports failures.
    this.#followed.push(this.#follow(item, gate, attributesOf).catch(() => {}));
  }

  /** Publishes the draining replicas immediately, so that their clients can switch to other replicas. */
  async tellEndings(): Promise<void> {
    await this.#write();
    this.#hint();
  }

  /** Cancels the background waits and finishes pending writes. Returns whether any status was written. */
  async settle(): Promise<boolean> {
    this.#over.abort();
    await Promise.all(this.#followed);
    await this.#mutex.idle();
    return this.#isWritten;
  }

  async #follow(
    { id, epoch, revision }: Item,
    gate: "start" | "stop",
    attributesOf: (id: string) => JsonObject,
  ): Promise<void> {
    const { clock } = this.#context;
    const { signal } = this.#over;
    const problem = await this.#watch.wait(gate, [id], signal);
    if (problem !== undefined || signal.aborted) return;
    await clock.sleep(passEndsMs, signal);
    const observation = (await this.#watch.look([id])).get(id);
    const phase = gate === "start" ? "ready" : "stopped";
    const attributes = { ...attributesOf(id), ...observation?.attributes };
    this.#notes.set(id, {
      id,
      phase,
      since: timeText(clock.nowMs()),
      attributes,
      epoch,
      revision,
    });
    await this.#write();
    this.#hint();
  }

  #hint(): void {
    const { ref, graph } = this.#subject.state;
    notifyStatus(this.#context, ref, graph!.generation);
  }

  #write(): Promise<void> {
    this.#writtenMs = this.#context.clock.monotonicMs();
    // Ignore write errors, because the final status write of the pass reports them.
    return this.#mutex.run(() => this.#writeNotes()).catch(() => {});
  }

  async #writeNotes(): Promise<void> {
    const { store, host } = this.#context;
    const { state, before } = this.#subject;
    const { entries } = this.#endings;
    const others = before?.items.filter((each) => !this.#notes.has(each.id)) ?? [];
    const spec: ObservedSpec = {
      acted: before?.acted ?? 0,
      items: [...others, ...this.#notes.values()],
      removed: before?.removed ?? [],
      holds: this.#holds(),
      ...(before?.letGo && { letGo: before.letGo }),
      ...(entries.length > 0 && { ending: entries }),
    };
    this.#isWritten = true;
    await store.observed(state.ref, host).write(spec);
  }
}
