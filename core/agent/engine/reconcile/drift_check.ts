/** One plugin's drift check. The last report is cached until an input changes, so that an idle host calls no plugin. */
import { stableJson } from "../../../base/mod.ts";
import { type DriftReport, type Manifest, readDriftReport } from "../../../plugin/mod.ts";
import type { CommandResult, Processes } from "../../../ports/mod.ts";
import type { HostCheckPlugins } from "../../services/packages/host_check_plugins.ts";
import type { PinnedPlugin } from "../../services/packages/plugin_resolver.ts";
import type { EngineContext } from "../engine_context.ts";

type Parts = Pick<EngineContext, "files" | "options"> & {
  readonly processes: Pick<Processes, "run">;
};

type Declaration = NonNullable<NonNullable<Manifest["hostChecks"]>["checkDrift"]>;

const probeTimeoutMs = 5_000;

const noDrift: DriftReport = { lost: [], faults: [], watch: { commands: [], files: [] } };

export class DriftCheck {
  report: DriftReport = noDrift;
  /** The input of `report`. */
  #input: string | undefined;
  #watched = stableJson([]);
  readonly #declared: Declaration;

  constructor(
    private readonly parts: Parts,
    private readonly plugins: HostCheckPlugins,
    readonly plugin: PinnedPlugin,
  ) {
    this.#declared = plugin.manifest.hostChecks!.checkDrift!;
  }

  get hasProbe(): boolean {
    return this.#declared.probe !== undefined;
  }

  /** Reads the watched commands and files. Returns whether a result has changed. */
  async readWatched(): Promise<boolean> {
    const { commands, files } = this.report.watch;
    const results: unknown[] = [];
    for (const argv of commands) results.push(await this.#run(argv));
    // The plugin interprets a file that cannot be read.
    for (const path of files) results.push(await this.parts.files.readText(path).catch(() => null));
    const before = this.#watched;
    this.#watched = stableJson(results);
    return this.#watched !== before;
  }

  /** Makes the next update call the plugin. */
  invalidate(): void {
    this.#input = undefined;
  }

  /**
   * Updates `report`. Throws if the check cannot run, and then keeps the report.
   *
   * @param owned The resources of each item on this host.
   */
  async update(owned: readonly (readonly string[])[]): Promise<void> {
    const { probe, resources: prefixes } = this.#declared;
    const isChecked = (resource: string): boolean =>
      prefixes.some((each) => resource.startsWith(each));
    const owners = owned.filter((each) => each.some(isChecked)).map((each) => [...each]);
    const probed = owners.length > 0 && probe ? await this.#run(probe) : undefined;
    if (probed?.failure === "timeout") throw new Error(`"${probe!.join(" ")}" timed out`);
    if (owners.length === 0 || probed && probed.exit !== 0) {
      this.report = noDrift;
      return this.invalidate();
    }
    const resources = [...new Set(owners.flat().filter(isChecked))];
    const options = { resources, owners, output: probed?.stdout ?? "" };
    const input = JSON.stringify([options, this.#watched]);
    if (input === this.#input) return;
    const { memo } = this.report;
    const data = await this.plugins.call(this.plugin, "checkDrift", {
      ...options,
      ...(memo !== undefined && { memo }),
    });
    this.report = readDriftReport(data, this.plugin.manifest, this.parts.options.paths);
    this.#input = input;
  }

  #run(argv: readonly string[]): Promise<CommandResult> {
    return this.parts.processes.run({ argv, timeoutMs: probeTimeoutMs });
  }
}
