/** Coordinates a move: checks all hosts, copies the state, pauses all writes, copies the last changes, and commits. */
import { type Problem, ProblemError, requireCapability, toProblem } from "../../../base/mod.ts";
import { Layout, type MoveRecord, type MoveSpec } from "../../../store/mod.ts";
import { askHosts, type HostAnswer } from "../../runtime/members/ask_hosts.ts";
import { restartWord } from "../../runtime/members/heartbeat_words.ts";
import type { UpkeepAnswer } from "../../runtime/members/maintenance_requests.ts";
import { cacheMs, checkPath } from "./check_target.ts";
import { type MoveContext, refuseMove } from "./move_context.ts";
import type { MoveParticipant, MoveRequest } from "./move_participant.ts";
import type { StateMoveView } from "./views.ts";

const answerMsMax = 60_000;
const statusMsMax = 3_000;

export class MoveCoordinator {
  #progress: { readonly copiedBytes: number } | undefined;
  /** The last move that has passed its checks, and the end of its clean-up. */
  #last: { readonly id: string; readonly finished: Promise<void> } | undefined;

  constructor(
    private readonly context: MoveContext,
    private readonly participant: MoveParticipant,
  ) {}

  async get(): Promise<StateMoveView> {
    const { moves, options: { state }, stateLocation } = this.context;
    const record = await moves.read();
    const view = { state, waiting: [] };
    if (typeof record === "string") return { ...view, move: { to: record, phase: "switching" } };
    const move = record && this.#describe(record.spec);
    if (move && move.phase !== "cancelled") return { ...view, move };
    const answers = await this.#ask(await this.#hosts(), { ask: "move-status" }, statusMsMax);
    const waiting = [...answers].filter(([, { value }]) => value?.statePath !== state).map((
      [host],
    ) => host);
    await stateLocation.refresh();
    return { ...view, fileSystem: stateLocation.mount?.type, move, waiting };
  }

  /** Returns after the checks. The move continues in the background. */
  async begin(to: string): Promise<StateMoveView> {
    const { isolation, moves, options: { state } } = this.context;
    if (to === state) return await this.get();
    if (this.participant.isCoordinating) await isolation.guard(() => this.#awaitCleanUp());
    if (this.participant.isCoordinating) refuseBusy(to);
    this.participant.isCoordinating = true;
    try {
      const warnings = await isolation.guard(() => moves.guarded(to, () => this.#start(to)));
      return { state, move: { to, phase: "copying" }, waiting: [], warnings };
    } catch (error) {
      await this.#finish([this.context.host]);
      throw error;
    }
  }

  /** A client learns of a cancellation before the coordinator has stopped and removed its copy. */
  async #awaitCleanUp(): Promise<void> {
    const move = (await this.context.moves.record.newest())?.spec;
    if (move?.phase === "cancelled" && move.id === this.#last?.id) await this.#last.finished;
  }

  async #start(to: string): Promise<string[]> {
    const { cluster, host, moves, random, shutdown, store } = this.context;
    const before = await moves.record.newest();
    if (before && before.spec.phase !== "cancelled") refuseBusy(to);
    const hosts = await this.#hosts();
    for (const id of hosts) {
      const spec = await store.host(id).read();
      if (spec) requireCapability(spec, "state-move", { what: "Cannot move the state" });
    }
    await checkPath(this.context, to);
    const id = `${cluster.id}-${random.bytes(6).toHex()}`;
    const move = { id, to, coordinator: host, phase: "pending" } as const;
    const target = moves.target(move);
    // The list is older than the record, so it cannot contain the copy of a later move.
    const leftovers = await target.requireEmpty(cluster.id);
    const record = await moves.record.write(move, before?.generation ?? 0);
    const signal = AbortSignal.any([shutdown.signal, this.participant.cancellationOf(record)]);
    try {
      await target.prepare(leftovers);
      const answers = await this.#require(hosts, to, { ask: "move-target", id, to });
      const lateWriteMs = Math.max(...answers.map((each) => each.lateWriteMs ?? 0));
      const finished = moves.guarded(to, () => this.#run(record, hosts, lateWriteMs, signal))
        .catch((error) => this.#cancel(move, error))
        .then(() => this.#finish(hosts));
      this.#last = { id, finished };
      return [...new Set(answers.flatMap(({ warnings = [] }) => warnings))];
    } catch (error) {
      await this.#cancel(move, error);
      throw error;
    }
  }

  async #run(
    { generation, spec: move }: MoveRecord,
    hosts: readonly string[],
    lateWriteMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, moves, ungated } = this.context;
    const target = moves.target(move);
    const copier = this.#progress = moves.copier(target, signal);
    if (lateWriteMs > 0) await clock.sleep(lateWriteMs, signal);
    await copier.pass();
    await this.#require(hosts, move.to, { ask: "move-pause", generation });
    await clock.sleep(cacheMs, signal);
    await copier.pass();
    const joined = (await this.#hosts()).find((each) => !hosts.includes(each));
    if (joined) refuseMove(move.to, `Host "${joined}" has joined during the move`);
    // The first agents in the new copy must not fail over the hosts that have not switched yet.
    const heartbeat = `move 0 ${restartWord} ${new Date(clock.nowMs()).toISOString()}\n`;
    for (const host of hosts) {
      await ungated.stateFiles.writeNew(
        `${new Layout(target.staging).host(host)}/heartbeat`,
        heartbeat,
      );
    }
    await target.sync();
    const decided = await moves.decide(move.id, { phase: "committed" });
    if (decided?.id !== move.id || decided.phase !== "committed") {
      refuseMove(move.to, decided?.why ?? "It was cancelled");
    }
    await moves.complete(move);
  }

  /** A commit that has reported an error may still have succeeded, so only the record decides whether to discard the copy. */
  async #cancel(move: MoveSpec, cause: unknown): Promise<void> {
    const { logger, moves } = this.context;
    const { what, why = what, where } = toProblem(cause, "move the state");
    logger.log("warning", what, { why });
    try {
      const reason = where?.subject ? `${why} ("${where.subject}")` : why;
      const decided = await moves.decide(move.id, { phase: "cancelled", why: reason });
      if (decided?.id === move.id && decided.phase === "cancelled") {
        await moves.target(move).discard();
      }
    } catch (error) {
      logger.log("warning", "Cannot clean up after the move", {
        why: toProblem(error, "clean up").why,
      });
    }
  }

  /** Makes the hosts read the decision now, instead of at their next poll. */
  async #finish(hosts: readonly string[]): Promise<void> {
    this.#progress = undefined;
    this.participant.isCoordinating = false;
    await this.#ask(hosts, { ask: "move-status" }, statusMsMax).catch(() => {});
  }

  #describe({ phase, to, why }: MoveSpec): StateMoveView["move"] {
    if (phase !== "pending") return { to, why, phase: phase === "committed" ? "switching" : phase };
    return {
      to,
      phase: this.participant.isPaused ? "paused" : "copying",
      copiedBytes: this.#progress?.copiedBytes,
    };
  }

  async #hosts(): Promise<string[]> {
    const { membership, store } = this.context;
    return (await store.hosts()).filter((each) => membership.liveness(each) !== "left");
  }

  #ask(
    hosts: readonly string[],
    request: MoveRequest,
    timeoutMs: number,
  ): Promise<ReadonlyMap<string, HostAnswer<UpkeepAnswer>>> {
    return askHosts(this.context, hosts, {
      timeoutMs,
      local: () => this.participant.answer(request),
      remote: (peer) => peer.upkeep(request),
    });
  }

  /** Fails unless every host accepts the request. */
  async #require(
    hosts: readonly string[],
    to: string,
    request: MoveRequest,
  ): Promise<UpkeepAnswer[]> {
    const refuse = (host: string, { what, why = what, fix }: Problem): never =>
      refuseMove(
        to,
        `Host "${host}": ${why}`,
        fix ?? "Every host must take part. Start the host, or remove it from the cluster",
      );
    const answers = await this.#ask(hosts, request, answerMsMax).catch((error) => {
      if (!(error instanceof ProblemError)) throw error;
      return refuse(this.context.host, error.problem);
    });
    return [...answers].map(([host, { value, unknown }]) => value ?? refuse(host, unknown!));
  }
}

function refuseBusy(to: string): never {
  refuseMove(
    to,
    "Another move is in progress",
    "Wait for it. To cancel it, restart the agent of any host",
  );
}
