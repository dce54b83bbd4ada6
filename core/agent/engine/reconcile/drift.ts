/**
 * Drift detection for resources whose loss raises no event, such as flushed firewall rules. See `HostChecks.checkDrift`.
 *
 * The check is periodic. To run the check at once, call `bus.publish({ kind: "check-drift" })`.
 */
import { type ServiceRef, stableJson, toProblem } from "../../../base/mod.ts";
import { readMap, readTexts } from "../../../plugin/mod.ts";
import { type Controller, onHeartbeat } from "../../runtime/controllers/controller.ts";
import type { HostCheckPlugins } from "../../services/packages/host_check_plugins.ts";
import type { PinnedPlugin } from "../../services/packages/plugin_resolver.ts";
import type { EngineContext } from "../engine_context.ts";

type Parts = Pick<EngineContext, "bus" | "catalog" | "logger" | "own" | "processes">;

const probeTimeoutMs = 5_000;

export class DriftDetector {
  readonly #parts: Parts;
  readonly #plugins: HostCheckPlugins;
  /** Each plugin's last input and answer, by digest. */
  readonly #cache = new Map<string, { readonly input: string; readonly lost: readonly string[] }>();

  constructor(parts: Parts, plugins: HostCheckPlugins) {
    this.#parts = parts;
    this.#plugins = plugins;
  }

  /** Requests a reconcile of each service that has lost a resource. */
  async check(): Promise<void> {
    const { bus, catalog, logger, own } = this.#parts;
    const owners = new Map<string, ServiceRef>();
    for (const ref of await own.ledger.services()) {
      for (const owned of (await own.ledger.of(ref)).values()) {
        for (const resource of owned) owners.set(resource, ref);
      }
    }
    if (owners.size === 0) return;
    for (const plugin of [...await this.#plugins.builtIn(), ...catalog.driftCheckers]) {
      // One failing plugin must not prevent the other plugins' checks.
      const lost = await this.#findLost(plugin, [...owners.keys()]).catch((error) => {
        const { what, why } = toProblem(error, "check for drift");
        logger.log("warning", why ? `${what}: ${why}` : what, { plugin: plugin.manifest.name });
        return [];
      });
      for (const resource of lost) {
        const ref = owners.get(resource);
        if (ref) bus.requestReconcile(ref, "firewall");
      }
    }
  }

  async #findLost(plugin: PinnedPlugin, owned: readonly string[]): Promise<readonly string[]> {
    const drift = plugin.manifest.hostChecks?.checkDrift;
    if (drift === undefined) return [];
    const resources = owned.filter((each) => each.startsWith(drift.resources));
    if (resources.length === 0) return [];
    const probe = { argv: drift.probe, timeoutMs: probeTimeoutMs };
    const { exit, stdout: output } = await this.#parts.processes.run(probe);
    if (exit !== 0) return [];
    const input = stableJson({ resources, output });
    const cached = this.#cache.get(plugin.digest);
    if (cached?.input === input) return cached.lost;
    const data = await this.#plugins.call(plugin, "checkDrift", { resources, output });
    const lost = readTexts(readMap(data, "data").lost, "data.lost");
    this.#cache.set(plugin.digest, { input, lost });
    return lost;
  }
}

/** Checks for drift every 20 s. */
export function driftController(context: EngineContext, plugins: HostCheckPlugins): Controller {
  const beats = 10;
  const detector = new DriftDetector(context, plugins);
  return {
    name: "firewall",
    action: "check for drift",
    triggers: [
      onHeartbeat(context.heartbeat, beats),
      (enqueue) => context.bus.listen(({ kind }) => kind === "check-drift" && enqueue()),
    ],
    retryDelay: { beats },
    reconcile: () => detector.check(),
  };
}
