import { Mutex, type WaitReason } from "../../../base/mod.ts";
import { isExistingUnit, type Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { ObservedItem, ObservedSpec } from "../../../store/mod.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { isEarlierBoot } from "../../services/state/current_status.ts";
import { frontAcknowledgements } from "./draining/drain_acknowledgements.ts";
import { isFailing } from "./observations.ts";
import type { PassState } from "./pass_state.ts";

/** The minimum interval between writes that only update a wait reason. */
const writeEveryMs = 5_000;

/** If the pass ends within this time, its final status replaces the interim write. */
const passEndsMs = 50;

/** A pass that starts nothing usually ends within this time, unless it waits for another host. */
const confirmAfterMs = 1_000;

/**
 * Writes the host's status while a pass is still running: wait reasons for `khutulun why`, and ready or stopped
 * instances that other hosts are waiting for. Only the final status of the pass acknowledges the generation.
 */
export class InterimStatus {
  readonly #pass: PassState;
  readonly #updates = new Map<string, ObservedItem>();
  readonly #postponed = new Set<string>();
  readonly #finished = new AbortController();
  readonly #followed: Promise<void>[] = [];
  readonly #mutex = new Mutex();
  #writtenMs = -Infinity;
  #isWritten = false;
  #acknowledgements: readonly string[];

  constructor(pass: PassState) {
    this.#pass = pass;
    this.#acknowledgements = pass.subject.previousStatus?.letGo ?? [];
    pass.watch.onWaiting = (id, reason, waitedMs) =>
      this.#recordWait(id, pass.redact(reason), waitedMs);
  }

  /** Records why an instance is not ready yet. */
  #recordWait(id: string, { why, code }: WaitReason, waitedMs: number): void {
    const { context: { clock }, memory, rollingUpdate: { request } } = this.#pass;
    const item = this.#pass.item(id)?.item;
    if (item?.kind !== "instance" || item.want !== "running") return;
    const before = this.#updates.get(id);
    if (before?.why === why || this.#isRetrying(item)) return;
    const since = before?.since ?? formatRfc3339(clock.nowMs() - waitedMs);
    const { epoch, revision } = item;
    const attributes = this.#pass.attributes.get(id) ?? {};
    // Persist the minimum-uptime check, so that it survives an agent restart.
    const trial = memory.uptimeChecks.isPending(id, request) && { trial: request };
    const status = { id, phase: "starting", why, since, attributes, epoch, revision } as const;
    this.#updates.set(id, { ...status, ...(code && { code }), ...trial });
    if (before !== undefined && clock.monotonicMs() - this.#writtenMs < writeEveryMs) return;
    const written = this.#write();
    // An unhealthy replica restarts without a drain, so the fronts may still list it.
    if (before === undefined && this.#pass.previous(id)?.phase === "degraded") {
      this.#followed.push(written.then(() => this.#pass.notifyStatus()));
    }
  }

  /** Whether a failed item is being retried. Its phase then stays "failed" until it is ready. */
  #isRetrying(item: Item): boolean {
    const { generation, subject } = this.#pass;
    const previous = this.#pass.previous(item.id);
    return previous !== undefined && subject.previousStatus?.acted === generation &&
      isFailing(previous, item);
  }

  /** If other hosts wait for an item, notifies them as soon as it is ready or has stopped, because this pass may wait for them. */
  follow(id: string, gate: "start" | "stop"): void {
    const built = this.#pass.item(id);
    // Ignore errors, because the pass itself detects and reports failures.
    if (built?.isAwaitedElsewhere) {
      this.#followed.push(this.#follow(built.item, gate).catch(() => {}));
    }
  }

  /** Notifies the hosts that wait for an item that only a later pass starts. They then end their passes, for which this pass may wait. */
  postpone(id: string, why: string): void {
    const { item, isAwaitedElsewhere } = this.#pass.item(id) ?? {};
    if (item?.want !== "running" || !isAwaitedElsewhere || this.#pass.serves(id)) return;
    this.#postponed.add(id);
    // Ignore errors, because the final status of the pass covers the item.
    this.#followed.push(this.#reportBusy(item, why).catch(() => {}));
  }

  async #reportBusy({ id, epoch, revision }: Item, why: string): Promise<void> {
    const { attributes: known, context: { clock } } = this.#pass;
    await clock.sleep(confirmAfterMs, this.#finished.signal);
    // A later round of this pass has started the item.
    if (!this.#postponed.has(id)) return;
    const [since, attributes] = [formatRfc3339(clock.nowMs()), known.get(id) ?? {}];
    const busy = this.#pass.redact(why);
    this.#updates.set(id, { id, phase: "pending", busy, since, attributes, epoch, revision });
    await this.#write();
    this.#pass.notifyStatus();
  }

  /** After a reboot, confirms the ready items that systemd has started, because two hosts may wait for each other's items. */
  followBootedItems(): void {
    const { boot, subject: { previousStatus } } = this.#pass;
    if (!isEarlierBoot(previousStatus?.boot, boot)) return;
    for (const status of previousStatus!.items) {
      const built = this.#pass.item(status.id);
      if (status.phase === "ready" && built?.isAwaitedElsewhere && built.item.want === "running") {
        // Ignore errors, because the final status of the pass covers the item.
        this.#followed.push(this.#confirm(status).catch(() => {}));
      }
    }
  }

  async #confirm(status: ObservedItem): Promise<void> {
    const { context: { clock }, watch } = this.#pass;
    const { signal } = this.#finished;
    await clock.sleep(confirmAfterMs, signal);
    const problem = await watch.wait("start", [status.id], signal);
    if (problem !== undefined || signal.aborted || watch.touched().includes(status.id)) return;
    this.#updates.set(status.id, status);
    await this.#write();
    this.#pass.notifyStatus();
  }

  /** Publishes the draining replicas immediately, so that their clients can switch to other replicas. */
  async publishDraining(): Promise<void> {
    await this.#write();
    this.#pass.notifyStatus();
  }

  /** Acknowledges drains as soon as the local fronts have reloaded. `pending` are the steps that have not run. */
  acknowledgeDrains(pending: readonly Step[]): void {
    const pass = this.#pass;
    const { snapshot, state } = pass.subject;
    const added = frontAcknowledgements(state, snapshot.front?.found, pass.context.planner.host, {
      isUpToDate: (id) => pass.hasLoadedConfiguration(id, pending),
    }).filter((each) => !this.#acknowledgements.includes(each));
    if (added.length === 0) return;
    this.#acknowledgements = [...this.#acknowledgements, ...added];
    // This write does not count for `settle`, because no other front needs a notification. The final status repeats a failed write.
    this.#followed.push(
      this.#mutex.run(() => this.#writeStatus()).then(() => pass.notifyAcknowledgement(), () => {}),
    );
  }

  /** Cancels the background waits and finishes pending writes. Returns whether any status was written. */
  async settle(): Promise<boolean> {
    this.#finished.abort();
    await Promise.all(this.#followed);
    await this.#mutex.idle();
    return this.#isWritten;
  }

  async #follow(item: Item, gate: "start" | "stop"): Promise<void> {
    const { id, epoch, revision } = item;
    const { context: { clock }, generation, memory, rollingUpdate, subject, watch } = this.#pass;
    const { signal } = this.#finished;
    this.#postponed.delete(id);
    const problem = isReleased(item) ? undefined : await watch.wait(gate, [id], signal);
    if (problem !== undefined || signal.aborted) return;
    await clock.sleep(passEndsMs, signal);
    const observation = (await watch.observe([id])).get(id);
    const phase = gate === "start" ? "ready" : "stopped";
    const attributes = { ...this.#pass.attributes.get(id), ...observation?.attributes };
    const since = formatRfc3339(clock.nowMs());
    // A surge replica or a successor gets no traffic before it has passed its minimum-uptime check.
    // If this host has acknowledged the generation, only the pending check keeps the next replica from restarting.
    const isOnTrial = rollingUpdate.isSurge(id) || rollingUpdate.isSuccessor(id) ||
      gate === "start" && subject.previousStatus?.acted === generation &&
        memory.uptimeChecks.isPending(id, rollingUpdate.request);
    const trial = isOnTrial && { trial: rollingUpdate.request };
    this.#updates.set(id, { id, phase, since, attributes, epoch, revision, ...trial });
    await this.#write();
    this.#pass.notifyStatus();
  }

  #write(): Promise<void> {
    this.#writtenMs = this.#pass.context.clock.monotonicMs();
    this.#isWritten = true;
    // Ignore write errors, because the final status write of the pass reports them.
    return this.#mutex.run(() => this.#writeStatus()).catch(() => {});
  }

  /** Other hosts compare a container's `joined` networks with the names that this host reports. */
  #addNewNetworks(): void {
    const { attributes: known, context: { clock }, items } = this.#pass;
    for (const { item: { epoch, id, revision, want } } of items) {
      const attributes = known.get(id);
      if (want !== "running" || attributes?.network_name === undefined) continue;
      if (this.#pass.previous(id)?.attributes.network_name === attributes.network_name) continue;
      const since = formatRfc3339(clock.nowMs());
      this.#updates.getOrInsert(id, { id, phase: "pending", since, attributes, epoch, revision });
    }
  }

  async #writeStatus(): Promise<void> {
    const { context: { store, host }, boot, drainer: { entries }, slots, subject } = this.#pass;
    const { state, previousStatus: previous } = subject;
    this.#addNewNetworks();
    const others = previous?.items.filter((each) => !this.#updates.has(each.id)) ?? [];
    const spec: ObservedSpec = {
      acted: previous?.acted ?? 0,
      boot: previous?.boot ?? boot,
      ...slots.field,
      ...this.#pass.builds(),
      items: [...others, ...this.#updates.values().map((each) => ({ ...each, boot }))],
      removed: previous?.removed ?? [],
      holds: this.#pass.hooks.call("heldData").flat(),
      ...(this.#acknowledgements.length > 0 && { letGo: this.#acknowledgements }),
      ...(entries.length > 0 && { ending: entries }),
    };
    await store.observed(state.ref, host).write(spec);
  }
}

/** Whether an item is an adopted program that is being removed. It keeps running, but counts as stopped. */
export function isReleased(item: Item): boolean {
  return item.want === "absent" && isExistingUnit(item);
}
