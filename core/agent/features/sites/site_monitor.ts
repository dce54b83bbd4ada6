/**
 * Reports a site that this host's front has not loaded, whose ready replicas accept no connection from that front, or for which the
 * front lists an error.
 */
import { formatSite, mapConcurrently, siteUrl, stableJson } from "../../../base/mod.ts";
import type { ServedSite } from "../../../mesh/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { type Controller, onHeartbeat } from "../../runtime/controllers/controller.ts";
import {
  clearMaintenanceFailures,
  recordMaintenanceFailure,
} from "../../services/overview/failures.ts";
import { checkReplicas, siteProblem } from "./local_site_check.ts";
import { siteErrorProblem, siteErrorsByBackend } from "./site_errors.ts";
import type { SitesContext } from "./sites_context.ts";

const beats = 5;
/** Together with `beats`, this gives a program 40 seconds to listen. */
const failuresMin = 5;
/** A front that has not loaded a change is reported within 30 seconds. A front that only waits for another front is reported later. */
const pendingRoundsMin = 3;
/** A site that works is probed only in every third round. */
const workingRounds = 3;
const probesMax = 16;

export class SiteMonitor {
  /** The consecutive failures of each backend's current replicas. 0 means that the backend works. */
  #failures = new Map<string, number>();
  #round = 0;

  constructor(private readonly context: SitesContext) {}

  controller(): Controller {
    const { heartbeat, siteWatcher } = this.context;
    return {
      name: "site-checks",
      action: "check the sites",
      triggers: [
        (enqueue) =>
          onHeartbeat(heartbeat, beats)(() =>
            siteWatcher.loaded.length + siteWatcher.pending.length + this.#failures.size > 0 &&
            enqueue()
          ),
      ],
      retryDelay: { beats },
      reconcile: () => this.#check(),
    };
  }

  async #check(): Promise<void> {
    const { host, siteWatcher, store } = this.context;
    const { loaded, pending } = siteWatcher;
    // The replicas of an outdated configuration may be gone, which is the front's fault.
    const outdated = new Set(pending.map(({ backend }) => backend));
    const current = loaded.flat().filter(({ backend }) => !outdated.has(backend));
    const served = [...current, ...pending].filter(({ to }) =>
      to.some(({ phase }) => phase === "ready")
    );
    const routes = Map.groupBy(
      served,
      ({ backend, to }) => stableJson([backend, outdated.has(backend) ? [] : to]),
    );
    const isFullRound = ++this.#round % workingRounds === 0;
    const errors = await siteErrorsByBackend(this.context);
    const failing = new Set<string>();
    const counts = await mapConcurrently([...routes], probesMax, async ([key, sites]) => {
      const route = sites.at(-1)!;
      const before = this.#failures.get(key);
      const error = errors.get(route.backend);
      const isPending = pending.includes(route);
      const isSkipped = before === 0 && !isFullRound && error === undefined && !isPending;
      const urls = sites.map(siteUrl);
      const count = isSkipped ? 0 : await this.#probe(route, (before ?? 0) + 1, {
        error,
        isPending,
        urls: [...new Set(urls)],
      });
      if (count > 0) failing.add(keyOf(route));
      return [key, count] as const;
    });
    if (
      counts.length === this.#failures.size &&
      counts.every(([key, count]) => this.#failures.get(key) === count)
    ) return;
    await clearMaintenanceFailures(
      store,
      (key, failure) => failure.kind === "site" && failure.host === host && !failing.has(key),
    );
    this.#failures = new Map(counts);
  }

  /** Returns `count` if the probe fails or the front lists an error, and otherwise 0. */
  async #probe(
    route: ServedSite,
    count: number,
    { error, isPending, urls }: {
      readonly error?: string;
      readonly isPending: boolean;
      readonly urls: readonly string[];
    },
  ): Promise<number> {
    const { host, membership, siteWatcher, store } = this.context;
    const fault = isPending
      ? { site: formatSite(route), kind: "no-route" as const }
      : await checkReplicas(this.context, route);
    const ref = { namespace: route.namespace, service: route.service };
    const found = fault
      ? siteProblem(this.context, ref, host, fault)
      : error && siteErrorProblem(host, error);
    if (!found) return 0;
    if (count < (isPending && !siteWatcher.waitsForTurn ? pendingRoundsMin : failuresMin)) {
      return count;
    }
    // One front's report is enough.
    const reporter =
      (await store.maintenance.failures().listed())?.spec.failures[keyOf(route)]?.host ?? host;
    if (reporter !== host && membership.liveness(reporter) === "alive") return count;
    const { what: title, why, fix } = found;
    const of = { ref, name: partsOfInstanceId(route.to[0].instance).node };
    await recordMaintenanceFailure(this.context, keyOf(route), {
      kind: "site",
      host,
      of,
      urls,
      title,
      why: why!,
      fix,
    });
    return count;
  }
}

function keyOf({ backend }: ServedSite): string {
  return `site ${backend}`;
}
