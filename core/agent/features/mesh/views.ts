import {
  fail,
  formatServiceRef,
  LruCache,
  ProblemError,
  type ServiceRef,
  stableJson,
} from "../../../base/mod.ts";
import { LocalNames, type View, viewFrom } from "../../../mesh/mod.ts";
import { servesSites } from "../../../plan/mod.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { currentSnapshot } from "../../services/items/current_snapshot.ts";
import { knownService } from "../../services/items/known_service.ts";
import { readServiceState } from "../../services/state/service_state.ts";
import type { InstanceRef } from "./mesh_api.ts";
import type { Reports } from "./reports.ts";
import type { Kernel } from "../../engine/mod.ts";

const viewsMax = 1_000;

/** The minimum interval between refreshes of a watched view. */
const refreshMsMin = 1_000;
/** The maximum interval between refreshes, because notifications from other hosts can be lost. */
const refreshMsMax = 5_000;

export class Views {
  readonly #context: Kernel;
  readonly #reports: Reports;
  readonly #last = new LruCache<View>({ entriesMax: viewsMax });

  constructor(context: Kernel, reports: Reports) {
    this.#context = context;
    this.#reports = reports;
  }

  async of(who: InstanceRef): Promise<View> {
    const key = `${formatServiceRef(who)}/${who.instance}`;
    try {
      const view = await this.#context.isolation.guard(() => this.#build(who));
      this.#last.set(key, view);
      return view;
    } catch (error) {
      const isStorageDown = this.#context.isolation.problem !== undefined || isStorageError(error);
      const last = isStorageDown ? this.#last.get(key) : undefined;
      if (last) return last;
      throw error;
    }
  }

  async *watch(who: InstanceRef, signal: AbortSignal): AsyncIterable<View> {
    const { bus, clock } = this.#context;
    const isAbout = (ref: ServiceRef) =>
      ref.namespace === who.namespace && ref.service === who.service;
    let lastSent = "";
    while (!signal.aborted) {
      const changed = new AbortController();
      const stop = bus.listen((each) => {
        const isGlobal = each.kind === "unit" || each.kind === "reconcile-all";
        if (isGlobal || ("ref" in each && isAbout(each.ref))) changed.abort();
      });
      try {
        const view = await this.of(who);
        const text = stableJson({ ...view, asOf: "" });
        if (text !== lastSent) yield view;
        lastSent = text;
        const wakeUp = AbortSignal.any([signal, changed.signal]);
        await clock.sleep(refreshMsMin, signal).catch(() => {});
        await clock.sleep(refreshMsMax - refreshMsMin, wakeUp).catch(() => {});
      } finally {
        stop();
      }
    }
  }

  async #build({ instance, ...ref }: InstanceRef): Promise<View> {
    const { clock, membership, planner, store } = this.#context;
    const asOf = formatRfc3339(clock.nowMs());
    const state = await readServiceState(store, ref, membership);
    const here = state.instances.filter(({ id, host }) =>
      id === instance && host === this.#context.host
    );
    // An instance that has moved away and back also has a tombstone on this host.
    const found = here.find(({ want }) => want !== "absent") ?? here[0];
    if (!found) {
      fail("AGENT_SERVICE_UNKNOWN", {
        what: `Cannot build the mesh view of ${instance}`,
        why: `Service "${formatServiceRef(ref)}" has no such instance on this host any more`,
      });
    }
    const snapshot = await currentSnapshot(this.#context, state);
    const isFront = servesSites(snapshot.clout.vertexes.get(found.vertex));
    if (isFront && snapshot.front?.problem) throw new ProblemError(snapshot.front.problem);
    const known = knownService(snapshot, state, { asOf, host: planner.host });
    const attributes = new Map(known.attributes);
    for (const [id, reported] of await this.#reports.of(state)) {
      attributes.set(id, { ...reported, ...attributes.get(id) });
    }
    const view = viewFrom({ ...known, attributes }, found);
    return new LocalNames(known.clout, found.vertex).view(view);
  }
}

/** Whether the error comes from shared storage. Such errors fall back to the cached view, like a timeout. */
function isStorageError(error: unknown): boolean {
  return error instanceof ProblemError && error.problem.code.startsWith("STATE_");
}
