import {
  commonNamespace,
  fail,
  LruCache,
  message,
  ProblemError,
  suggest,
} from "../../../base/mod.ts";
import { type Manifest, readManifest } from "../../../plugin/mod.ts";
import { type CurrentPackage, type PackageRef, sha256, type Store } from "../../../store/mod.ts";
import { parseData } from "../../../yaml/mod.ts";
import type { LoadedPlugin, PluginSource } from "../../../plugin_host/mod.ts";
import type { PluginServers } from "./plugin_servers.ts";
import { isBuiltIn } from "./is_built_in.ts";
import { type PinnedPlugin, PluginResolver } from "./plugin_resolver.ts";
import type { PackageFiles } from "./upload.ts";

export const manifestFile = "plugin.yaml";
export const moduleFile = "plugin.wasm";

/** The maximum number of cached plugins. The cache holds manifests only, not code. */
const pluginsMax = 1_000;

/** Manifests by their text. The registration, the catalog and the host checks all read those of the built-in plugins. */
const parsedManifests = new LruCache<Manifest>({ entriesMax: 64, weightMax: 256 * 1024 });

interface CataloguedPlugin extends PinnedPlugin {
  /** The package that holds the plugin's code. */
  readonly ref: PackageRef;
  /** The digest of the code alone, which the runtime verifies. */
  readonly moduleDigest: string;
}

/**
 * The plugins that services may use: those of their own namespace, then those of `common`. Cached by digest.
 *
 * Only built-in plugins are upgraded in place: a service that is pinned to an earlier digest runs the newest code. It
 * never returns to the earlier code, which would misread the newer code's files and restart the program.
 */
export class PluginCatalog implements PluginSource {
  readonly #byDigest = new LruCache<CataloguedPlugin>({ entriesMax: pluginsMax });
  /** The successor of each replaced built-in plugin, by the replaced digest. */
  #successors: ReadonlyMap<string, PackageRef> = new Map();
  /** Replaced plugins with the code of their successors, by the replaced digest. */
  readonly #upgraded = new Map<string, CataloguedPlugin>();
  readonly #driftCheckers = new Map<string, CataloguedPlugin>();

  /** Sequence numbers of the reads of `common`, so that a slow read cannot overwrite a newer result. */
  #readsStarted = 0;
  #lastAppliedRead = 0;
  #firstRead: Promise<unknown> | undefined;

  /** The number of upgrades that this agent has seen. The pinned digests stay the same, so caches of responses need this count. */
  upgradeCount = 0;

  /** The names of the built-in plugins, as of the last read of `common`. */
  builtIn: readonly string[] = [];

  /** Whether another host may register this version's plugins at any moment. */
  isUpgradePending = false;
  /** The pins of the requests for which `common` was read during the upgrade. */
  readonly #checkedPins = new WeakSet<object>();

  /** Without `servers`, plugins that are served by a program cannot be called. Any read that finds an upgraded plugin calls `onUpgrade`. */
  constructor(
    private readonly store: Store,
    readonly servers?: PluginServers,
    private readonly onUpgrade?: () => void,
  ) {
  }

  /** The loaded plugins that implement `checkDrift`. They include the plugins of all services on this host. */
  get driftCheckers(): readonly CataloguedPlugin[] {
    return [...this.#driftCheckers.values()];
  }

  /** Checks for upgraded built-in plugins. */
  async refresh(): Promise<void> {
    await this.#readCommon();
  }

  /** An upgraded built-in plugin keeps its digest from `pins`, so that the upgrade does not change the service. */
  async current(
    namespace: string,
    pins: Readonly<Record<string, string>> = {},
  ): Promise<PluginResolver> {
    const found = new Map<string, PinnedPlugin>();
    for (const each of new Set([commonNamespace, namespace])) {
      const currents = each === commonNamespace
        ? await this.#readCommon()
        : await this.store.packages.currents(each, "plugin");
      for (const { name, digest } of currents) {
        const pinned = pins[name];
        const isUpgraded = pinned !== undefined && this.#successors.get(pinned)?.digest === digest;
        found.set(name, await this.find(each, name, isUpgraded ? pinned : digest));
      }
    }
    return new PluginResolver(found.values());
  }

  /** Returns the digest of the plugin that actually runs for a pinned digest. */
  async effectiveDigest(digest: string): Promise<string> {
    return (await this.#successorOf(digest))?.digest ?? digest;
  }

  async #successorOf(digest: string): Promise<PackageRef | undefined> {
    if (this.#lastAppliedRead === 0) {
      await (this.#firstRead ??= this.#readCommon().finally(() => this.#firstRead = undefined));
    }
    return this.#successors.get(digest);
  }

  /** Lists the plugins of `common`, and updates the successors. */
  async #readCommon(): Promise<readonly CurrentPackage[]> {
    const sequence = ++this.#readsStarted;
    const common = await this.store.packages.currents(commonNamespace, "plugin");
    if (sequence < this.#lastAppliedRead) return common;
    const isFirst = this.#lastAppliedRead === 0;
    this.#lastAppliedRead = sequence;
    this.builtIn = common.filter(isBuiltIn).map(({ name }) => name);
    const successors = successorsIn(common);
    const isKnown = successors.size === this.#successors.size &&
      [...successors].every(([old, { digest }]) => this.#successors.get(old)?.digest === digest);
    if (!isKnown) this.#successors = successors;
    if (!isKnown && !isFirst) {
      this.upgradeCount++;
      this.onUpgrade?.();
    }
    return common;
  }

  /** Returns the plugins that a service is pinned to, ignoring later registrations. */
  async pinned(namespace: string, pins: Readonly<Record<string, string>>): Promise<PluginResolver> {
    // A request from after the registration may have properties that the old plugins would ignore.
    if (this.isUpgradePending && !this.#checkedPins.has(pins)) {
      await this.#readCommon();
      this.#checkedPins.add(pins);
    }
    const plugins = Object.entries(pins).map((pin) => this.find(namespace, ...pin));
    return new PluginResolver(await Promise.all(plugins));
  }

  async find(namespace: string, name: string, digest: string): Promise<CataloguedPlugin> {
    const successor = await this.#successorOf(digest);
    if (successor) return await this.#upgrade(digest, successor);
    const known = this.#byDigest.get(digest);
    if (known) return known;
    for (const each of new Set([namespace, commonNamespace])) {
      try {
        return await this.read({ namespace: each, kind: "plugin", name, digest });
      } catch (error) {
        if (!isPackageMissing(error)) throw error;
      }
    }
    fail("AGENT_PACKAGE_UNKNOWN", {
      what: `Cannot use plugin "${name}" with digest "${digest}"`,
      why: "The service is pinned to this version, which is no longer registered",
      fix: "Register this version again, or redeploy the service to use the current version",
    });
  }

  /** Loads a plugin. Without a digest, loads the newest plugin of that name in `common`. */
  async resolve(name: string, digest?: string): Promise<LoadedPlugin> {
    const common = { namespace: commonNamespace, kind: "plugin", name } as const;
    const wanted = digest ?? (await this.store.packages.current(common))?.digest;
    if (wanted === undefined) {
      fail("PLUGIN_UNKNOWN", {
        what: `There is no plugin "${name}"`,
        fix: message("Register it: ", suggest("plugin register")),
      });
    }
    const { manifest, ref, moduleDigest } = await this.find(commonNamespace, name, wanted);
    const load = async () => (await this.store.packages.files(ref)).get(moduleFile)!.bytes;
    const { servedBy } = manifest;
    const served = servedBy && this.servers && { socket: () => this.servers!.socketOf(servedBy) };
    return { manifest, digest: wanted, module: { name, digest: moduleDigest, load, ...served } };
  }

  /** Returns a plugin under its pinned digest, with its successor's code. */
  async #upgrade(digest: string, successor: PackageRef): Promise<CataloguedPlugin> {
    const known = this.#upgraded.get(digest);
    if (known?.ref.digest === successor.digest) return known;
    const plugin = { ...await this.read(successor), digest };
    this.#upgraded.set(digest, plugin);
    return plugin;
  }

  async read({ namespace, kind, name, digest }: PackageRef): Promise<CataloguedPlugin> {
    const known = this.#byDigest.get(digest);
    if (known) return known;
    const ref: PackageRef = { namespace, kind, name, digest };
    const files = await this.store.packages.files(ref);
    const manifest = manifestOf(files, name);
    const code = files.get(moduleFile);
    const plugin = { manifest, digest, ref, moduleDigest: code ? sha256(code.bytes) : digest };
    this.#byDigest.set(digest, plugin);
    if (manifest.hostChecks?.checkDrift) this.#driftCheckers.set(digest, plugin);
    return plugin;
  }
}

/** Maps the digest of each replaced plugin to its successor. */
function successorsIn(common: readonly CurrentPackage[]): Map<string, PackageRef> {
  const successors = new Map<string, PackageRef>();
  for (const { namespace, kind, name, succession } of common) {
    if (succession === undefined) continue;
    const { digest, replaces } = succession;
    for (const each of replaces) successors.set(each, { namespace, kind, name, digest });
  }
  return successors;
}

/** Parses and validates the manifest in a plugin's files. Throws the first problem. */
export function manifestOf(files: PackageFiles, name: string): Manifest {
  function reject(plugin: string, why: string, fix: string): never {
    const what = `Cannot register ${plugin === "" ? "the plugin" : `plugin "${plugin}"`}`;
    fail("AGENT_UPLOAD_INVALID", { what, why, fix });
  }
  const file = files.get(manifestFile) ??
    reject(
      name,
      `It has no file "${manifestFile}"`,
      `Add "${manifestFile}" beside "${moduleFile}"`,
    );
  const value = parseManifest(new TextDecoder().decode(file.bytes));
  if (value.servedBy && files.has(moduleFile)) {
    reject(value.name, `It has both "served_by" and a file "${moduleFile}"`, "Remove one of them");
  }
  if (!value.servedBy && !files.has(moduleFile)) {
    const fix = "Build the plugin, then register the folder with both files";
    reject(name, `It has no file "${moduleFile}"`, fix);
  }
  return value;
}

function parseManifest(text: string): Manifest {
  const known = parsedManifests.get(text);
  if (known) return known;
  const { value, problems } = readManifest(parseData(text, manifestFile), manifestFile);
  if (value === undefined) throw new ProblemError(problems[0]);
  parsedManifests.set(text, value, text.length);
  return value;
}

export function isPackageMissing(error: unknown): boolean {
  return error instanceof ProblemError && error.problem.code === "STATE_PACKAGE_MISSING";
}
