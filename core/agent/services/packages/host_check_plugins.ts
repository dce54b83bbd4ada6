/**
 * Finds and calls the plugins that implement the verbs of `host_checks`. Built-in plugins are loaded
 * from the executable, because during an upgrade shared storage still has the previous version.
 */
import { commonNamespace, type JsonObject, type Problem, problem } from "../../../base/mod.ts";
import type { HostFacts, HostRequirement, Item, Manifest } from "../../../plugin/mod.ts";
import type { PluginRuntime } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import { type LoadedPlugin, PluginInvoker } from "../../../plugin_host/mod.ts";
import type { ServicesContext } from "../services_context.ts";
import { packageOf } from "./built_in.ts";
import { manifestOf, moduleFile } from "./plugin_catalog.ts";
import type { PinnedPlugin } from "./plugin_resolver.ts";

/** The only item of a host check's request. */
const hostItem: Item = {
  id: "host",
  kind: "instance",
  name: "khutulun.host",
  namespace: commonNamespace,
  service: "host",
  epoch: 0,
  types: [],
  want: "running",
  revision: 0,
  properties: {},
  attributes: {},
  claims: {},
  capabilities: {},
  artifacts: {},
  relations: [],
  owned: [],
};

export class HostCheckPlugins {
  #builtIn: readonly LoadedPlugin[] | undefined;

  constructor(private readonly context: ServicesContext, private readonly runtime: PluginRuntime) {
  }

  /** Returns the built-in plugins that have host checks. Their code is not held in memory. */
  async builtIn(): Promise<readonly LoadedPlugin[]> {
    const { builtIn } = this.context.options;
    if (builtIn === undefined) return [];
    return this.#builtIn ??= [...(await builtIn.read()).plugins].flatMap(([name, files]) => {
      const manifest = manifestOf(packageOf(files), name);
      if (manifest.hostChecks === undefined) return [];
      const digest = sha256(files.get(moduleFile)!);
      const load = async () => (await builtIn.read()).plugins.get(name)!.get(moduleFile)!;
      return [{ manifest, digest, module: { name, digest, load } }];
    });
  }

  /** Returns the built-in and the registered plugins. Skips unreadable packages, so that `doctor` works on damaged state. */
  async all(): Promise<readonly (PinnedPlugin | LoadedPlugin)[]> {
    const { catalog, store } = this.context;
    const registered = new Map<string, PinnedPlugin>();
    for (const namespace of new Set([commonNamespace, ...await store.namespaces()])) {
      for (const ref of await store.packages.currents(namespace, "plugin").catch(() => [])) {
        const plugin = await catalog.read(ref).catch(() => undefined);
        if (plugin) registered.set(plugin.digest, plugin);
      }
    }
    return [...await this.builtIn(), ...registered.values()];
  }

  /** Returns the requirements that a plugin has named in the `data` of its response to `place`. */
  async requirementsIn(
    data: unknown,
    { hostChecks, name }: Manifest,
  ): Promise<{ declared: HostRequirement[]; warning?: Problem }> {
    const names = (data as JsonObject | undefined)?.requires;
    if (!Array.isArray(names)) return { declared: [] };
    // The registered copy of a built-in manifest has no host checks.
    const checks = hostChecks ??
      (await this.builtIn()).find(({ manifest }) => manifest.name === name)?.manifest.hostChecks;
    const find = (each: unknown) =>
      checks?.requirements?.find(({ id }) => id === `${name}/${each}`);
    const declared = names.flatMap((each) => find(each) ?? []);
    const unknown = names.find((each) => !find(each));
    // An agent without an executable cannot know the checks of the built-in plugins.
    if (unknown === undefined || !checks && !this.context.options.builtIn) return { declared };
    const warning = problem("PLUGIN_MANIFEST", {
      severity: "warning",
      what: `Hosts are not checked for the requirement "${unknown}" of plugin "${name}"`,
      why: "The plugin's manifest has no such entry under host_checks.requirements",
      fix: "Report it to the author of the plugin",
    });
    return { declared, warning };
  }

  /** Calls a host check, and returns the `data` of the answer. */
  async call(
    plugin: PinnedPlugin | LoadedPlugin,
    verb: Exclude<keyof NonNullable<Manifest["hostChecks"]>, "requirements">,
    options: JsonObject,
  ): Promise<unknown> {
    const { catalog, files, logger, processes } = this.context;
    const { manifest: { name }, digest } = plugin;
    const resolve = async (wanted: string, pinned?: string) =>
      wanted === name && "module" in plugin ? plugin : await catalog.resolve(wanted, pinned);
    const invoker = new PluginInvoker(files, processes, this.runtime, logger, { resolve });
    const request = { verb, host: await this.#hostFacts(), items: [hostItem], round: 0, options };
    return (await invoker.call({ name, digest }, request)).response.items[0]?.data;
  }

  async #hostFacts(): Promise<HostFacts> {
    const { host: id, options: { facts, mode, paths, systemd }, store } = this.context;
    const address = (await store.host(id).read())?.address ?? "";
    return { id, mode, systemd, address, paths, facts };
  }
}
