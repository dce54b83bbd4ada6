import {
  isSameService,
  type Problem,
  ProblemError,
  type ServiceRef,
} from "../../../../base/mod.ts";
import type { Arrival } from "../../../engine/hooks.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "../directories/data_context.ts";
import { movedWith } from "../directories/moved_data.ts";
import { placement } from "./move_handler.ts";

/** The end of a download triggers a pass. Polling only covers a pass that has ended early. */
const pollIntervalMs = 15_000;

interface Result {
  readonly generation: number;
  readonly failure?: Problem;
}

interface Request {
  readonly ref: ServiceRef;
  readonly finish: (result: Result) => void;
}

/** Requests the downloads of an incoming move from the service's reconciler, which owns the ledger and the background commands. */
export class MoveDownloads {
  readonly #context: DataContext;
  /** The unanswered requests, by move id. */
  readonly #requests = new Map<string, Request>();

  constructor(context: DataContext) {
    this.#context = context;
  }

  /** Waits until this host has the downloads of a move. Returns the generation of the graph that they belong to. */
  async fetch(ref: ServiceRef, move: string, signal: AbortSignal): Promise<number> {
    const { bus, clock } = this.#context;
    const answered = new AbortController();
    let result: Result | undefined;
    const finish = (reported: Result): void => {
      result = reported;
      answered.abort();
    };
    this.#requests.set(move, { ref, finish });
    try {
      while (result === undefined) {
        signal.throwIfAborted();
        bus.requestReconcile(ref, "move");
        await clock.sleep(pollIntervalMs, AbortSignal.any([signal, answered.signal])).catch(
          () => {},
        );
      }
    } finally {
      this.#requests.delete(move);
    }
    if (result.failure) throw new ProblemError(result.failure);
    return result.generation;
  }

  arrivals(state: ServiceState): Arrival[] {
    return [...this.#requests].flatMap(([move, { ref, finish }]) => {
      const source = isSameService(ref, state.ref) &&
        state.instances.find(({ moves, want }) => want !== "absent" && moves?.id === move);
      if (!source) return [];
      const change = placement(movedWith(state, source), source.moves!);
      return {
        move,
        predictInstances: () => this.#context.deployer.predictInstances(state, change),
        report: (failure) => finish({ generation: state.graph!.generation, failure }),
      };
    });
  }
}
