/**
 * Drift detection for changes of the host that raise no event, such as flushed firewall rules. See `HostChecks.checkDrift`.
 *
 * 1. The service of a lost resource is reconciled.
 * 2. A fault's repair runs here, outside any pass, so that no rolling update or backoff of a service delays the repair.
 * 3. A fault that remains is reported as a fault of the packet path.
 *
 * The check is periodic. A program's start or stop can leave rules behind without changing any watched input, so the plugins are also
 * called when an instance becomes ready, and in the round after any new status of this host.
 * To run the check at once, call `bus.publish({ kind: "check-drift" })`.
 */
import { lowerFirst, type ServiceRef, toProblem, waitAtMost } from "../../../base/mod.ts";
import type { DriftFault } from "../../../plugin/mod.ts";
import type { PacketPath } from "../../../ports/mod.ts";
import { type Controller, onHeartbeat } from "../../runtime/controllers/controller.ts";
import type { HostCheckPlugins } from "../../services/packages/host_check_plugins.ts";
import type { PathFault } from "../../services/path/path_faults.ts";
import type { EngineContext } from "../engine_context.ts";
import { DriftCheck } from "./drift_check.ts";
import { DriftRepairs } from "./drift_repairs.ts";
import { RuleListings } from "./rule_listings.ts";

/** An item in the ledger. */
interface Owner {
  readonly ref: ServiceRef;
  readonly item: string;
  readonly owned: readonly string[];
}

interface Checker {
  readonly check: DriftCheck;
  readonly repairs: DriftRepairs;
  /** The consecutive rounds in which the check could not run. */
  failures: number;
  error?: string;
}

/** The heartbeats between two rounds: 10 s. */
const roundBeats = 5;
/** A manifest's probe can be costly: `nft list tables` takes 25 ms for 50 tables. */
const roundsPerProbe = 2;
/** A longer repair is reported as a fault while it runs. */
const quietRepairMs = 5_000;
/** A check that fails in so many consecutive rounds is reported. */
const failuresMax = 3;

export class DriftDetector {
  /** By the plugin's digest. */
  readonly #checkers = new Map<string, Checker>();
  #owners: readonly Owner[] = [];
  #rounds = 0;
  #hasReported = false;

  constructor(
    private readonly context: EngineContext,
    private readonly plugins: HostCheckPlugins,
    private readonly path?: Pick<PacketPath, "rulesGeneration">,
  ) {
  }

  /** Makes the next round run all probes, and call all plugins. */
  invalidate(): void {
    this.#rounds = 0;
    for (const { check } of this.#checkers.values()) check.invalidate();
  }

  /** Runs one round. */
  async check(signal: AbortSignal): Promise<void> {
    let isProbing = this.#rounds++ % roundsPerProbe === 0;
    // One change, such as a flush of the firewall, often concerns several plugins.
    for (const { check } of this.#checkers.values()) {
      isProbing = await check.readWatched() || isProbing;
    }
    if (isProbing) {
      this.#owners = await this.#readOwners();
      await this.#updateCheckers(this.#owners);
    }
    const [owners, checkers] = [this.#owners, [...this.#checkers.values()]];
    const current: Checker[] = [];
    for (const each of checkers) {
      if (each.check.hasProbe && !isProbing || !await this.#update(each, owners)) continue;
      current.push(each);
      const lost = ownersOf(each.check.report.lost, owners);
      for (const ref of new Set(lost.map(({ ref }) => ref))) {
        this.context.bus.requestReconcile(ref, "firewall");
      }
    }
    for (const each of current) {
      const known = new Set(each.check.report.faults.map(({ id }) => id));
      await this.#repair(each, owners, signal);
      // A repair can cause a second fault: restored rules make those of a former firewall driver obsolete.
      const hasNewFault = each.check.report.faults.some(({ id }) => !known.has(id));
      if (hasNewFault && !signal.aborted) await this.#repair(each, owners, signal);
    }
    await this.#report(owners);
  }

  async #readOwners(): Promise<Owner[]> {
    const { ledger } = this.context.own;
    const owners: Owner[] = [];
    for (const ref of await ledger.services()) {
      for (const [item, owned] of await ledger.of(ref)) owners.push({ ref, item, owned });
    }
    return owners;
  }

  async #updateCheckers(owners: readonly Owner[]): Promise<void> {
    const { context, plugins } = this;
    const all = owners.length > 0
      ? [...await plugins.builtIn(), ...context.catalog.driftCheckers]
      : [];
    for (const digest of this.#checkers.keys()) {
      if (!all.some((each) => each.digest === digest)) this.#checkers.delete(digest);
    }
    for (const plugin of all.filter(({ manifest }) => manifest.hostChecks?.checkDrift)) {
      if (this.#checkers.has(plugin.digest)) continue;
      // Another plugin may list counters or dynamic sets, which change within one generation.
      const isBuiltIn = !context.catalog.driftCheckers.some((each) => each === plugin);
      const processes = new RuleListings(context.processes, isBuiltIn ? this.path : undefined);
      const check = new DriftCheck({ ...context, processes }, plugins, plugin);
      this.#checkers.set(plugin.digest, { check, repairs: new DriftRepairs(context), failures: 0 });
    }
  }

  /** Returns whether the check has run. One failing plugin must not prevent the other plugins' checks. */
  async #update(checker: Checker, owners: readonly Owner[]): Promise<boolean> {
    const { check, repairs } = checker;
    // The commands of a cached repair may name processes that are gone.
    if (check.report.faults.some((each) => repairs.isDue(each))) check.invalidate();
    try {
      await check.update(owners.map(({ owned }) => owned));
    } catch (error) {
      const { what, why } = toProblem(error, "check for drift");
      const message = why ? `${what}: ${why}` : what;
      const plugin = check.plugin.manifest.name;
      if (message !== checker.error) this.context.logger.log("warning", message, { plugin });
      checker.error = message;
      checker.failures++;
      return false;
    }
    checker.failures = 0;
    checker.error = undefined;
    repairs.retain(check.report.faults);
    return true;
  }

  async #repair(checker: Checker, owners: readonly Owner[], signal: AbortSignal): Promise<void> {
    const { check, repairs } = checker;
    const due = check.report.faults.filter((each) => repairs.isDue(each));
    if (due.length === 0) return;
    const untried = due.filter((each) => !repairs.wasTried(each));
    const repairing = (async () => {
      for (const fault of due) await repairs.run(fault, signal);
    })();
    // Unreachable shared storage must not delay the repair, so the events are recorded meanwhile.
    const reporting = waitAtMost(this.context.clock, quietRepairMs, repairing)
      .then((isDone) => isDone ? undefined : this.#report(owners));
    const results = await Promise.allSettled([repairing, reporting, this.#record(untried, owners)]);
    check.invalidate();
    if (signal.aborted) return;
    await check.readWatched();
    await this.#update(checker, owners);
    for (const each of results) if (each.status === "rejected") throw each.reason;
  }

  async #record(faults: readonly DriftFault[], owners: readonly Owner[]): Promise<void> {
    for (const { resources, title } of faults) {
      const data = { why: lowerFirst(title) };
      for (const { item, ref } of ownersOf(resources, owners)) {
        await this.context.recorder.record({ ref, item, type: "repaired", data });
      }
    }
  }

  async #report(owners: readonly Owner[]): Promise<void> {
    const { options: { hostName }, pathFaults } = this.context;
    const faults: PathFault[] = [];
    for (const { check: { plugin, report }, error, failures, repairs } of this.#checkers.values()) {
      const { name } = plugin.manifest;
      for (const fault of report.faults) {
        faults.push({
          id: `${name} ${fault.id}`,
          title: `${fault.title} on host "${hostName}"`,
          // The error may name the containers of any namespace.
          why: repairs.errorOf(fault)
            ? `${fault.why}. The repair has failed; the agent's log has the error`
            : fault.why,
          fix: fault.fix,
          services: ownersOf(fault.resources, owners).map(({ ref }) => ref),
        });
      }
      if (error === undefined) continue;
      // The result is unknown, so the recorded faults stay, even if this agent has not found them itself.
      if (failures < failuresMax && !this.#hasReported) return;
      if (failures < failuresMax) continue;
      faults.push({
        id: name,
        title: `Plugin "${name}" cannot check the packet path of host "${hostName}"`,
        why: "The check fails repeatedly, so new faults are neither found nor repaired",
        details: `The error: ${error}`,
        fix: "Correct the error, which the agent's log on that host shows too",
        services: [],
      });
    }
    this.#hasReported = true;
    await pathFaults.report("drift", faults);
  }
}

function ownersOf(resources: readonly string[], owners: readonly Owner[]): Owner[] {
  const wanted = new Set(resources);
  return owners.filter(({ owned }) => owned.some((each) => wanted.has(each)));
}

export function driftController(
  context: EngineContext,
  plugins: HostCheckPlugins,
  path?: PacketPath,
): Controller {
  const detector = new DriftDetector(context, plugins, path);
  let isRequested = false;
  return {
    name: "firewall",
    action: "check for drift",
    triggers: [
      onHeartbeat(context.heartbeat, roundBeats),
      (enqueue) =>
        context.bus.listen((signal) => {
          const isUrgent = signal.kind === "check-drift" ||
            signal.kind === "event" && signal.event.type === "ready";
          isRequested ||= isUrgent || signal.kind === "reported";
          if (isUrgent) enqueue();
        }),
    ],
    retryDelay: { beats: roundBeats },
    reconcile(_, signal) {
      if (isRequested) detector.invalidate();
      isRequested = false;
      return detector.check(signal);
    },
  };
}
