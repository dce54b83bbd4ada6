import { sameJson, type ServiceRef, toProblem } from "../../../../base/mod.ts";
import { type EachHostCandidate, needsEachHostReplan } from "../../../../plan/mod.ts";
import type { HostWantedSpec } from "../../../../store/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import { instancesOf } from "../../../services/state/service_state.ts";
import { placeAnew } from "./drain.ts";

/**
 * What was not there, or could not be, at the first look is looked for again after so long, and then ever less often: whoever places
 * a service reads what is known of all hosts.
 */
const backoff = new Backoff(60_000, 600_000);

/** How often it is looked without a reason: a host that stood still may have been passed over meanwhile. */
const lookEveryMs = 3_600_000;

/**
 * Sees to it that this host has its copies of nodes that are on each host, and no others: once its agent has started, and when
 * what is wanted of the host has changed. Each host does so for itself, so that none has to know who is new.
 */
export class OwnCopies {
  readonly #context: EngineContext;
  readonly #deployer: Pick<Deployer, "replan" | "isUnderway">;
  #wish: HostWantedSpec | undefined;
  #nextMs = 0;
  #againMs = backoff.minMs;

  constructor(context: EngineContext, deployer: Pick<Deployer, "replan" | "isUnderway">) {
    this.#context = context;
    this.#deployer = deployer;
  }

  /**
   * Places services again that have an instance too many on this host, or lack one. Between looks there are pauses, unless what is
   * wanted of the host has changed.
   */
  async look(wish: HostWantedSpec): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs();
    const isNew = !sameJson(wish, this.#wish);
    if (!isNew && nowMs < this.#nextMs) return;
    // One that fails is tried again like one that finds no room.
    this.#wish = wish;
    this.#againMs = isNew ? backoff.minMs : backoff.nextMs(this.#againMs);
    this.#nextMs = nowMs + this.#againMs;
    const due = await this.#due(wish);
    await placeAnew(this.#deployer, due, { host: this.#context.host });
    if (isNew || due.length > 0) return;
    this.#againMs = backoff.minMs;
    this.#nextMs = nowMs + lookEveryMs;
  }

  async #due({ labels, cordoned, drained }: HostWantedSpec): Promise<ServiceRef[]> {
    const { host: id, options, store } = this.#context;
    const host: EachHostCandidate = {
      ...{ id, name: options.hostName, labels, liveness: "alive" },
      ...{ isCordoned: cordoned, isDraining: drained },
    };
    const due: ServiceRef[] = [];
    for (const ref of await this.#candidates()) {
      if (this.#deployer.isUnderway(ref)) continue;
      const graph = await store.graph(ref).listed().catch(unlessUnreachable);
      if (graph && needsEachHostReplan(graph.spec.clout, instancesOf(graph), host)) due.push(ref);
    }
    return due;
  }

  /** Returns the services that have something on each host; all where one cannot be read, which keeps no other from its place. */
  async #candidates(): Promise<readonly ServiceRef[]> {
    const { store, summaries } = this.#context;
    const all = await summaries.all().catch(unlessUnreachable);
    return all?.filter(({ view: { phase, eachHost } }) => eachHost && phase !== "deleting")
      .map(({ view }) => view.ref) ?? await store.services();
  }
}

/** Returns nothing for what cannot be read, unless nothing can. */
function unlessUnreachable(error: unknown): undefined {
  if (toProblem(error, "read the services").code === "STATE_UNREACHABLE") throw error;
}
