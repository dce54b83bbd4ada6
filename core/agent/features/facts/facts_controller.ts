/**
 * One controller polls the host's settings, and a second one records changes in shared storage. They are separate because
 * shared storage may hang exactly when the address has changed.
 */
import { sameJson } from "../../../base/mod.ts";
import { setHostZone } from "../../../plan/mod.ts";
import { type HostSettings, type Route, routeDestinations } from "../../../ports/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { type Delay, WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { failed } from "../../services/overview/finding.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";
import { AddressMonitor } from "./address_monitor.ts";
import { addressFault, routeFaults, routeWarnings } from "./fact_faults.ts";
import { findRouteOverlaps } from "./route_overlaps.ts";

/** Not counted in heartbeats, because those stop while shared storage hangs. */
const pollInterval = { ms: 5_000 };
/** While a fault lasts, its list of services is updated at this interval. */
const faultInterval = { beats: 10 };

export type PublishRoutes = (routes: string) => Promise<void>;

export class FactsController {
  readonly address: AddressMonitor;
  readonly #changes: WorkQueue;
  #routes: readonly Route[] | undefined;

  constructor(
    private readonly kernel: Kernel,
    private readonly settings: HostSettings,
    private readonly publishRoutes: PublishRoutes,
  ) {
    this.address = new AddressMonitor(kernel, settings);
    this.#changes = new WorkQueue(kernel.clock);
  }

  controllers(): Controller[] {
    return [{
      name: "host-facts",
      action: "read the host's address, routes and time zone",
      interval: pollInterval,
      runsWhileIsolated: true,
      reconcile: () => this.#poll(),
    }, {
      name: "host-facts-record",
      action: "record the host's routes and address faults",
      queue: this.#changes,
      isDetached: true,
      reconcile: (_, signal) => this.#record(signal),
    }];
  }

  /** Returns warnings about routes. `doctor` gets the faults from `pathFaults`. */
  async examineRoutes(): Promise<DoctorFinding[]> {
    return routeWarnings(await findRouteOverlaps(this.kernel, await this.settings.routes()));
  }

  /** A lost address may be the reason why shared storage is unreachable, and cannot be recorded then. */
  examineAddress(): DoctorFinding[] {
    const { problem } = this.address;
    if (problem === undefined) return [];
    const { title, why, fix } = addressFault(this.kernel.options.hostName, problem, []);
    return [failed("address", `${title}: ${why}`, fix)];
  }

  async #poll(): Promise<void> {
    const { bus, logger } = this.kernel;
    const { problem } = this.address;
    await this.address.check();
    if (!sameJson(problem, this.address.problem)) this.#changes.add();

    const routes = await this.settings.routes();
    if (!sameJson(routes, this.#routes)) this.#changes.add();
    this.#routes = routes;

    const zone = await this.settings.changedTimeZone();
    if (zone === undefined) return;
    setHostZone(zone);
    logger.log("info", "The host's time zone has changed", { zone });
    bus.requestReconcile("all", "time-zone");
  }

  async #record(signal: AbortSignal): Promise<Delay | undefined> {
    const { options: { hostName }, own, pathFaults } = this.kernel;
    const { problem } = this.address;
    const lost = problem ? [addressFault(hostName, problem, await own.ledger.services())] : [];
    await pathFaults.report("address", lost);
    const routes = this.#routes;
    if (routes === undefined || signal.aborted) return undefined;
    await this.publishRoutes(routeDestinations(routes).join(","));
    const overlaps = routeFaults(hostName, await findRouteOverlaps(this.kernel, routes));
    await pathFaults.report("routes", overlaps);
    return lost.length + overlaps.length > 0 ? faultInterval : undefined;
  }
}
