import type { WaitReason } from "../../../../base/mod.ts";
import {
  followsOf,
  type Instance,
  readUpdateRules,
  rollingUpdateWait,
  type UpdateRule,
} from "../../../../plan/mod.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import {
  awayAmong,
  isOnTrial,
  isRemoved,
  isStranded,
  observedHere,
  phaseOf,
  type ServiceState,
  trialOf,
  whyOutdated,
} from "../../../services/state/service_state.ts";
import type { EngineContext } from "../../engine_context.ts";
import type { Trials } from "./trials.ts";

/**
 * How soon it is looked again whether an instance's turn has come, where that cannot be told: what other hosts write is heard of, and
 * only that may get lost, or be read late. So looks become rarer the more of them were in vain.
 */
const turnMinMs = 500;
const turnMaxMs = 4_000;

/** The same while a command is under way that takes long: its end is told, and until then each look is in vain. */
export const busyEveryMs = 15_000;

/** What is remembered from one pass to the next of whose turn it is. */
export interface TurnMemory {
  /** How many looks in a row have found nobody's turn come, since something was last known to have changed. */
  vainLooks: number;
  readonly trials: Trials;
  /** Since when (monotonic) each instance has been seen ready in its newest form, and as what, by `<generation> <id>`. */
  readonly doneSince: Map<string, { readonly seen: string; readonly atMs: number }>;
}

/**
 * Whose turn it is, as one host sees it: which of its instances may change now, and which it has to keep for a while
 * though they are to go.
 *
 * Hosts do not speak to each other about it. Each reads what all have written, and all come to the same order.
 */
export class Turns {
  readonly #context: EngineContext;
  readonly #state: ServiceState;
  readonly #rules: ReadonlyMap<string, UpdateRule>;
  readonly #memory: TurnMemory;
  /** When what is known to be waited for is over, at the latest. */
  #againMs = turnMinMs;

  constructor(context: EngineContext, state: ServiceState, memory: TurnMemory) {
    this.#context = context;
    this.#state = state;
    this.#rules = readUpdateRules(state.graph!.spec.clout, state.asked?.spec.update);
    this.#memory = memory;
  }

  /** The request that is made true. */
  get request(): number {
    return trialOf(this.#state.graph!.spec);
  }

  /** How soon it may be the turn of those that wait, after a pass that changed something here or left something busy. */
  againMs({ hasActed, isBusy }: { readonly hasActed: boolean; readonly isBusy: boolean }): number {
    if (hasActed || this.#againMs > turnMinMs) return this.#againMs;
    if (isBusy || this.#isBusyElsewhere()) return busyEveryMs;
    return new Backoff(turnMinMs, turnMaxMs).delayMs(this.#memory.vainLooks);
  }

  #isBusyElsewhere(): boolean {
    const { host: self, membership } = this.#context;
    return [...this.#state.observed].some(([host, { items }]) =>
      host !== self && items.some(({ busy }) => busy !== undefined) &&
      awayAmong([host], membership).length === 0
    );
  }

  /** The rule for an instance's node; nothing where the instance is not here. */
  ruleOf(id: string): UpdateRule | undefined {
    const instance = this.#here(id);
    return instance && this.#rules.get(this.#nodeOf(instance));
  }

  /**
   * Returns which of the ready instances in `changing` must wait for their turn, and why. An instance whose turn has come counts as
   * unavailable for the instances after it.
   */
  notYet(
    changing: ReadonlySet<string>,
    isReadyHere: (id: string) => boolean,
  ): ReadonlyMap<string, WaitReason> {
    const waiting = new Map<string, WaitReason>();
    for (const id of changing) {
      const rule = this.ruleOf(id);
      const self = this.#here(id);
      if (rule === undefined || self === undefined) continue;
      const peers = [self, ...this.#peersOf(self)].map((each) => ({
        id: each.id,
        index: each.index,
        isReady: each.host === this.#context.host ? isReadyHere(each.id) : this.#isReady(each),
        isDone: this.#isDone(each, rule, changing),
      }));
      const why = rollingUpdateWait(id, peers, rule);
      if (why !== undefined) waiting.set(id, why);
    }
    return waiting;
  }

  /**
   * Whether other instances of the node still are as an older generation wants them: those that wait `here`, and those of other
   * hosts. With `isLikely`, also where their hosts have not said so yet.
   */
  hasOthersWaiting(
    id: string,
    here: ReadonlyMap<string, unknown>,
    isLikely = false,
  ): boolean {
    const self = this.#here(id);
    if (self === undefined) return false;
    const { generation } = this.#state.graph!;
    return this.#peersOf(self).some((each) => {
      if (each.host === this.#context.host) return here.has(each.id);
      const acted = this.#state.observed.get(each.host)?.acted ?? 0;
      return whyOutdated(this.#state, each) !== undefined || isLikely && acted < generation;
    });
  }

  /**
   * How much longer an instance that was changed has to stay up before that counts as done; 0 where it has, or where nothing
   * depends on it: nobody asks for it, no other waits for its turn or serves in its place, and there is nothing to go back to.
   */
  trialLeftMs(id: string, outdatedHere: ReadonlyMap<string, unknown>): number {
    const rule = this.ruleOf(id);
    if (rule === undefined) return 0;
    const isWatched = rule.isUptimeAsked || this.hasOthersWaiting(id, outdatedHere, true) ||
      this.#isReplacement(id) ||
      rule.rollback && this.#state.graph!.spec.previous !== undefined;
    return isWatched ? this.#trialLeftMs(id, rule) : 0;
  }

  /**
   * Returns which instances are to go and serve on until the copies that take their places are ready, and why: with all that
   * they use here and that is to go too. What uses an instance that cannot serve on itself ends with it, and what did not serve
   * when it was last seen is not waited for.
   */
  stillNeeded(): ReadonlyMap<string, WaitReason> {
    const leaving = this.#state.instances.filter((each) =>
      each.want === "absent" && !isRemoved(this.#state, each)
    );
    const serving = leaving.filter((each) => each.handsOver && each.host === this.#context.host);
    const ending = leaving.filter((each) => !each.handsOver && this.#awaitedNext(each));
    const needed = new Map<string, WaitReason>();
    for (const going of serving) {
      const next = this.#awaitedNext(going);
      if (next === undefined || !this.#hasServed(going)) continue;
      const used = this.#withUsed(going, [...serving, ...ending]);
      if (ending.some((each) => used.has(each))) continue;
      const why = `it keeps running until ${going.id} is ready on host "${next.host}"`;
      for (const { id } of used) needed.set(id, { code: "WAIT_SUCCESSOR", why });
    }
    return needed;
  }

  /** Returns these instances here with what they use and what is to go, or to stop, with them. */
  withUsed(kept: ReadonlyMap<string, WaitReason>): ReadonlyMap<string, WaitReason> {
    const here = this.#state.instances.filter(({ host, want }) =>
      host === this.#context.host && want !== "running"
    );
    const users = here.filter(({ id }) => kept.has(id));
    return new Map([
      ...users.flatMap((user) =>
        [...this.#withUsed(user, here)].map(({ id }) => [id, kept.get(user.id)!] as const)
      ),
      ...kept,
    ]);
  }

  /** Returns the copy that takes the place of one that is to go, as long as it is not ready there. */
  #awaitedNext(going: Instance): Instance | undefined {
    const next = this.#state.instances.find((each) =>
      each.id === going.id && each.want === "running" && each.epoch > going.epoch
    );
    const isAwaited = next !== undefined && next.host !== going.host &&
      (!this.#isReady(next) || isOnTrial(this.#state, next));
    return isAwaited ? next : undefined;
  }

  /** Whether an instance did its work when it was last seen. Data that others use is needed however it looks. */
  #hasServed(going: Instance): boolean {
    const node = this.#state.graph!.spec.clout.vertexes.get(going.vertex);
    const seen = observedHere(this.#state, going);
    return seen === undefined || seen.phase === "ready" || seen.phase === "degraded" ||
      node !== undefined && followsOf(node) !== undefined;
  }

  /** Returns an instance with those of the others that it uses, and that these use in turn. */
  #withUsed(user: Instance, others: readonly Instance[]): ReadonlySet<Instance> {
    const { vertexes } = this.#state.graph!.spec.clout;
    const found = new Set([user]);
    for (const { vertex } of found) {
      const targets = new Set(vertexes.get(vertex)?.edges.map(({ target }) => target));
      for (const each of others) if (targets.has(each.vertex)) found.add(each);
    }
    return found;
  }

  #here(id: string): Instance | undefined {
    return this.#state.instances.find((each) =>
      each.id === id && each.host === this.#context.host && each.want === "running"
    );
  }

  /** The other instances of a node of which something may still come. */
  #peersOf(self: Instance): Instance[] {
    return this.#state.instances.filter((each) =>
      each !== self && each.want === "running" && this.#nodeOf(each) === this.#nodeOf(self) &&
      !isStranded(this.#state, each)
    );
  }

  #nodeOf({ vertex }: Instance): string {
    return this.#state.graph!.spec.clout.vertexes.get(vertex)?.name ?? vertex;
  }

  /** Whether another copy runs on elsewhere until this one has taken its place. */
  #isReplacement(id: string): boolean {
    return this.#state.instances.some((each) =>
      each.id === id && each.want === "absent" && each.handsOver === true &&
      phaseOf(this.#state, each) !== "absent"
    );
  }

  #isReady(instance: Instance): boolean {
    const { membership, host } = this.#context;
    const isThere = instance.host === host || membership.liveness(instance.host) !== "dead";
    return isThere && phaseOf(this.#state, instance) === "ready";
  }

  #trialLeftMs(id: string, { minUptimeMs }: UpdateRule): number {
    const nowMs = this.#context.clock.monotonicMs();
    return this.#memory.trials.leftMs(id, this.request, minUptimeMs, nowMs);
  }

  /** Whether an instance is ready as the newest generation wants it, has stayed so, and has been for the rule's pause. */
  #isDone(instance: Instance, rule: UpdateRule, changing: ReadonlySet<string>): boolean {
    const { generation } = this.#state.graph!;
    const isHere = instance.host === this.#context.host;
    const { acted } = this.#state.observed.get(instance.host) ?? {};
    const isReady = this.#isReady(instance) && !whyOutdated(this.#state, instance) &&
      (isHere ? !changing.has(instance.id) : acted === generation);
    const key = `${generation} ${instance.id}`;
    if (!isReady) {
      this.#memory.doneSince.delete(key);
      return false;
    }
    const pausedMs = rule.pauseMs === 0 ? 0 : rule.pauseMs - this.#doneForMs(key, instance);
    const leftMs = Math.max(pausedMs, isHere ? this.#trialLeftMs(instance.id, rule) : 0);
    this.#againMs = Math.max(this.#againMs, leftMs);
    return leftMs <= 0 && (isHere || !isOnTrial(this.#state, instance));
  }

  /** For how long an instance has been seen ready in its newest form: one that was begun anew since counts anew. */
  #doneForMs(key: string, instance: Instance): number {
    const { doneSince } = this.#memory;
    const nowMs = this.#context.clock.monotonicMs();
    const seen = observedHere(this.#state, instance)?.since ?? "";
    const known = doneSince.get(key);
    if (known?.seen === seen) return nowMs - known.atMs;
    doneSince.set(key, { seen, atMs: nowMs });
    return 0;
  }
}
