import { lowerFirst, type Problem, toProblem } from "../../../base/mod.ts";
import type { HostPlan } from "../../../plan/mod.ts";
import type { EndSpec, HeldDirectorySpec, ObservedSpec } from "../../../store/mod.ts";
import { timeText } from "../../runtime/context/agent_context.ts";
import { phaseText } from "../../runtime/context/event_text.ts";
import { claimsOn, freeReplacedClaims } from "../../services/claims/free_claims.ts";
import { hasRendered } from "../../services/items/artifact_names.ts";
import { type ServiceState, settlementOf } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { ItemRecords } from "./item_records.ts";
import { notifyStatus } from "./notify_status.ts";
import { type Finding, observe, type PhaseChange } from "./observations.ts";
import { ownedNow } from "./owned_now.ts";
import type { PassState } from "./pass_state.ts";
import type { PassMemory, PassResult, PassSubject } from "./pass_types.ts";
import { rememberPass } from "./remember_pass.ts";
import { Setbacks } from "./rolling_update/setbacks.ts";
import { staleConfiguration } from "./stale_configuration.ts";
import { runningReplaced, stillThere } from "./still_there.ts";
import { finishTombstones } from "./tombstones.ts";

/** The delay before files are rendered again after a phase change. More changes usually follow in this time. */
const renderedAgainMs = 1_000;

/** The delay before retrying a configuration update that failed. */
const staleRetryMs = 30_000;

/** Ends a pass: writes the host's status, acknowledges removals and records events. */
export class PassReport {
  readonly #state: PassState;
  readonly #context: EngineContext;
  readonly #subject: PassSubject;
  readonly #records: ItemRecords;
  readonly #memory: PassMemory;
  readonly #plan: HostPlan | undefined;
  readonly #isNoted: boolean;
  readonly #holds: readonly HeldDirectorySpec[];
  #againMs: number | undefined;

  constructor(
    state: PassState,
    { plan, isNoted, holds }: {
      /** The last plan of the pass. Its steps have not been completed. */
      readonly plan: HostPlan | undefined;
      /** Whether an interim status was written, which must be overwritten even if nothing has changed. */
      readonly isNoted: boolean;
      /** The data directories on this host. */
      readonly holds: readonly HeldDirectorySpec[];
    },
  ) {
    this.#state = state;
    this.#context = state.context;
    this.#subject = state.subject;
    this.#records = state.records;
    this.#memory = state.memory;
    this.#plan = plan;
    this.#isNoted = isNoted;
    this.#holds = holds;
  }

  async write(): Promise<Omit<PassResult, "generation" | "isBusy">> {
    const { store, host, clock, bus, membership } = this.#context;
    const { state, before } = this.#subject;
    const findings = await this.#findings();
    // The result of an interrupted health check is meaningless. The next pass writes the status.
    if (this.#state.signal.aborted) return { problems: [] };
    const gone = await finishTombstones(this.#context, state, {
      items: this.#state.items,
      records: this.#records,
      steps: this.#plan?.steps ?? [],
      deleteChildren: this.#memory.deleteChildren,
      forgetMade: this.#memory.forgetMade,
    });
    const unkept = await this.#keepLedger();
    const at = timeText(clock.nowMs());
    const acted = this.#state.generation;
    const items = this.#state.items;
    const { removed } = gone;
    const { againMs, ...endings } = this.#state.endings.settle({
      isUpToDate: (id) => this.#isUpToDate(id),
      isOutdated: (id) => this.#records.has(id, "outdated"),
    });
    if (againMs !== undefined) this.#again(againMs);
    const facts = { acted, items, findings, removed, at, holds: this.#holds, endings };
    const found = observe(before, facts);
    // Rendered files still list the replicas as they were at the start of this pass.
    if (found.phases.length > 0 && hasRendered(state.graph!.spec.clout)) {
      this.#again(renderedAgainMs);
    }
    const concernsUs = items.length > 0 || before !== undefined || removed.length > 0;
    if ((found.changed || this.#isNoted) && concernsUs) {
      await store.observed(state.ref, host).write(found.spec);
      if (found.isNews || this.#isNoted) notifyStatus(this.#context, state.ref, acted);
    }
    await this.#letGoOfClaims(findings);
    let { done } = settlementOf(this.#subject.state);
    await Promise.all(found.phases.map((change) => {
      done += Number(change.to === "ready") - Number(change.from === "ready");
      return this.#tellChange(change, done);
    }));
    await this.#tellOthersRestarts(found.spec);
    const isGone = await gone.finish(found.spec);
    const takenBack = await this.#takeBack(findings);
    const failed = [...this.#records.all("problem").values(), ...(unkept ? [unkept] : [])];
    const problems = takenBack.problem ? [takenBack.problem] : [...new Set(failed)];
    const after = { ...state, observed: new Map([...state.observed, [host, found.spec]]) };
    this.#conclude(after, problems, isGone, at);
    if (isGone) {
      bus.publish({ kind: "graph", ref: state.ref });
      membership.hint({ ref: state.ref, generation: acted + 1 });
    }
    rememberPass(this.#state, findings);
    return {
      problems,
      checkEveryMs: this.#checkEveryMs(),
      isGone,
      isLacking: this.#isLacking(),
      againMs: soonest(takenBack.againMs, this.#againMs),
    };
  }

  /** Whether a local program has loaded its latest configuration, or is not running. */
  #isUpToDate(id: string): boolean {
    if (this.#state.isDown(id)) return true;
    const { held, problem, waiting } = this.#records.of(id);
    const isWaiting = waiting !== undefined && waiting.code !== "WAIT_PLUGIN";
    return !held && !problem && !isWaiting && !this.#memory.unread.has(id) &&
      !this.#plan?.steps.some(({ item }) => item === id);
  }

  /**
   * Writes the observed resources to the ledger. A write error (a full disk, for example) is returned instead of
   * thrown, so that the status is still published and the pass is retried.
   */
  async #keepLedger(): Promise<Problem | undefined> {
    const { ledger } = this.#context.own;
    const { ref } = this.#subject.state;
    try {
      const now = await ledger.of(ref);
      const owned = this.#state.items.flatMap(({ item: { id: item, want } }) => {
        const { observation, problem } = this.#records.of(item);
        if (want === "absent" || !observation?.owned || problem) return [];
        return [{ item, resources: ownedNow(observation, now.get(item) ?? []) }];
      });
      await ledger.set(ref, owned);
    } catch (error) {
      return toProblem(error, "keep the ledger");
    }
  }

  /**
   * Releases obsolete claims, but only after all local items have converged, because an old item may still use them.
   */
  async #letGoOfClaims(findings: ReadonlyMap<string, Finding>): Promise<void> {
    const { state } = this.#subject;
    const isAsWanted = !this.#records.hasAny("problem", "outdated", "held") &&
      this.#state.items.every(({ item: { id, want } }) => {
        const phase = findings.get(id)?.phase;
        return want === "absent" || phase === "ready" || phase === "stopped";
      });
    if (!isAsWanted || this.#state.signal.aborted) return;
    const memory = this.#memory;
    const isDone = await freeReplacedClaims(
      this.#context,
      state,
      memory.claims,
      memory.isDeploying,
    );
    if (isDone) memory.claims = claimsOn(state.instances, this.#context.host);
  }

  async #takeBack(findings: ReadonlyMap<string, Finding>) {
    if (this.#state.signal.aborted) return {};
    const { generation } = this.#state;
    const problems = this.#records.all("problem");
    const outdated = this.#records.all("outdated");
    const startMsOf = (id: string) => this.#state.watch.checkOf(id)?.startMs;
    const facts = { generation, findings, problems, outdated, startMsOf };
    return await new Setbacks(this.#context, this.#subject, this.#memory, this.#state.turns, facts)
      .takeBack();
  }

  async #findings(): Promise<Map<string, Finding>> {
    const findings = new Map<string, Finding>();
    await Promise.all(this.#state.items.map(async ({ item }) => {
      const found = await this.#finding(item.id, item.want === "absent");
      const trial = this.#trialOf(item.id, found);
      const told = item.want === "stopped" ? asStopped(found) : found;
      const { busy } = this.#records.of(item.id);
      findings.set(item.id, {
        ...told,
        ...(trial !== undefined && { trial }),
        ...(busy !== undefined && { busy }),
        restarts: this.#memory.runs.restarts(item.id),
      });
    }));
    return findings;
  }

  /** Returns the request that changed an item, until the item has passed its minimum-uptime check. */
  #trialOf(id: string, { phase, outdated }: Finding): number | undefined {
    const { trials } = this.#memory;
    const { request } = this.#state.turns;
    if (this.#isAskedToStop(id)) trials.end(id);
    if (phase === "failed" && this.#isBrokenByChange(id)) trials.begin(id, request);
    if (outdated !== undefined || !trials.isOn(id, request)) return undefined;
    if (phase !== "ready") return request;
    const leftMs = this.#state.turns.trialLeftMs(id, this.#records.all("outdated"));
    if (leftMs > 0) this.#again(leftMs);
    else trials.end(id);
    return leftMs > 0 ? request : undefined;
  }

  /** Whether a user has stopped the instance, which cancels its minimum-uptime check. */
  #isAskedToStop(id: string): boolean {
    const { host } = this.#context;
    return this.#subject.state.instances.some((each) =>
      each.id === id && each.host === host && each.want === "stopped"
    );
  }

  /** Whether a new or previously healthy item fails in the first pass of a generation, possibly before any step ran. */
  #isBrokenByChange(id: string): boolean {
    const { before } = this.#subject;
    const known = before?.items.find((each) => each.id === id);
    return before?.acted !== this.#state.generation &&
      (known === undefined || known.phase === "ready" || known.phase === "degraded");
  }

  async #finding(id: string, isGoing: boolean): Promise<Finding> {
    const attributes = this.#state.attributes.get(id) ?? {};
    const record = this.#records.of(id);
    const found = record.problem;
    if (found) {
      return {
        phase: "failed",
        why: found.why ? `${found.what}: ${lowerFirst(found.why)}` : found.what,
        code: found.code,
        fix: found.fix,
        end: this.#endOf(id),
        attributes,
      };
    }
    const { idle, observation, outdated } = record;
    if (isGoing) {
      if (!outdated) {
        const gone = { phase: record.answer?.phase ?? "absent", attributes } as const;
        return stillThere(this.#state, id) ?? gone;
      }
      // Use the previous status, because the current attributes under this id may belong to the successor on another
      // host.
      const seen = this.#subject.before?.items.find((each) => each.id === id);
      const phase = seen?.phase === "degraded" ? "degraded" : "ready";
      return { phase, attributes: seen?.attributes ?? {}, outdated: outdated.why };
    }
    if (idle !== undefined) return { phase: "pending", ...idle, attributes };
    const waits = record.waiting ?? record.held;
    if (observation === undefined) return { phase: "pending", ...waits, attributes };
    // The failure belongs to the old version, and a background command is preparing the new version.
    if (observation.phase === "failed" && record.busy) {
      return { phase: "pending", ...waits, attributes };
    }
    const user = observation.phase === "failed" && !observation.runs
      ? runningReplaced(this.#state)
      : undefined;
    if (user !== undefined) {
      const why = `${user} may use it until it is replaced`;
      return { phase: "pending", code: "WAIT_USED", why, attributes };
    }
    if (observation.phase !== "ready") {
      // For a pending item, the wait reason is more useful than the plugin's "not started".
      const own = observation.why === undefined ? undefined : {
        code: "WAIT_PLUGIN" as const,
        why: observation.why,
        ...(["degraded", "stopped"].includes(observation.phase) && { fix: observation.fix }),
      };
      const reason = observation.phase === "pending" ? waits ?? own : own ?? waits;
      return { phase: observation.phase, ...reason, attributes };
    }
    const stale = staleConfiguration(this.#state, id);
    if (stale !== undefined) {
      this.#again(staleRetryMs);
      return { phase: "degraded", ...stale, attributes };
    }
    const { clock } = this.#context;
    const recoveredInMs = this.#memory.runs.recoveredInMs(id, clock.monotonicMs());
    if (recoveredInMs > 0) {
      this.#again(recoveredInMs);
      const why = this.#memory.runs.tell(id);
      return { phase: "starting", ...(why && { code: "WAIT_READY" as const, why }), attributes };
    }
    const verdict = await this.#state.watch.verdict(id, this.#state.signal);
    if (verdict === undefined || verdict.ok) {
      return { phase: "ready", attributes, ...(outdated && { outdated: outdated.why }) };
    }
    const before = this.#subject.before?.items.find((each) => each.id === id)?.phase;
    const wasReady = before === "ready" || before === "degraded";
    const why = `its health check says: ${verdict.detail}`;
    const phase = wasReady ? "degraded" : "starting";
    // An unhealthy replica does not have to wait for its turn in the rolling update.
    if (outdated !== undefined && before === "ready") this.#again(0);
    const unhealthy = { phase, why, code: "AGENT_UNHEALTHY", attributes } as const;
    return { ...unhealthy, ...(outdated && { outdated: outdated.why }) };
  }

  /** Returns the exit details of an item, if the exit is the item's current problem. */
  #endOf(id: string): EndSpec | undefined {
    const { problem, givenUp } = this.#records.of(id);
    const end = this.#state.watch.endOf(id);
    const isEnd = problem?.code === "AGENT_PROCESS_DIED" || problem?.code === "AGENT_RESTART_LIMIT";
    return end && isEnd && problem.where?.subject === id
      ? { ...end, ...(givenUp && { givenUp: givenUp.why }) }
      : undefined;
  }

  /** Records an event for each restart that the agent did not perform, such as a restart by systemd. */
  async #tellOthersRestarts(now: ObservedSpec): Promise<void> {
    for (const { id, attributes } of now.items) {
      const before = this.#subject.before?.items.find((each) => each.id === id)?.attributes.pid;
      const isOurs = this.#state.watch.touched().includes(id) ||
        !wasReady(this.#subject.before, this.#state.generation, id);
      if (isOurs || !before || !attributes.pid || before === attributes.pid) continue;
      await this.#state.record({ item: id, type: "restarted", data: {} });
    }
  }

  async #tellChange({ item, to, from, ...reason }: PhaseChange, done: number): Promise<void> {
    if (to === "pending" && from === undefined) return;
    // `#recordExternalRestarts` reports restarts that the agent did not perform.
    if (from === to && !this.#state.watch.touched().includes(item)) return;
    const built = this.#state.items.find((each) => each.item.id === item)?.item;
    if (built?.kind === "edge") return;
    const isAgain = from === to;
    const end = to === "failed" ? this.#endOf(item) : undefined;
    const ended = end && end.exitCode === undefined ? { ended: end.how } : {};
    const data = { ...(isAgain && { isAgain }), ...reason, ...ended };
    await this.#state.record({ item, type: to, data });
    const { total } = settlementOf(this.#subject.state);
    const { problem } = this.#records.of(item);
    this.#context.bus.publish({
      kind: "progress",
      ref: this.#subject.state.ref,
      generation: this.#state.generation,
      progress: {
        at: timeText(this.#context.clock.nowMs()),
        kind: "phase",
        item,
        phase: to,
        message: phaseText(item, to, { isAgain }),
        ...(problem && { problem }),
        done,
        total,
      },
    });
  }

  #conclude(state: ServiceState, problems: readonly Problem[], isGone: boolean, at: string): void {
    const { phase, done, total } = settlementOf(state);
    const isSettled = isGone || phase === "ready";
    if (!isSettled && problems.length === 0) return;
    this.#context.bus.publish({
      kind: "progress",
      ref: state.ref,
      generation: this.#state.generation,
      progress: {
        at,
        kind: isSettled ? "settled" : "failed",
        message: isGone
          ? "Everything is deleted"
          : isSettled
          ? "Everything is ready"
          : problems[0].what,
        ...(!isSettled && { problem: problems[0] }),
        done: isGone ? total : done,
        total,
      },
    });
  }

  /** Whether an item that should run is observed as failed or degraded. Failed health checks do not count. */
  #isLacking(): boolean {
    return this.#state.items.some(({ item: { id, want } }) => {
      const phase = this.#records.of(id).observation?.phase;
      return want === "running" && (phase === "failed" || phase === "degraded");
    });
  }

  #checkEveryMs(): number | undefined {
    const intervals = this.#state.items.flatMap(({ item }) =>
      this.#state.watch.checkOf(item.id)?.intervalMs ?? []
    );
    return intervals.length > 0 ? Math.min(...intervals) : undefined;
  }

  #again(afterMs: number): void {
    this.#againMs = soonest(this.#againMs, afterMs);
  }
}

/** Reports an item that should be stopped as "stopped" if it is not running, even if it crashed. */
function asStopped(found: Finding): Finding {
  const runs = found.phase === "ready" || found.phase === "starting" || found.phase === "degraded";
  return runs ? found : { phase: "stopped", attributes: found.attributes };
}

/** Returns the shorter of two optional delays. */
export function soonest(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? a ?? b : Math.min(a, b);
}

/** Whether an item was up to date and running in this generation, so that starting it again counts as a restart. */
export function wasReady(
  before: ObservedSpec | undefined,
  generation: number,
  id: string,
): boolean {
  const { phase, outdated } = before?.items.find((each) => each.id === id) ?? {};
  return before?.acted === generation && outdated === undefined &&
    (phase === "ready" || phase === "degraded");
}
