import {
  awaitedNames,
  formatDurationMs,
  problem,
  ProblemError,
  type WaitReason,
} from "../../base/mod.ts";
import { durationMs, type Instance, partsOfInstanceId, type Step } from "../../plan/mod.ts";
import type { ObservedSpec } from "../../store/mod.ts";
import { abortedProblem } from "../execute/execution.ts";
import { endsProgram, hasCopyUsers, hasFilesRead, usersOfCopy } from "../items/copy_users.ts";
import { copyOfEnding, isEnding, phaseOf, type ServiceState } from "../service/service_state.ts";
import { fallQuiet } from "./fall_quiet.ts";
import type { ReconcileContext } from "./reconcile_context.ts";

/** How long a copy waits for those who use it, where its node does not say (`drain_timeout`). */
const drainUsualMs = 10_000;

/** How soon it is looked again whether others have let go of a copy: they tell, and only that may get lost. */
const lookEveryMs = 1_000;

/**
 * How long a pass waits for connections to end, and how soon the next one does: all else of the service waits for a pass, and other
 * services may.
 */
const quietMaxMs = 10_000;
const quietAgainMs = 5_000;

/** What is remembered from one pass to the next of copies that are about to end. */
export interface EndingMemory {
  /** Those of this host, by id, with their entry in `ObservedSpec.ending`. */
  readonly ending: Map<string, { readonly entry: string; readonly sinceMs: number }>;
  /** See `ObservedSpec.letGo`. */
  letGo: readonly string[];
  /** Items with rendered files that their programs have not read yet. */
  readonly unread: Set<string>;
}

/**
 * Lets no copy end that others send work to: its host tells that it is about to end, who uses it leaves it out and says so, and
 * once nobody connects any more it is stopped. None of that takes longer than its `drain_timeout`.
 *
 * As with turns, hosts do not speak to each other about it: each reads what all have written. A host that is down is not waited for.
 */
export class Endings {
  readonly #context: ReconcileContext;
  readonly #state: ServiceState;
  readonly #memory: EndingMemory;
  /** Copies that this pass leaves as they are. */
  readonly #waiting = new Set<string>();
  /** Copies that all have let go of, and that this pass ends once nobody connects to them. */
  readonly #free = new Set<string>();
  readonly #quiet = new Map<string, Promise<boolean>>();
  #isNews = false;

  constructor(context: ReconcileContext, state: ServiceState, memory: EndingMemory) {
    this.#context = context;
    this.#state = state;
    this.#memory = memory;
  }

  /** Whether anything has been added to what is about to end since this was asked last. */
  isNews(): boolean {
    const isNews = this.#isNews;
    this.#isNews = false;
    return isNews;
  }

  /** The entries of this host's copies that are about to end. */
  get entries(): readonly string[] {
    return [...this.#memory.ending.values()].map(({ entry }) => entry);
  }

  /** The service as its hosts have observed it, with what is about to end here by now. */
  get seen(): ServiceState {
    const { host } = this.#context;
    const before = this.#state.observed.get(host) ?? { acted: 0, items: [], removed: [] };
    const { entries } = this;
    if (entries.length === 0 && before.ending === undefined) return this.#state;
    const observed = new Map([...this.#state.observed, [host, { ...before, ending: entries }]]);
    return { ...this.#state, observed };
  }

  /** Returns which copies these steps would end though others send work to them, and why they are left as they are for now. */
  stillUsed(
    steps: readonly Step[],
    isReady: (id: string) => boolean,
  ): ReadonlyMap<string, WaitReason> {
    const found = new Map<string, WaitReason>();
    if (!hasCopyUsers(this.#state.graph!.spec.clout)) return found;
    for (const id of new Set(steps.filter(endsProgram).map(({ item }) => item))) {
      const copy = this.#here(id);
      if (copy === undefined || copy.want === "running" && !isReady(id)) continue;
      const why = this.#whyNotYet(copy);
      if (why !== undefined) found.set(id, why);
    }
    return found;
  }

  /** How soon it is to be looked again whether those that wait are still used. */
  get againMs(): number {
    const left = [...this.#waiting].map((id) => this.#leftMs(this.#here(id)!));
    return Math.min(lookEveryMs, ...left);
  }

  /**
   * Before a step that ends a copy: waits until nobody connects to that any more, though nobody is led to it. Where that takes long, the
   * copy is left to a later pass.
   */
  async quiet(step: Step, signal: AbortSignal): Promise<void> {
    const copy = this.#free.has(step.item) ? this.#here(step.item) : undefined;
    if (copy === undefined || !endsProgram(step)) return;
    const quiet = this.#quiet.get(copy.id) ?? this.#fallQuiet(copy, signal);
    this.#quiet.set(copy.id, quiet);
    try {
      if (await quiet || this.#leftMs(copy) <= 0) return;
    } catch (error) {
      if (!signal.aborted) throw error;
      throw new ProblemError(abortedProblem({ host: this.#context.options.hostName }, step));
    }
    this.#waiting.add(copy.id);
    const most = formatDurationMs(this.#drainMs(copy));
    throw new ProblemError(problem("AGENT_STEP_LASTS", {
      severity: "warning",
      what: `It keeps running until connections to it are closed, for ${most} at most`,
      where: { host: this.#context.options.hostName, subject: copy.id },
    }));
  }

  /** Notes what a step has done for the files of its item. */
  noteStep(step: Step, isRendered: boolean): void {
    if (isRendered) this.#memory.unread.add(step.item);
    else if (hasFilesRead(step)) this.#memory.unread.delete(step.item);
  }

  /**
   * Returns what this host writes of it at the end of a pass, and how soon a copy here may end that all have let go of.
   *
   * @param isUpToDate Whether a program here has read the files that this pass has made for it.
   * @param isOutdated Whether it serves on as before until its turn comes. If that is after the copy's, it cannot let go of that.
   */
  settle(
    isUpToDate: (item: string) => boolean,
    isOutdated: (item: string) => boolean,
  ): Pick<ObservedSpec, "ending" | "letGo"> & { readonly againMs?: number } {
    const memory = this.#memory;
    for (const id of memory.ending.keys()) if (!this.#waiting.has(id)) memory.ending.delete(id);
    memory.letGo = [...this.seen.observed].flatMap(([host, { ending = [] }]) =>
      ending.filter((entry) => {
        const copy = this.#copy(copyOfEnding(entry), host);
        const users = copy ? this.#usersOf(copy) : [];
        const own = users.filter((each) => each.host === this.#context.host);
        const isAfter = (id: string) => isOutdated(id) && nodeOf({ id }) === nodeOf(copy!);
        return own.length > 0 && own.every(({ id }) => isUpToDate(id) || isAfter(id));
      })
    );
    const { entries } = this;
    const free = [...memory.ending.keys()].map((id) => this.#here(id)!)
      .filter((copy) => this.#using(copy).length === 0);
    return {
      ...(entries.length > 0 && { ending: entries }),
      ...(memory.letGo.length > 0 && { letGo: memory.letGo }),
      ...(free.length > 0 && { againMs: Math.min(...free.map((copy) => this.#againMs(copy))) }),
    };
  }

  #whyNotYet(copy: Instance): WaitReason | undefined {
    const { clock, logger } = this.#context;
    const { ending } = this.#memory;
    const users = this.#usersOf(copy);
    const drainMs = this.#drainMs(copy);
    if (users.length === 0 || drainMs === 0 || !this.#hasOthersServing(copy)) return undefined;
    if (!ending.has(copy.id)) {
      const sinceMs = clock.monotonicMs();
      ending.set(copy.id, { entry: `${copy.id}@${Math.floor(sinceMs)}`, sinceMs });
      this.#isNews = true;
    }
    const using = this.#using(copy);
    if (using.length === 0) {
      this.#free.add(copy.id);
      return undefined;
    }
    const names = awaitedNames(using.map(({ id }) => id)).join(", ");
    if (this.#leftMs(copy) <= 0) {
      const hosts = [...new Set(using.map(({ host }) => host))].join(", ");
      logger.log("warning", `${copy.id} ends though ${names} may still use it`, { hosts });
      return undefined;
    }
    this.#waiting.add(copy.id);
    return {
      code: "WAIT_USED",
      why: `it keeps running until ${names} no longer ${
        using.length === 1 ? "uses" : "use"
      } it, for ${formatDurationMs(drainMs)} at most`,
    };
  }

  #fallQuiet(copy: Instance, signal: AbortSignal): Promise<boolean> {
    const withinMs = Math.min(this.#leftMs(copy), quietMaxMs);
    return fallQuiet(this.#portsOf(copy), this.#context, withinMs, signal);
  }

  /** How soon it is looked again at a copy that all have let go of: at once, unless this pass has waited in vain. */
  #againMs(copy: Instance): number {
    return this.#free.has(copy.id) ? Math.max(0, Math.min(this.#leftMs(copy), quietAgainMs)) : 0;
  }

  /** Returns who uses a copy that is about to end, and has not let go of it. */
  #using(copy: Instance): Instance[] {
    const { entry } = this.#memory.ending.get(copy.id)!;
    return this.#usersOf(copy).filter(({ host }) => {
      const letGo = host === this.#context.host
        ? this.#memory.letGo
        : this.#state.observed.get(host)?.letGo;
      return !letGo?.includes(entry);
    });
  }

  #usersOf(copy: Instance): Instance[] {
    const { away, graph, instances } = this.#state;
    const placed = { clout: graph!.spec.clout, instances };
    return usersOfCopy(copy, placed, this.#context.planner.host)
      .filter(({ host }) => !away.has(host));
  }

  /** Whether there is another copy to send work to. */
  #hasOthersServing(copy: Instance): boolean {
    const { seen } = this;
    return seen.instances.some((each) =>
      each !== copy && each.want === "running" && nodeOf(each) === nodeOf(copy) &&
      phaseOf(seen, each) === "ready" && !isEnding(seen, each)
    );
  }

  #leftMs(copy: Instance): number {
    const { sinceMs } = this.#memory.ending.get(copy.id)!;
    return sinceMs + this.#drainMs(copy) - this.#context.clock.monotonicMs();
  }

  #drainMs({ vertex }: Instance): number {
    const node = this.#state.graph!.spec.clout.vertexes.get(vertex);
    return durationMs(node?.properties.get("drain_timeout")) ?? drainUsualMs;
  }

  /** Returns the ports that are claimed for a copy. */
  #portsOf({ host, index, vertex }: Instance): ReadonlySet<number> {
    const { graph, instances } = this.#state;
    const edges = graph!.spec.clout.vertexes.get(vertex)?.edges ?? [];
    const targets = new Set(edges.map(({ target }) => target));
    const claims = instances.filter((each) =>
      each.host === host && each.index === index && targets.has(each.vertex)
    ).flatMap((each) => each.claims);
    return new Set(claims.filter(({ kind }) => kind === "tcp").map(({ key }) => Number(key)));
  }

  #here(id: string): Instance | undefined {
    return this.#copy(id, this.#context.host);
  }

  #copy(id: string, host: string): Instance | undefined {
    return this.#state.instances.find((each) => each.id === id && each.host === host);
  }
}

function nodeOf({ id }: Pick<Instance, "id">): string {
  return partsOfInstanceId(id).node;
}
