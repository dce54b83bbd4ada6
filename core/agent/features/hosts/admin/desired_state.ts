import { sameJson, type ServiceRef, toProblem } from "../../../../base/mod.ts";
import { type EachHostCandidate, needsEachHostReplan } from "../../../../plan/mod.ts";
import type { HostWantedSpec } from "../../../../store/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { instancesOf } from "../../../services/state/service_state.ts";
import { replanServices, resumeLocalDrain } from "./drain.ts";

/** Retries back off, because each placement reads the inventory of all hosts. */
const backoff = new Backoff(60_000, 600_000);

/** The periodic resync: a placement may have skipped this host while it was unresponsive. */
const resyncIntervalMs = 3_600_000;

/**
 * Adds and removes this host's replicas of `each_host` nodes. Each host does this for itself, so no host has to detect
 * new hosts.
 */
export class EachHostReplicas {
  #desired: HostWantedSpec | undefined;
  #nextMs = 0;
  #retryMs = backoff.minMs;

  constructor(
    private readonly context: EngineContext,
    private readonly deployer: Pick<Deployer, "replan" | "isUnderway">,
  ) {}

  /** Ends the rate limit, as a change of the desired state does. */
  reset(): void {
    this.#desired = undefined;
  }

  /** Replans services with a missing or surplus replica here. Rate-limited, unless the desired state has changed. */
  async reconcile(desired: HostWantedSpec): Promise<void> {
    const nowMs = this.context.clock.monotonicMs();
    const isNew = !sameJson(desired, this.#desired);
    if (!isNew && nowMs < this.#nextMs) return;
    // Schedule the retry first, so that an error backs off like a failed placement.
    this.#desired = desired;
    this.#retryMs = isNew ? backoff.minMs : backoff.nextMs(this.#retryMs);
    this.#nextMs = nowMs + this.#retryMs;
    const host = { ...desired, id: this.context.host, name: this.context.options.hostName };
    const due = await servicesWithEachHostChange(this.context, this.deployer, host);
    await replanServices(this.deployer, due, { host: this.context.host });
    if (isNew || due.length > 0) return;
    this.#retryMs = backoff.minMs;
    this.#nextMs = nowMs + resyncIntervalMs;
  }
}

/** Returns the services that have a missing or surplus `each_host` replica on a live host. */
export async function servicesWithEachHostChange(
  context: EngineContext,
  deployer: Pick<Deployer, "isUnderway">,
  { id, name, labels, cordoned, drained }: HostWantedSpec & {
    readonly id: string;
    readonly name: string;
  },
): Promise<ServiceRef[]> {
  const host: EachHostCandidate = {
    id,
    name,
    labels,
    liveness: "alive",
    isCordoned: cordoned,
    isDraining: drained,
  };
  const due: ServiceRef[] = [];
  for (const ref of await eachHostServices(context)) {
    if (deployer.isUnderway(ref)) continue;
    const graph = await context.store.graph(ref).listed().catch(ignoreUnlessUnreachable);
    if (graph && needsEachHostReplan(graph.spec.clout, instancesOf(graph), host)) due.push(ref);
  }
  return due;
}

/** Falls back to all services if a summary cannot be read. */
async function eachHostServices(
  { store, summaries }: EngineContext,
): Promise<readonly ServiceRef[]> {
  const all = await summaries.all().catch(ignoreUnlessUnreachable);
  return all?.filter(({ own: { phase }, view: { eachHost } }) => eachHost && phase !== "deleting")
    .map(({ view }) => view.ref) ?? await store.services();
}

/** Ignores a read error, unless shared storage is unreachable. */
function ignoreUnlessUnreachable(error: unknown): undefined {
  if (toProblem(error, "read the services").code === "STATE_UNREACHABLE") throw error;
}

const interval = { beats: 5 };

/** Applies this host's desired state: drains the host, and adds or removes its replicas of the nodes that run on each host. */
export function desiredStateController(kernel: Kernel): Controller {
  const replicas = new EachHostReplicas(kernel, kernel.deployer);
  const reported = new Map<string, string>();
  return {
    name: "host-desired-state",
    action: "apply this host's desired state",
    triggers: [() => kernel.bus.listen(({ kind }) => kind === "writable" && replicas.reset())],
    initialDelay: interval,
    interval,
    async reconcile() {
      const desired = (await kernel.store.wanted(kernel.host).listed())?.spec;
      if (desired?.drained) await resumeLocalDrain(kernel, reported);
      else reported.clear();
      await replicas.reconcile(desired ?? { labels: {}, cordoned: false, drained: false });
    },
  };
}
