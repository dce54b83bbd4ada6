import {
  type Problem,
  problem,
  ProblemError,
  sameJson,
  type WaitReason,
} from "../../../base/mod.ts";
import { type HostPlan, type Instance, stepText } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { needingStopped } from "../../services/items/needing_stopped.ts";
import { hasPodmanHealth, podmanHealthPollMs } from "../../services/state/podman_health.ts";
import type { EngineContext } from "../engine_context.ts";
import { HookChain } from "../hook_chain.ts";
import type { PassHooks } from "../hooks.ts";
import type { Answers } from "../host_plan/recent_answers.ts";
import { itemsRendered } from "../host_plan/rendered_files.ts";
import { type ItemRecord, reasonOf } from "./item_records.ts";
import { provideFiles, removeFiles } from "./pass_files.ts";
import { PassNotes } from "./pass_notes.ts";
import { PassPlanner } from "./pass_planner.ts";
import { PassReport } from "./pass_report.ts";
import { PassState } from "./pass_state.ts";
import type { PassMemory, PassResult, PassSubject } from "./pass_types.ts";
import { PlanRun } from "./plan_run.ts";
import { Restarts } from "./restarts/restarts.ts";
import { StartNotes } from "./start_notes.ts";
import { withoutVainStarts } from "./starts_in_vain.ts";

/** The delay before repeating a pass during which the service changed. */
const changedAgainMs = 1_000;

/** How often to check whether a port can be closed to a former client host, in case its notification is lost. */
const leavingAgainMs = 15_000;

/** The maximum number of planning rounds in a pass. Later rounds use values that earlier steps have produced. */
const roundsMax = 8;

/** One reconcile pass over the instances of a service on this host: observe, plan, execute, wait and report. */
export class Pass {
  readonly #state: PassState;
  readonly #starts: StartNotes;
  readonly #notes: PassNotes;
  readonly #restarts: Restarts;
  readonly #planner: PassPlanner;
  readonly #run: PlanRun;
  readonly #hooks = new HookChain<PassHooks>();
  #plan: HostPlan | undefined;

  constructor(
    context: EngineContext,
    memory: PassMemory,
    subject: PassSubject,
    signal: AbortSignal,
  ) {
    const state = new PassState(context, memory, subject, signal);
    this.#state = state;
    this.#starts = new StartNotes(context, memory, subject);
    this.#notes = new PassNotes(context, subject, state, () => this.#hooks.call("heldData").flat());
    this.#restarts = new Restarts(state, this.#starts);
    this.#planner = new PassPlanner(state, this.#restarts);
    this.#run = new PlanRun(state, this.#restarts, this.#starts, this.#notes);
    state.watch.onWaiting = (id, reason, waitedMs) =>
      this.#noteWaiting(id, { ...reason, waitedMs });
  }

  get items(): readonly BuiltItem[] {
    return this.#state.items;
  }

  async run(): Promise<PassResult> {
    const { context, memory, subject } = this.#state;
    this.#hooks.all.push(...await context.hooks.run("forPass", subject.state));
    this.#starts.resume();
    await this.#beforeObserve();
    await this.#lookAtWhatIsThere();
    await this.#settleJobs();
    this.#run.leave(this.#state.subject.waiting ?? new Map());
    await this.#beforeStart(this.#state.items.filter(({ item }) => this.#hasRun(item.id)));
    await provideFiles(this.#state);
    this.#restarts.findUnwell();
    let isDone = false;
    for (let round = 0; round < roundsMax && !isDone; round++) isDone = await this.#round();
    const isNoted = await this.#notes.settle();
    if (this.#state.signal.aborted) return { generation: this.#state.generation, problems: [] };
    if (!isDone) this.#neverDone();
    else this.#tellNeverGone();
    await this.#lookAtTheRest();
    await removeFiles(this.#state, this.#plan);
    await this.#hooks.run("afterPass");
    const written = await new PassReport(this.#state, {
      plan: this.#plan,
      isNoted,
      holds: this.#hooks.call("heldData").flat(),
    }).write();
    if (written.againMs !== undefined) this.#state.again(written.againMs);
    const busy = this.#state.records.all("busy");
    if (this.#state.isInTurn) {
      const hasActed = this.#state.watch.touched().some((id) => !busy.has(id));

      memory.vainLooks = hasActed ? 0 : memory.vainLooks + 1;
      this.#state.again(this.#state.turns.againMs({ hasActed, isBusy: busy.size > 0 }));
    }
    if (this.#state.items.some(({ leaving }) => leaving)) this.#state.again(leavingAgainMs);
    if (this.#state.items.some(({ item }) => hasPodmanHealth(item.id, this.#state.attributes))) {
      this.#state.again(podmanHealthPollMs);
    }
    for (const delayMs of memory.hooks.call("requeueAfterMs")) {
      if (delayMs !== undefined) this.#state.again(delayMs);
    }
    const { againMs, generation } = this.#state;
    return { ...written, generation, againMs, isBusy: busy.size > 0 };
  }

  /**
   * Stops instances that must not run on this host after it was offline, and changes nothing else. The next pass writes
   * the status. An instance that is waiting for its successor keeps running.
   */
  async stopBarred(barred: readonly Instance[]): Promise<void> {
    const snapshot = await this.#state.snapshot();
    this.#state.update(snapshot);
    for (const { item } of this.#state.items) {
      const isBarred = item.want !== "running" &&
        barred.some(({ id }) => item.id === id || item.id.startsWith(`${id}.`));
      if (!isBarred) {
        this.#state.records.of(item.id).held = {
          code: "WAIT_OTHERS",
          why: "what may not run here is stopped first",
        };
      }
    }
    const { plan, items, answers } = await this.#planner.planInTurn(snapshot);
    this.#state.update(snapshot, items);
    for (const [id, response] of answers.responses) this.#state.records.of(id).answer = response;
    if (plan.steps.length === 0 || this.#state.signal.aborted) return;
    await this.#run.strikeRemoved(plan, await this.#run.execute(plan));
  }

  /** Observes the existing items, and applies the restart backoff to items that have exited. */
  async #lookAtWhatIsThere(): Promise<void> {
    this.#state.update(await this.#state.snapshot());
    const seen = new Set(this.#state.subject.before?.items.map((each) => each.id));
    const there = this.#state.items.filter(({ item }) =>
      item.want === "running" && (item.owned.length > 0 || seen.has(item.id))
    );
    await this.#state.lookAt(there.map(({ item }) => item.id));
    const idle = needingStopped(this.#state.items, this.#state.subject.snapshot.instances);
    await Promise.all(there.map(async ({ item }) => {
      const observation = this.#state.records.of(item.id).observation;
      // A relationship without resources on this host cannot have exited.
      if (item.kind === "edge" && item.owned.length === 0) return;
      // Jobs have their own retry policy.
      if (item.properties.job !== undefined) return;
      if (!this.#state.isKnown(item.id) || observation === undefined || idle.has(item.id)) return;
      const isHeld = observation.phase === "failed" && this.#restarts.holdBack(item.id);
      const isLooping = this.#state.memory.runs.isLooping(
        item.id,
        this.#state.context.clock.monotonicMs(),
      );
      if (isHeld || isLooping) {
        this.#restarts.fail(item.id, await this.#state.watch.failed(item.id, observation));
      }
    }));
  }

  /** Lets the jobs feature decide which jobs to run, based on the observations. */
  async #settleJobs(): Promise<void> {
    const { hooks } = this.#state.memory;
    const statusOf = (id: string) => hooks.first("jobStatus", id);
    const hasJobs = this.#state.items.some(({ item }) => item.properties.job !== undefined);
    if (!hasJobs && !hooks.first("jobOrders")?.size) return;
    const snapshot = await this.#state.snapshot();
    this.#state.update(snapshot);
    const seen = this.#state.items.map(({ item }) => item.id).filter((id) =>
      this.#state.records.has(id, "observation")
    );
    const before = new Map(seen.map((id) => [id, statusOf(id)]));
    for (const delayMs of await hooks.run("afterObserve", snapshot, this.#state.items)) {
      if (delayMs !== undefined) this.#state.again(delayMs);
    }
    await this.#state.lookAt(seen.filter((id) => !sameJson(before.get(id), statusOf(id))));
    for (const id of seen) {
      const { observation } = this.#state.records.of(id);
      if (observation === undefined || statusOf(id)?.phase !== "failed") continue;
      this.#state.records.of(id).problem = await this.#state.watch.failed(id, observation);
    }
  }

  async #beforeObserve(): Promise<void> {
    const { records, signal } = this.#state;
    const results = await this.#hooks.run("beforeObserve", () => this.#state.snapshot(), signal);
    for (const { item, problem: found, isHeld } of results.flat()) {
      records.of(item).problem = found;
      if (isHeld) records.of(item).held = reasonOf(found);
    }
  }

  async #beforeStart(items: readonly BuiltItem[]): Promise<void> {
    await this.#hooks.run("beforeStart", new Set(items.map(({ item }) => item.id)), this.#pathOf);
  }

  readonly #pathOf = (directory: string): string | undefined => {
    const path = this.#state.attributes.get(directory)?.path;
    return typeof path === "string" ? path : undefined;
  };

  /** Runs immediately before a start step, because a disk can be unmounted while the start waits for earlier steps. */
  async #checkStart(item: string): Promise<void> {
    const found = (await this.#hooks.run("checkStart", item, this.#pathOf)).find(Boolean);
    if (found !== undefined) throw new ProblemError(found);
  }

  #hasRun(id: string): boolean {
    const phase = this.#state.records.of(id).observation?.phase;
    return phase !== undefined && phase !== "pending" && phase !== "absent";
  }

  /** Plans and executes one round of steps. Returns true if no further round is needed. */
  async #round(): Promise<boolean> {
    const snapshot = await this.#state.snapshot();
    const found = await this.#planner.planWithData(snapshot, this.#hooks, this.#pathOf);
    const { items, answers } = found;
    const plan = withoutVainStarts(found.plan, items, (id) => this.#state.serves(id));
    this.#state.update(snapshot, items);
    this.#plan = plan;
    this.#note(plan, answers);
    if (plan.steps.length === 0 || this.#state.signal.aborted) return true;
    if (await this.#holdUnrecorded(plan, items)) return false;
    const starting = new Set(
      plan.steps.filter(({ gate }) => gate === "start").map(({ item }) => item),
    );
    await this.#beforeStart(items.filter(({ item }) => starting.has(item.id)));
    if ((await this.#hooks.run("isOutdated", starting)).includes(true)) {
      this.#state.again(changedAgainMs);
      return true;
    }
    if (this.#state.endings.isNews()) await this.#notes.tellEndings();
    await this.#tellRepairs(plan);
    const result = await this.#run.execute(plan, (item) => this.#checkStart(item));
    await this.#run.settle(plan, result);
    return ![...result.outcomes.values()].some((each) => each.kind === "done");
  }

  /**
   * Holds new items that cannot be added to the last-applied record (a full disk, for example), because they could
   * never be removed. Returns true if the plan has steps for these items and must be recomputed.
   */
  async #holdUnrecorded(plan: HostPlan, items: readonly BuiltItem[]): Promise<boolean> {
    const { records, subject } = this.#state;
    const unrecorded = await subject.recordNew?.(items);
    let isOutdated = false;
    for (const { item: { id, want } } of items) {
      const found = unrecorded?.get(id);
      if (found === undefined || want === "absent" || records.has(id, "held")) continue;
      Object.assign(records.of(id), { problem: found, held: reasonOf(found) });
      isOutdated ||= plan.steps.some(({ item }) => item === id);
    }
    return isOutdated;
  }

  /**
   * Records a "repaired" event for each ready item whose files were changed outside Khutulun. Expected writes do not
   * count: a longer restart delay after an exit, newly rendered files, and a port that is opened to other hosts.
   */
  async #tellRepairs(plan: HostPlan): Promise<void> {
    const { before } = this.#state.subject;
    if (before?.acted !== this.#state.generation) return;
    // An outdated item is rewritten because its turn in the rolling update has come.
    const rendered = itemsRendered(plan.steps, this.#state.items);
    const outdated = new Set(before.items.filter((each) => each.outdated).map(({ id }) => id));
    const opened = this.#state.portsToOpen();
    for (const { item, do: effect } of plan.steps) {
      const isNew = "write" in effect &&
        !this.#state.context.hooks.call("ownsFile", effect.write.path).includes(true) &&
        !this.#state.records.has(item, "isRepaired") && !outdated.has(item) &&
        !rendered.has(item) && !opened.has(item) &&
        this.#state.memory.runs.ends(item) === 0;
      if (!isNew || this.#state.records.of(item).observation?.phase !== "ready") continue;
      this.#state.records.of(item).isRepaired = true;
      const steps = plan.steps.filter((each) => each.item === item).map(stepText);
      await this.#state.record({ item, type: "repaired", data: { why: steps.join(", ") } });
    }
  }

  #note(plan: HostPlan, answers: Answers): void {
    for (const [id, each] of answers.problems) this.#state.records.of(id).problem = each;
    this.#state.records.clear("waiting");
    for (const { item, why, code = "WAIT_PLUGIN" } of plan.later) {
      if (!this.#state.records.has(item, "held")) {
        this.#state.records.of(item).waiting = { code, why };
      }
    }
    for (const [id, response] of answers.responses) {
      this.#state.records.of(id).answer = response;
      const { again } = response;
      if (typeof again === "object") this.#state.again(again.afterMs);
    }
    for (const { item, problem: why } of this.#state.items) {
      if (why === undefined) continue;
      const found = plan.problems.find((each) => each.where?.subject === item.id);
      if (found) this.#state.records.of(item.id).problem = found;
    }
  }

  async #lookAtTheRest(): Promise<void> {
    const rest = this.#state.items.filter(({ item }) =>
      item.want !== "absent" && !this.#state.records.has(item.id, "observation")
    );
    await this.#state.lookAt(rest.map(({ item }) => item.id));
  }

  #neverDone(): void {
    const items = new Set(this.#plan?.steps.map((step) => step.item));
    for (const id of items) {
      this.#state.records.of(id).problem = problem("AGENT_NEVER_DONE", {
        what: `Instance "${id}" is not up to date after ${roundsMax} rounds of steps`,
        where: { host: this.#state.context.options.hostName, subject: id },
        why: "Its plugin keeps asking for more steps",
        fix: "Report it to the author of the plugin",
      });
    }
  }

  /** Reports plugins that return no removal steps but do not report the item as absent. */
  #tellNeverGone(): void {
    if (this.#plan === undefined || this.#plan.steps.length > 0) return;
    const { context, items, records } = this.#state;
    for (const built of items) {
      const record = records.of(built.item.id);
      record.problem ??= neverGone(built, record, context.options.hostName);
    }
  }

  #noteWaiting(id: string, note: WaitReason & { readonly waitedMs: number }): void {
    const found = this.#state.items.find(({ item }) => item.id === id)?.item;
    if (found?.kind !== "instance" || found.want !== "running") return;
    const { request } = this.#state.turns;
    const isOnTrial = this.#state.memory.trials.isOn(id, request);
    this.#notes.note(found, this.#state.attributes.get(id) ?? {}, {
      ...note,
      ...(isOnTrial && { trial: request }),
    });
  }
}

/** Returns a problem if a plugin neither removes an item nor reports it absent, which would block deletion forever. */
function neverGone(
  { item, plugin, leaving }: BuiltItem,
  { answer, busy, held, outdated, problem: known, waiting }: ItemRecord,
  host: string,
): Problem | undefined {
  if (item.want !== "absent" || answer === undefined || leaving) return undefined;
  if (answer.again || busy || held || known || outdated || waiting) return undefined;
  const { owned = [], phase = "absent" } = answer;
  if (phase === "absent" && owned.length === 0) return undefined;
  const { name } = plugin.manifest;
  return problem("AGENT_NEVER_DONE", {
    what: `Plugin "${name}" does not finish the removal of "${item.id}"`,
    where: { host, subject: item.id },
    why: `It has no more steps, but says that the phase is "${phase}"${
      owned.length > 0 ? ` and that "${item.id}" still has ${owned.join(", ")}` : ""
    }`,
    fix:
      `Report it to the author of the plugin: its last answer to "remove" has to be "absent", with nothing owned`,
  });
}
