/** Each host's part in a move: it holds back its writes on request, until the record in the old copy has a decision. */
import { formatDurationMs, problem, ProblemError } from "../../../base/mod.ts";
import { Layout, type MoveRecord, type WriteGate } from "../../../store/mod.ts";
import { type Controller, onStart } from "../../runtime/controllers/controller.ts";
import { type Delay, WorkQueue } from "../../runtime/controllers/work_queue.ts";
import type { UpkeepAnswer, UpkeepRequest } from "../../runtime/members/maintenance_requests.ts";
import { checkTarget } from "./check_target.ts";
import type { MoveContext } from "./move_context.ts";
import { isAway } from "../../runtime/members/liveness.ts";

export type MoveRequest = Extract<UpkeepRequest, { ask: `move-${string}` }>;

/** No deploy or failover completes during the pause. */
const pauseMsMax = 5 * 60_000;
const poll = { ms: 1_000 };

const interrupted = new ProblemError(problem("STATE_UNREACHABLE", {
  what: "The agent has stopped writing, because the state is being moved",
  why: "A change that was in progress may or may not be written",
  fix: "Repeat the command in a few seconds",
}));

const cancelled = new ProblemError(problem("STATE_MOVE_FAILED", {
  what: "The move of the state was cancelled",
}));

export class MoveParticipant {
  /** This agent process is coordinating a move. */
  isCoordinating = false;
  #hasMoved = false;
  /** The generation of the pending record for which this host holds back its writes. */
  #pause: { readonly generation: number; readonly sinceMs: number } | undefined;
  /** The generation of the pending record of the last move that this agent has coordinated. */
  #coordinated: { readonly generation: number; readonly ended: AbortController } | undefined;
  readonly #queue: WorkQueue;

  constructor(private readonly context: MoveContext, private readonly gate: WriteGate) {
    this.#queue = new WorkQueue(context.clock);
    // Waiting writes would block the shutdown.
    context.shutdown.signal.addEventListener("abort", () => {
      if (this.#pause || this.#hasMoved) gate.close(interrupted);
    });
  }

  get hasMoved(): boolean {
    return this.#hasMoved;
  }

  get isPaused(): boolean {
    return this.#pause !== undefined;
  }

  /** Returns a signal that aborts when any host cancels the pending move. */
  cancellationOf({ generation }: MoveRecord): AbortSignal {
    this.#coordinated = { generation, ended: new AbortController() };
    return this.#coordinated.ended.signal;
  }

  async answer(request: MoveRequest): Promise<UpkeepAnswer> {
    const { isolation, moves, options } = this.context;
    this.#queue.add();
    if (request.ask === "move-status") return { statePath: options.state };
    if (isolation.problem) throw new ProblemError(isolation.problem);
    if (request.ask === "move-target") {
      return {
        warnings: await moves.guarded(request.to, () => checkTarget(this.context, request)),
        lateWriteMs: this.gate.lateWriteMs,
      };
    }
    await this.#pauseWrites(request.generation);
    return {};
  }

  controller(): Controller {
    return {
      name: "state-move",
      action: "follow the move of the state",
      queue: this.#queue,
      triggers: [onStart],
      retryDelay: poll,
      runsWhileIsolated: true,
      isDetached: true,
      reconcile: () => this.#reconcile(),
    };
  }

  async #pauseWrites(generation: number): Promise<void> {
    const { clock, host, moves, options, shutdown } = this.context;
    if (shutdown.signal.aborted) throw interrupted;
    if (generation > (this.#pause?.generation ?? 0)) {
      this.#pause = { generation, sinceMs: clock.monotonicMs() };
    }
    await this.gate.pause(new Layout(options.state).host(host), async () => {
      const record = await moves.read();
      if (typeof record === "string" || record?.spec.phase === "committed") throw interrupted;
    });
  }

  async #reconcile(): Promise<Delay | undefined> {
    const { logger, moves, shutdown } = this.context;
    const record = await moves.read();
    if (typeof record === "string" || record?.spec.phase === "committed") {
      if (this.isCoordinating) return poll;
      logger.log("info", "The state has moved", {
        to: typeof record === "string" ? record : record.spec.to,
      });
      this.#hasMoved = true;
      shutdown.abort();
      return undefined;
    }
    // An older generation is a stale read.
    if (this.#pause && (record?.generation ?? 0) > this.#pause.generation) {
      this.#pause = undefined;
      this.gate.resume();
    }
    if (this.#coordinated && (record?.generation ?? 0) > this.#coordinated.generation) {
      this.#coordinated.ended.abort(cancelled);
    }
    if (record?.spec.phase !== "pending") return this.#pause && poll;
    const why = this.#whyAbandoned(record);
    if (why) await moves.decide(record.spec.id, { phase: "cancelled", why });
    return poll;
  }

  #whyAbandoned({ spec: { coordinator } }: MoveRecord): string | undefined {
    const { clock, host, membership } = this.context;
    if (this.#pause && clock.monotonicMs() - this.#pause.sinceMs > pauseMsMax) {
      return `The last changes were not copied within ${formatDurationMs(pauseMsMax)}`;
    }
    const isWorking = coordinator === host
      ? this.isCoordinating
      : !isAway(membership.liveness(coordinator));
    return isWorking ? undefined : `Host "${coordinator}" has stopped copying the state`;
  }
}
